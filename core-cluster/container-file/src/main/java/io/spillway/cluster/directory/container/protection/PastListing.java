package io.spillway.cluster.directory.container.protection;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.PastVersions;
import io.spillway.cluster.directory.PastVersions.Reach;
import io.spillway.cluster.directory.PastVersions.Source;
import io.spillway.cluster.directory.container.history.HistoryClock;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Reads the whole versions that keys had at a moment. The check of the history's reach shares their transaction. */
final class PastListing {
    private final Database file;
    private final long moment;
    private final Reach reach;
    private final boolean covered;
    private final List<ObjectVersion> versions = new ArrayList<>();
    private final List<ObjectKey> gone = new ArrayList<>();

    PastListing(Database file, Instant moment, History.State state) {
        this.file = file;
        this.moment = moment.toEpochMilli();
        reach = reachOf(state);
        covered = reach.covers(moment);
    }

    private Reach reachOf(History.State state) {
        if (!state.writing()) {
            return new Reach(Source.REPLICA, Instant.EPOCH, false);
        }
        return state.since().map(since -> new Reach(Source.HISTORY, since,
                HistoryClock.faults(file).stream().anyMatch(fault -> fault.makesTimeAmbiguous(moment))))
                .orElseGet(() -> state.versioned()
                        ? new Reach(Source.VERSIONS, Instant.ofEpochMilli(VersionGaps.endOfLastGap(file)), false)
                        : new Reach(Source.NONE, Instant.EPOCH, false));
    }

    PastVersions find(ObjectKey key) {
        if (covered) {
            add(key);
        }
        return result(Optional.empty());
    }

    /** @param tables those in which a key of a bucket without a history can have a row */
    PastVersions list(String prefix, String after, int limit, List<String> tables) {
        if (!covered) {
            return result(Optional.empty());
        }
        byte[] first = Ids.utf8(prefix);
        byte[] behind = Ids.successor(Ids.utf8(after));
        byte[] low = !after.isEmpty() && Arrays.compareUnsigned(behind, first) > 0 ? behind : first;
        byte[] high = Ids.prefixEnd(first).orElse(KeyRange.afterAllKeys());
        // Most keys have no event since the moment, and one query returns their versions.
        List<ObjectVersion> current = VersionTable.listKeyRange(file, low, high, limit);
        Optional<ObjectKey> last = Optional.of(current).filter(page -> page.size() == limit)
                .map(page -> page.getLast().key());
        byte[] end = last.map(key -> Ids.successor(key.utf8())).orElse(high);
        List<ObjectKey> changed = (reach.source() == Source.HISTORY
                ? HistoryTable.keysChangedAfter(file, moment, low, end, limit)
                : VersionTable.listDistinctKeys(file, tables, low, end, limit)).stream().map(Ids::toObjectKey).toList();
        Optional<ObjectKey> next = changed.size() == limit ? Optional.of(changed.getLast()) : last;
        Set<ObjectKey> replaced = new HashSet<>(changed);
        current.stream().filter(version -> !replaced.contains(version.key())
                && next.filter(key -> version.key().compareTo(key) > 0).isEmpty()).forEach(versions::add);
        changed.forEach(this::add);
        versions.sort(Comparator.comparing(ObjectVersion::key));
        return result(next.map(ObjectKey::value));
    }

    private PastVersions result(Optional<String> next) {
        return new PastVersions(reach, versions, gone, reach.source() == Source.VERSIONS
                ? versions.stream().map(ObjectVersion::key).filter(VersionGaps.mayHaveHadMarker(file, moment)).toList()
                : List.of(), next);
    }

    private void add(ObjectKey key) {
        KeyAsOf state = KeyAsOf.of(file, key, moment, reach.source() == Source.HISTORY);
        if (state.gone()) {
            gone.add(key);
        } else {
            state.object().ifPresent(row -> versions.add(asItWas(state, AttributeTable.loadVersion(file, row))));
        }
    }

    /** Undoes later renames and edits of metadata. */
    private static ObjectVersion asItWas(KeyAsOf state, ObjectVersion now) {
        ObjectAttributes attributes = now.head().attributes();
        return new ObjectVersion(
                now.head().withKeyAndAttributes(state.key(),
                        state.edit().map(edit -> attributes.withVisible(edit.attributes())).orElse(attributes)),
                now.version(), now.publicId(),
                state.edit().map(edit -> Instant.ofEpochMilli(edit.modified())).orElse(now.modified()),
                now.storageClass(), now.digest(), now.metachunks(), now.lastRead(), now.onlyTarget());
    }
}
