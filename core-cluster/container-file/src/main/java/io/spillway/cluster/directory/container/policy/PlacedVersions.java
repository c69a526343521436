package io.spillway.cluster.directory.container.policy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.fact.Facts.Rank;

/**
 * Scans the noncurrent versions, each with its rank among its key's versions. Only the last position is retained
 * between steps, so a key may have a million versions. Not thread-safe.
 */
public final class PlacedVersions implements RemoteCalls.Cursor {
    private byte[] key = new byte[0];
    private long stamp;
    private boolean over;

    public boolean isOver() {
        return over;
    }

    List<Placed> nextPage(Database file, int limit) {
        List<VersionRow> rows = new ArrayList<>(NoncurrentTable.listOlderThan(file, key, stamp, limit));
        if (rows.size() < limit) {
            rows.addAll(NoncurrentTable.listKeyRange(file, Ids.successor(key), KeyRange.afterAllKeys(),
                    limit - rows.size()));
        }
        over = rows.size() < limit;
        List<Placed> placed = new ArrayList<>();
        Optional<VersionRow> before = Optional.empty();
        Rank place = Rank.CURRENT;
        for (VersionRow row : rows) {
            place = before.isPresent() && Arrays.equals(before.get().keyBytes(), row.keyBytes())
                    ? new Rank(place.number() + 1, replacedAt(row, before.get()), row.isMarker())
                    : rankOf(file, row);
            if (place.number() > 1 || NoncurrentTable.findSoleMarker(file, row.key()).isPresent()) {
                placed.add(new Placed(CandidatePage.toCandidate(file, row, IntentTable.hasOpen(file, row.version())),
                        place));
            }
            before = Optional.of(row);
        }
        before.ifPresent(last -> {
            key = last.keyBytes();
            stamp = last.value().stamp();
        });
        return placed;
    }

    static Optional<Rank> rankOf(Database file, ObjectKey key, VersionId version) {
        return VersionTable.findRow(file, key, version).map(row -> row.isCurrent() ? Rank.CURRENT : rankOf(file, row));
    }

    private static Rank rankOf(Database file, VersionRow row) {
        Optional<VersionRow> current = VersionTable.findRow(file, row.key(), null);
        long newer = file.queryFirst("SELECT count(*) FROM former WHERE key=? AND stamp>?", found -> found.number(1),
                row.keyBytes(), row.value().stamp()).orElse(0L);
        Optional<VersionRow> successor = newer == 0
                ? current
                : file.queryFirst(
                        "SELECT " + NoncurrentTable.COLUMNS
                                + " FROM former v WHERE v.key=? AND v.stamp>? ORDER BY v.stamp LIMIT 1",
                        NoncurrentTable::read, row.keyBytes(), row.value().stamp());
        return new Rank(newer + 1 + (current.isPresent() ? 1 : 0),
                successor.map(next -> replacedAt(row, next)).orElse(null),
                row.isMarker());
    }

    /**
     * When a version ceased to be current. An import may put an older version on top of a newer one, which has been
     * noncurrent only since that arrived: by the imported date it would expire at once.
     */
    private static Instant replacedAt(VersionRow version, VersionRow successor) {
        return Instant.ofEpochMilli(successor.created() >= version.created()
                ? successor.created()
                : Math.max(successor.created(), successor.version().writtenAt().toEpochMilli()));
    }
}
