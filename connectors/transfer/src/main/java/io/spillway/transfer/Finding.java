package io.spillway.transfer;

/**
 * A file or object that a transfer's report lists, with a problem or remark.
 *
 * @param name relative to the root of the transfer
 */
public record Finding(Kind kind, String name, String detail) {
    /** The names are stored, and appear in the API in lower case. */
    public enum Kind {
        SYMBOLIC_LINK(false, "symbolic links: copied as links, not followed"),

        EMPTY_FOLDER(false, "empty folders: copied as empty objects whose keys end in a slash"),

        ESCAPED_NAME(false, "names that are not UTF-8: escaped in the key, restored by export"),

        SPECIAL_FILE(false, "sockets, pipes and devices: left out"),

        OWN_FOLDER(false, "folders of the appliance itself: left out"),

        VANISHED(false, "deleted at the source meanwhile: left out"),

        UNVERIFIED(false, "copied, but the source's ETag or part sizes could not be verified"),

        OWNER_NOT_SET(false, "exported without their owner, which only root can set"),

        UNREADABLE(true, "unreadable: not copied"),

        UNWRITABLE(true, "could not be written: not copied"),

        UNSTABLE(true, "kept changing while they were read: not copied"),

        BAD_NAME(true, "names that the destination cannot hold: not copied"),

        TOO_LARGE(true, "too large: not copied"),

        ARCHIVED(true, "in an archive storage class: not copied until restored"),

        NEWER(true, "newer at the destination: kept; --overwrite replaces them"),

        MISSING(true, "missing from the copy"),

        DIFFERENT(true, "different in the copy"),

        ACL(false, "with an ACL: copied without it"),

        EXTENDED_ATTRIBUTES(false, "with extended attributes: copied without them"),

        HARD_LINK(false, "hard links: not linked to all of their other names"),

        SOURCE_ENCRYPTION(false,
                "encrypted at the source, but copied earlier as plaintext; --overwrite encrypts current versions"),

        WITHHELD(false, "copied without what the source does not let this import read"),

        UNLISTED(false, "omitted or misplaced by one of the source's listings: found by another"),
        ACL_UNKNOWN(false, "imported by a release that kept no ACLs: the copy of a file that had one may grant more"),
        KEPT(false, "differ from their archived copies: left as they are on the share"),
        SNAPSHOT_FOLDER(false, "snapshot folders and recycle bins: left out; --include-snapshots copies them"),
        NO_LONGER_DUE(false, "files of the plan that were read, changed or removed before their turn: not copied"),
        NOT_IN_TARGET(true, "in the bucket, but in no target"),
        NOT_IN_BUCKET(true,
                "freed, but not in the bucket under this name: look among its deleted objects, or see the note if the"
                        + " folder was renamed"),
        SUPERSEDED(true,
                "freed, but replaced or deleted in the bucket: a put-back fetches the older version after"
                        + " spillway cluster upgrade finish"),
        NOTE_UNREAD(true,
                "notes that could not be read, so their files may still be missing: repair each note, or delete it"
                        + " once you have checked that its files are back"),
        /** From format level 27. */
        GONE(true, "versions of that moment that no longer exist: not copied"),
        MAYBE_DELETED(false, "exported, but a delete marker that is gone may have hidden them at that moment"),
        DOUBTFUL(false,
                "missing, and either freed by an earlier release or deleted by their users: --all puts them back"),
        OTHER_SHARE(true,
                "freed from another share, or from another folder of this name: left out; --elsewhere puts them here"),
        FREED_EARLIER(false,
                "earlier files of the same name, which were freed too: left in the bucket as older versions"),
        NAME_TAKEN(false, "freed, but another file has their name: left in the bucket");

        private final boolean problem;
        private final String outcome;

        Kind(boolean problem, String outcome) {
            this.problem = problem;
            this.outcome = outcome;
        }

        /** Whether the copy lacks something that the operator asked for. */
        public boolean isProblem() {
            return problem;
        }

        /** Whether "the copy matches the source" holds only with this exception. */
        public boolean isCaveat() {
            return !problem && this != VANISHED && this != UNLISTED && this != SNAPSHOT_FOLDER && this != FREED_EARLIER;
        }

        /** Returns the report's description of this kind and how it is handled. */
        public String outcome() {
            return outcome;
        }
    }
}
