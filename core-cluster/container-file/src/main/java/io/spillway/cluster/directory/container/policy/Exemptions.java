package io.spillway.cluster.directory.container.policy;

import java.time.Instant;
import java.util.Objects;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.TieringCommand.Stay;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.intent.BatchRows;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ReadTable;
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

    static void replicate(Transaction tx, VersionRow row) {
        if (tx.header().followers > 0 && tx.header().state == Header.State.OPEN
                && !tx.replays(ReplayRule.NO_REPLICATED_EXEMPTIONS)
                && FollowerTable.followers(tx.file()).stream()
                        .anyMatch(follower -> follower.name().equals(Section.SITE_FOLLOWER))) {
            ChangeTable.recordChange(tx, Change.Kind.STORED, row);
        }
    }

    /** Merges a former primary's exemption: the later end wins. */
    public static void extend(Transaction tx, VersionRow row, Instant until) {
        if (!tx.replays(ReplayRule.NO_REPLICATED_EXEMPTIONS)
                && until.toEpochMilli() > Objects.requireNonNullElse(row.exemptUntil(), 0L)) {
            update(tx, row.withExemption(tx, until));
        }
    }

    /** Gives a version that has just arrived the primary's exemption, and the later of both sites' reads. */
    public static void applyReplicated(Transaction tx, Section.Item.Version version) {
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

    public static Outcome exemptFromRules(Transaction tx, Stay command) {
        var rows = BatchRows.ofVersions(tx, command.versions());
        for (Generation version : command.versions()) {
            rows.takeCurrent(version).or(() -> VersionTable.findRow(tx.file(), version.key(), version.version()))
                    .or(() -> VersionTable.findRenamedRow(tx.file(), version.version()))
                    .ifPresent(row -> update(tx, row.withExemption(tx, command.until())));
        }
        return new Outcome.Done();
    }
}
