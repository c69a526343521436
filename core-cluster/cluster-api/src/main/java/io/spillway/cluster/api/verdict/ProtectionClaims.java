package io.spillway.cluster.api.verdict;

/** The claims about protected buckets, and about the recovery key that their restore needs. */
public final class ProtectionClaims {
    public static final Check RECOVERY_POINT = Check.of("recovery-point",
            "a target holds a verified recovery point that keeps up with the writes");
    public static final Check OFF_SITE = Check.of("off-site", "every copy that a restore needs is off-site");
    public static final Check SOLE_WRITER = Check.of("sole-writer", "no second writer disputes the targets");
    public static final Check RECOVERY_KEY = Check.of("recovery-key", "a stored copy of the recovery key was checked");
    /** A rule accepts this loss by saying {@code copy: false}. */
    public static final Check HELD = Check.of("held", "no hold keeps objects from being copied",
            Check.Kind.ACCEPTABLE);
    public static final Check UNDAMAGED = Check.of("undamaged", "no version is known to be damaged");
    public static final Claim BUCKET_PROTECTED = Claim.of("bucket-protected", "protected against the loss of this site",
            "not shown to survive the loss of this site", RECOVERY_POINT, OFF_SITE, SOLE_WRITER, RECOVERY_KEY, HELD,
            UNDAMAGED);

    public static final Check EVERY_BUCKET = Check.of("every-bucket", "each listed bucket is protected");
    public static final Claim ALL_PROTECTED = Claim.of("all-protected",
            "each listed bucket is protected against the loss of this site",
            "not every bucket is shown to survive the loss of this site", EVERY_BUCKET, HELD);

    public static final Check KEY_IS_CURRENT = Check.of("key-is-current", "the key is the current recovery key",
            Check.Kind.ESSENTIAL);
    public static final Check TARGETS_UPDATED = Check.of("targets-updated",
            "every target holds its keys as the current recovery key requires");
    public static final Claim KEY_CONFIRMED = Claim.of("recovery-key-confirmed", "the recovery key is confirmed",
            "the recovery key is not shown to open every target", KEY_IS_CURRENT, TARGETS_UPDATED);
    public static final Claim KEY_ROTATED = Claim.of("recovery-key-rotated", "the new recovery key opens every target",
            "the new recovery key is not shown to open every target", TARGETS_UPDATED);

    private ProtectionClaims() {}
}
