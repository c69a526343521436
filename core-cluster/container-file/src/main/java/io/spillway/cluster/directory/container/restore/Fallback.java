package io.spillway.cluster.directory.container.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.move.IntentTransitions;
import io.spillway.cluster.directory.container.protection.KeyAsOf;
import io.spillway.cluster.directory.container.protection.LaterWriteTable;
import io.spillway.cluster.directory.container.protection.Rollbacks;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionTable;

/**
 * Deals with a restored file that names writes whose data never reached the target. First, each key whose current
 * version is lost returns to its last readable one, and a key that was deleted after such a write comes back, because
 * the two may have been a move. A bucket without a recovery point stays so. Any other then returns to the moment before
 * its first lost write, and the difference is what an operator can take.
 */
final class Fallback {
    /** How long a version is retained if its volumes are missing at a restore, in case they return. */
    private static final long MISSING_VOLUME_GRACE_MILLIS = Duration.ofDays(30).toMillis();
    /** A delete this shortly before a write to its key counts as a part of the overwrite. */
    private static final long OVERWRITE_WINDOW_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final int PAGE_SIZE = 500;

    private final Transaction tx;
    private final AvailableVolumes volumes;
    private final List<byte[]> lostWrites = new ArrayList<>();

    private Fallback(Transaction tx, AvailableVolumes volumes) {
        this.tx = tx;
        this.volumes = volumes;
    }

    /**
     * Applies the fallback, and returns how far the bucket is complete.
     *
     * @param made when the backup was made
     * @param now the time of the restore
     */
    static Optional<RebuildResult.Protected> apply(Transaction restore, AvailableVolumes volumes, Instant made,
            Instant now) {
        Transaction tx = restore.withOrigin(HistoryLog.ROLLBACK);
        ProtectionRow protection = ProtectionRow.of(tx);
        if (protection.target() == null) {
            return Optional.empty();
        }
        // A backup that a fast clock has dated proves only the changes that were logged before that clock went wrong.
        long covered = made.isAfter(now)
                ? HistoryTable.lastTimeUpTo(tx.file(), now.toEpochMilli())
                        .orElse(protection.since() <= now.toEpochMilli() ? protection.since() : 0)
                : made.toEpochMilli();
        boolean copied = protection.seed() == null
                && UnprotectedTable.oldestWaitingTime(tx.file()).filter(time -> time == 0).isEmpty();
        protection.withRecoveryPoint(null, null).store(tx);
        var fallback = new Fallback(tx, volumes);
        long first = fallback.markLost();
        long point = Math.min(covered, first - 1);
        boolean hasPoint = copied && point > 0 && first >= protection.since();
        List<ObjectKey> keys = HistoryTable.keysSince(tx.file(), first);
        List<ObjectKey> absent = keys.stream().filter(key -> VersionTable.findRow(tx.file(), key, null).isEmpty())
                .toList();
        Set<ObjectKey> changed = new HashSet<>();
        keys.stream().filter(key -> fallback.fallBack(key, first, protection.since())).forEach(changed::add);
        if (hasPoint) {
            LaterWriteTable.noteDeletes(tx, absent, first - 1);
            LaterWriteTable.returnTo(tx, keys, first - 1, fallback::isLost, MISSING_VOLUME_GRACE_MILLIS, changed::add);
            // The bucket no longer has these writes, so its protection lacks nothing without them.
            for (byte[] version : fallback.lostWrites) {
                UnprotectedTable.remove(tx, version);
                IntentTransitions.abandonMove(tx, Ids.toVersionId(version));
            }
        }
        HistoryBatches.markMissingBatches(tx, volumes);
        return Optional.of(new RebuildResult.Protected(Optional.of(Instant.ofEpochMilli(point)).filter(_ -> hasPoint),
                changed.size(), LaterWriteTable.count(tx.file())));
    }

    private boolean isLost(VersionRow row) {
        return row.value().placement() == Placement.LOCAL
                && MetachunkTable.hasLostMetachunk(tx.file(), row.rawId(), volumes);
    }

    /** Returns the time of the first write that is lost, apart from those before the protection. */
    private long markLost() {
        long first = Long.MAX_VALUE;
        List<UnprotectedTable.Entry> page = UnprotectedTable.listAfter(tx.file(), Standing.WAITING, 0, new byte[0],
                PAGE_SIZE);
        while (!page.isEmpty()) {
            for (UnprotectedTable.Entry entry : page) {
                if (entry.findVersionRow(tx.file()).filter(this::isLost).isPresent()) {
                    entry.store(tx, "REPLACE", Standing.LOST);
                    lostWrites.add(entry.version());
                    first = entry.time() > 0 ? Math.min(first, entry.time()) : first;
                }
            }
            page = UnprotectedTable.listAfter(tx.file(), Standing.WAITING, page.getLast().time(),
                    page.getLast().version(),
                    PAGE_SIZE);
        }
        return first;
    }

    private boolean fallBack(ObjectKey key, long first, long since) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), key, null);
        if (current.isPresent() && !isLost(current.get())) {
            return false;
        }
        long from = Math.max(since, first - 1 - (current.isPresent() ? OVERWRITE_WINDOW_MILLIS : 0));
        Optional<KeyAsOf> earlier = HistoryTable.eventsOfKeyAfter(tx.file(), key.utf8(), from).reversed().stream()
                .map(event -> event.time() - 1).distinct().map(moment -> KeyAsOf.of(tx.file(), key, moment, true))
                .filter(state -> state.object().filter(row -> !isLost(row)).isPresent()).findFirst()
                // It takes no version away from another key, and hides no locked one.
                .filter(state -> !state.gone()
                        && state.missing().stream().allMatch(row -> row.table() instanceof RowTable.Expired)
                        && state.extra().stream().noneMatch(row -> row.value().lock().isInForce(tx)));
        earlier.ifPresent(state -> Rollbacks.rollBack(tx, state, VersionId.NULL, MISSING_VOLUME_GRACE_MILLIS));
        return earlier.isPresent();
    }
}
