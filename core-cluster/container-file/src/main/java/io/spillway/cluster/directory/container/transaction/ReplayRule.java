package io.spillway.cluster.directory.container.transaction;

import io.spillway.cluster.api.format.FormatLevel;

/**
 * How a log entry from before a migration is applied differently. The Raft log of an upgraded node may end with such
 * entries. Their outcome was acknowledged, or another member has applied them with the old release, so they must change
 * the same rows as they did there. No new entry is subject to any of these rules.
 *
 * <p>Differences on which no later outcome depends have no rule: encodings, derived indexes and sums, how long outcomes
 * are kept, and marks that only cause another count, review or backup.
 */
public enum ReplayRule {
    NO_PART_CHECKSUMS(FormatLevel.V24),
    NO_DIVERGENT_METADATA(FormatLevel.V24),
    NO_REPLICATED_EXEMPTIONS(FormatLevel.V25),
    MAINTENANCE_CLEARS_LATE_MARK(FormatLevel.V25),
    /** The history has no notes, follows each object's own date, and is not replicated. */
    PLAIN_HISTORY(FormatLevel.V26),
    LAST_PROOF_WINS(FormatLevel.V26),
    /** The backup that the journal was started for has the old schema, so no increment may continue it. */
    JOURNAL_ENDS_WITH_MIGRATION(FormatLevel.V26);

    private final FormatLevel endedAt;

    ReplayRule(FormatLevel endedAt) {
        this.endedAt = endedAt;
    }

    boolean appliesAt(FormatLevel entryLevel) {
        return !entryLevel.isAtLeast(endedAt);
    }
}
