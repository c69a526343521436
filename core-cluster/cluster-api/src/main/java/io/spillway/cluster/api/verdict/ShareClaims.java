package io.spillway.cluster.api.verdict;

/** What the plan to free a share claims. No file moves unless it holds. */
public final class ShareClaims {
    public static final Check EXCLUDES_MATCH = Check.of("unmatched-excludes", "every exclude pattern matches something",
            Check.Kind.ACCEPTABLE);
    public static final Check READS_RECORDED = Check.of("access-times",
            "the share records reads, or the selection does not depend on them", Check.Kind.ACCEPTABLE);
    public static final Check ATTRIBUTES_VISIBLE = Check.of("hidden-attributes",
            "the service sees all attributes of the files", Check.Kind.ACCEPTABLE);
    public static final Check ATTRIBUTES_RESTORABLE = Check.of("unrestorable-attributes",
            "a probe file takes the owners, modes, times, ACLs and extended attributes of the files",
            Check.Kind.ACCEPTABLE);
    public static final Check ROOM = Check.of("grace-period",
            "the share has room for the notes and the quarantine, so that every file gets its grace period",
            Check.Kind.ACCEPTABLE);
    public static final Check NOT_RECYCLED = Check.of("recycle-bin",
            "the server keeps no deleted file in a recycle bin of the share", Check.Kind.ACCEPTABLE);

    public static final Claim READY_TO_FREE = Claim.of("ready-to-free", "the share can be freed",
            "the share is not ready to be freed", EXCLUDES_MATCH, READS_RECORDED, ATTRIBUTES_VISIBLE,
            ATTRIBUTES_RESTORABLE, ROOM, NOT_RECYCLED);

    public static final Check MOVED = Check.of("moved", "the verified files are in the quarantine",
            Check.Kind.ESSENTIAL);
    /** For a job whose grace period nobody waits for. */
    public static final Claim QUARANTINED = Claim.of("quarantined",
            "the files are in the quarantine; their space is not free yet", "the job is incomplete", MOVED,
            JobClaims.COMPLETE);

    /** The name under which an operator accepts that the only copies of freed files may be destroyed. */
    public static final String FREED_FILES = "freed-files";

    private ShareClaims() {}
}
