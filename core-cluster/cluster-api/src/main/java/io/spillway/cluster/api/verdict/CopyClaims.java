package io.spillway.cluster.api.verdict;

/** What imports, offloads and exports claim. A loss has the name of the findings that list its files. */
public final class CopyClaims {
    public static final Check SOURCE_NOT_EMPTY = loss("empty-source", "the source holds something to copy");
    public static final Check COMPARED = Check.of("compared", "every item was copied, and compared with its copy");
    public static final Check STORED_DATA = Check.of("stored-data",
            "the stored bytes of unchanged objects are readable", Check.Kind.SAMPLE);
    public static final Check ACL = loss("acl", "all ACLs were copied");
    public static final Check ACL_UNKNOWN = loss("acl-unknown", "the ACL of every imported file is known");
    public static final Check EXTENDED_ATTRIBUTES = loss("extended-attributes", "all extended attributes were copied");
    public static final Check HARD_LINK = loss("hard-link", "all hard links were made");
    public static final Check OWNER_NOT_SET = loss("owner-not-set", "every file has its owner");
    public static final Check SOURCE_ENCRYPTION = loss("source-encryption", "what the source encrypts is encrypted");
    public static final Check WITHHELD = loss("withheld", "the source has withheld nothing");
    public static final Check UNVERIFIED = loss("unverified", "all bytes match a checksum of the source");
    public static final Check MAYBE_DELETED = loss("maybe-deleted", "every file existed at the exported moment");

    public static final Check DOUBTFUL = loss("doubtful", "every file that may have been freed is back");
    public static final Check NAME_TAKEN = loss("name-taken", "no other file has the name of a freed one");

    public static final Claim IMPORTED = Claim.of("imported", "the copy matches the source", "the copy is incomplete",
            JobClaims.ENDED, SOURCE_NOT_EMPTY, COMPARED, STORED_DATA, ACL, EXTENDED_ATTRIBUTES, SOURCE_ENCRYPTION,
            WITHHELD, UNVERIFIED);
    /** An offload needs no file to be due. It refuses a share that is not mounted before it starts. */
    public static final Claim OFFLOADED = Claim.of("offloaded",
            "the due files are verified in the target and named by a backup", "the copy is incomplete", JobClaims.ENDED,
            COMPARED, STORED_DATA, ACL, EXTENDED_ATTRIBUTES);
    public static final Claim EXPORTED = Claim.of("exported", "the copy matches the source", "the copy is incomplete",
            JobClaims.ENDED, SOURCE_NOT_EMPTY, COMPARED, ACL, ACL_UNKNOWN, EXTENDED_ATTRIBUTES, HARD_LINK,
            OWNER_NOT_SET, MAYBE_DELETED);

    public static final Claim PUT_BACK = Claim.of("put-back", "every freed file is accounted for",
            "the put-back is incomplete", JobClaims.ENDED, SOURCE_NOT_EMPTY, COMPARED, DOUBTFUL, NAME_TAKEN, ACL,
            ACL_UNKNOWN,
            EXTENDED_ATTRIBUTES, HARD_LINK, OWNER_NOT_SET);

    public static final Check BACKUP_USABLE = Check.of("backup-usable",
            "the backup is the nearest one, and shows a single moment");
    public static final Claim EXPORTED_FROM_BACKUP = Claim.of("exported-from-backup", "the copy matches the backup",
            "the copy is incomplete", JobClaims.ENDED, BACKUP_USABLE, SOURCE_NOT_EMPTY, COMPARED, ACL, ACL_UNKNOWN,
            EXTENDED_ATTRIBUTES, HARD_LINK, OWNER_NOT_SET);

    private CopyClaims() {}

    private static Check loss(String name, String title) {
        return Check.of(name, title, Check.Kind.ACCEPTABLE);
    }
}
