package io.spillway.share.free;

import io.spillway.transfer.ShareNames;

/** What a job decides about a file. The names are stored, and appear in the API in lower case. */
public enum Outcome {
    SAFE("safe to remove"),
    NOT_OFFLOADED("not offloaded"),
    NOT_IN_TARGET("in the bucket, but not tiered to a target that this site owns"),
    CHANGED("changed since the copy, or with attributes that the copy lacks; offload them again"),
    RECENTLY_READ("read recently; --idle 0s frees them too"),
    IN_USE("open in another program"),
    HARD_LINK("hard links, which are never removed"),
    EXPIRING("about to be deleted from the bucket by a rule"),
    OTHER_FILE_SYSTEM("on another file system; free that folder on its own"),
    ARCHIVED("in an archive class; restore them there, so that they can be read back"),
    NOT_REHEARSED("without proof that a restore works; correct what the recovery test has found, or run spillway backup"
            + " restore --rehearse, and pass its receipt with --rehearsal"),
    DAMAGED("missing or damaged in the target; audit the target, and offload them again"),
    FAILED("unreadable, or beyond the permissions of the service"),
    STRANDED("left in " + ShareNames.QUARANTINE + ", because their name is taken or their folder has changed; they may"
            + " hold the only copy of a change, so move them out by hand"),
    RECENTLY_ARRIVED("new on the share, whatever their times say; --idle 0s frees them too"),
    PART_OF_DOCUMENT("parts of a repository, a package or a set of files, which stays whole"),
    /** From format level 27. */
    AMBIGUOUS_NAME("named like a neighbour but for case, which the server cannot tell apart; rename one of the two");

    private final String description;

    Outcome(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /** Returns whether an operator has to act. */
    public boolean isProblem() {
        return this == ARCHIVED || this == NOT_REHEARSED || this == DAMAGED || this == FAILED || this == STRANDED;
    }
}
