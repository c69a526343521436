package io.spillway.cluster.api.verdict;

/** The claims that a target holds what it should, and that a restore from it works. */
public final class AuditClaims {
    public static final Check FINISHED = Check.of("finished", "a recent audit has finished");
    public static final Check COMPARED = Check.of("compared", "every bucket was compared with the target's listing");
    public static final Check INTACT = Check.of("intact", "no pack is missing or damaged");
    /** A scheduled audit and a rehearsal may read a part. A requested audit that does so has no result. */
    public static final Check READ = Check.of("read", "packs were read and verified", Check.Kind.SAMPLE);
    public static final Check BACKUPS = Check.of("backups", "the backups of the settings and buckets are usable");
    public static final Claim AUDITED = Claim.of("target-audited", "the target has passed its audit",
            "the target has not passed its audit", FINISHED, COMPARED, INTACT, READ, BACKUPS);
    public static final Claim AUDIT_DONE = Claim.of("audit-done", AUDITED.affirmed(), AUDITED.denied(), JobClaims.ENDED,
            FINISHED, COMPARED, INTACT, READ, BACKUPS);

    public static final Check NOTHING_LOST = Check.of("nothing-lost", "all objects and settings are recovered");
    public static final Claim RESTORED = Claim.of("restored", "the backups are restored, and their packs are present",
            "the restore is not shown to be complete", BACKUPS, COMPARED, INTACT, NOTHING_LOST);
    public static final Check NO_LOSS_YET = Check.of("no-loss-yet", "the part that is checked so far lacks nothing");
    /** A restore that ends early claims nothing about the buckets that its job has yet to fetch or scan. */
    public static final Claim SERVING = Claim.of("restore-serving",
            "the node can serve; whether the restore is complete is not known before its job ends",
            "the node can serve, but the restore is incomplete", NO_LOSS_YET);
    public static final Claim RESTORABLE = Claim.of("restorable", "a restore would succeed",
            "a restore is not shown to recover everything", BACKUPS, COMPARED, INTACT, READ, NOTHING_LOST);
    /** Earns the receipt for freeing a share, which does not depend on objects and keys that only the node has. */
    public static final Claim ARCHIVE_RESTORABLE = Claim.of("archive-restorable",
            "what the targets hold can be restored", "what the targets hold is not shown to be restorable", BACKUPS,
            COMPARED, INTACT, READ);

    public static final Check BACKUPS_RESTORED = Check.of("backups-restored", "the buckets' backups were restored",
            Check.Kind.SAMPLE);
    public static final Check OBJECTS_READ = Check.of("objects-read",
            "objects were read from the target and match their checksums", Check.Kind.SAMPLE);
    public static final Claim RECOVERY_TESTED = Claim.of("recovery-tested",
            "recovery from the target works with the appliance's own keys",
            "recovery from the target is not shown to work", JobClaims.ENDED, BACKUPS_RESTORED, OBJECTS_READ);

    private AuditClaims() {}
}
