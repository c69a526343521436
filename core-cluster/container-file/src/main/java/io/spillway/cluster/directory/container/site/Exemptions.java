package io.spillway.cluster.directory.container.site;

import java.time.Instant;
import java.util.Objects;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.Header;
import io.spillway.cluster.directory.container.ReplayRule;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.policy.ReadTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/**
 * Replicates what keeps rules away from a version: an operator's exemption, and its last read. Without them, a promoted
 * site would expire what was saved or is in daily use.
 */
public final class Exemptions {
    private Exemptions() {}

    /** Stores a row whose exemption or last read has changed. The change is logged only if the bucket is replicated. */
    public static void update(Transaction tx, VersionRow row) {
        row.update(tx);
        replicate(tx, row);
    }

    public static void replicate(Transaction tx, VersionRow row) {
        if (tx.header().followers > 0 && tx.header().state == Header.State.OPEN
                && !tx.replays(ReplayRule.NO_REPLICATED_EXEMPTIONS)
                && ChangeTable.followers(tx.file()).stream()
                        .anyMatch(follower -> follower.name().equals(Section.SITE_FOLLOWER))) {
            tx.recordChange(Change.Kind.STORED, row);
        }
    }

    /** Merges a former primary's exemption: the later end wins. */
    static void extend(Transaction tx, VersionRow row, Instant until) {
        if (!tx.replays(ReplayRule.NO_REPLICATED_EXEMPTIONS)
                && until.toEpochMilli() > Objects.requireNonNullElse(row.exemptUntil(), 0L)) {
            update(tx, row.withExemption(tx, until));
        }
    }

    /** Gives a version that has just arrived the primary's exemption, and the later of both sites' reads. */
    static void applyReplicated(Transaction tx, Section.Item.Version version) {
        if ((version.stays().isPresent() || version.lastRead().isPresent())
                && !tx.replays(ReplayRule.NO_REPLICATED_EXEMPTIONS)) {
            VersionTable.findRowAnywhere(tx.file(), version.key(), version.version()).ifPresent(row -> {
                VersionRow exempt = version.stays().map(until -> row.withExemption(tx, until)).orElse(row);
                version.lastRead()
                        .map(read -> exempt.withLastRead(tx,
                                Math.max(read.toEpochMilli(), Objects.requireNonNullElse(row.lastRead(), 0L))))
                        .orElse(exempt).update(tx);
                version.reads().ifPresent(times -> ReadTable.applyReplicated(tx, row, times));
            });
        }
    }
}
