package io.spillway.cluster.api.format;

/**
 * What the previous release would misread, with the format level that permits it. Code asks for a feature, never for a
 * level. A feature leaves this list, together with its checks, when {@link FormatLevel#OLDEST_RUNNING} reaches its level.
 */
public enum FormatFeature {
    /** Reads and exports of a bucket as it was at an earlier moment. */
    READS_AS_OF(FormatLevel.V27),
    /** Recovery test jobs, and the log of recovery points. */
    RECOVERY_TESTS(FormatLevel.V27),
    /** The catch-up jobs of a promoted site. */
    CATCH_UP_JOBS(FormatLevel.V27),
    /** Taking or discarding a bucket's later writes. */
    LATER_WRITES(FormatLevel.V27),
    /** Alarms that survive a restart and a change of leader. */
    STORED_ALARMS(FormatLevel.V27),
    /** {@code copy} in a policy's hold. */
    HOLD_COPIES(FormatLevel.V27),

    /** Changes of settings documents, ACLs and functions that apply only to an expected value. */
    CONDITIONAL_SETTINGS(FormatLevel.V27),
    /** A write that is refused unless the bucket keeps versions. */
    VERSIONED_WRITE_CONDITION(FormatLevel.V27),
    /** Listings that carry only keys and sizes. */
    SIZE_LISTINGS(FormatLevel.V27),

    /** The ledger of files that were freed from a share, and the lock on their objects. */
    SHARE_LEDGER(FormatLevel.V27),
    /** Shares with an {@code smb://} address. */
    SMB_SHARES(FormatLevel.V27),
    /** The options of an export that concern its destination folder. */
    EXPORT_FOLDER_OPTIONS(FormatLevel.V27),
    /** An object of a shared pack replaces an existing one. */
    PACKED_REPLACEMENTS(FormatLevel.V27),
    /** An imported object's record of its file's change time can be updated. */
    CHANGE_TIME_NOTES(FormatLevel.V27),

    /** The secondary shows a primary's writes in their order. */
    ORDERED_REPLICATION(FormatLevel.V27),
    /** The bandwidth limit of site replication, and its unordered buckets. */
    REPLICATION_RULES(FormatLevel.V27),
    /** A site's stored records of its peer: the coverage, the mark of a lost peer, and the position of drills. */
    PEER_RECORDS(FormatLevel.V27),
    /** A site that was dropped for its backlog keeps the packs that it may point to. */
    FROZEN_SHARED_PACKS(FormatLevel.V27),
    /** A reverted or cloned primary sets aside all that a failover would take from it. */
    COMPLETE_DIVERGENCE(FormatLevel.V27),

    /** The history notes the periods in which a delete marker may have left no trace. */
    MARKER_GAPS(FormatLevel.V27),
    /** Each bucket keeps the sums of its tiered versions that are expired or in the history. */
    SET_ASIDE_TOTALS(FormatLevel.V27),
    /** A backup notes the inline bodies that it omits, and every kind of backup is compressed. */
    BACKUP_BODY_NOTES(FormatLevel.V27);

    private final FormatLevel level;

    FormatFeature(FormatLevel level) {
        this.level = level;
    }

    public FormatLevel level() {
        return level;
    }
}
