package io.spillway.cluster.directory.container.protection;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.history.History.Step;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.PastVersions;
import io.spillway.cluster.directory.container.history.HistoryActivity;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryClock;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.policy.CandidatePage;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;

/** Answers the {@link HistoryReads} from a container's file. */
public interface FileHistoryReads extends HistoryReads {
    int MAX_KEYS_PER_PAGE = 1000;
    int KEY_FETCH_SIZE = 50;

    List<String> KEYED_TABLES = List.of("history", "version", "former", "expired");

    Database file();

    @Override
    default History.State historyState(long passed) {
        Header header = Header.load(file());
        ProtectionRow row = ProtectionRow.load(file());
        boolean writing = header.state != Header.State.FOLLOWING;
        return new History.State(Duration.ofMillis(row.keep()),
                Optional.of(Instant.ofEpochMilli(row.since())).filter(_ -> writing && row.retentionAt(passed) > 0),
                Optional.ofNullable(row.target()), header.versioning != Versioning.OFF, writing,
                header.currentVersionCount,
                header.lastChange, UnprotectedTable.progress(file(), writing ? row : ProtectionRow.NONE));
    }

    @Override
    default History.Totals historyTotals() {
        return new History.Totals(HistoryBatches.sumWhere(file(), "true"),
                HistoryBatches.sumWhere(file(), "released=0"),
                UnprotectedTable.countAndSize(file(), Standing.WAITING),
                UnprotectedTable.countAndSize(file(), Standing.HELD),
                UnprotectedTable.countAndSize(file(), Standing.LOST));
    }

    @Override
    default History.Steps differences(Instant moment, String prefix, Optional<ObjectKey> after, long now, long passed) {
        boolean logged = historyState(passed).covers(moment);
        byte[] low = Ids.utf8(prefix);
        List<byte[]> keys = VersionTable.listDistinctKeys(file(), logged ? List.of("history") : KEYED_TABLES,
                after.map(key -> Ids.successor(key.utf8())).orElse(low),
                Ids.prefixEnd(low).orElse(KeyRange.afterAllKeys()),
                History.MAX_KEYS);
        var time = new Transaction(file(), Header.load(file()), now, passed, now, Origin.APPLIANCE);
        List<Step> steps = new ArrayList<>();
        for (byte[] key : keys) {
            KeyAsOf state = KeyAsOf.of(file(), Ids.toObjectKey(key), moment.toEpochMilli(), logged);
            state.chooseRollbackAction(row -> row.value().lock().isInForce(time))
                    .map(action -> logged
                            ? action
                            : Rollbacks.guardRemoval(time, state, action,
                                    moment.toEpochMilli()))
                    .map(state::toRollbackStep).ifPresent(steps::add);
        }
        return new History.Steps(steps,
                keys.size() < History.MAX_KEYS ? Optional.empty() : Optional.of(Ids.toObjectKey(keys.getLast())));
    }

    @Override
    default History.Listing listAsOf(Instant moment, String folder, String after, long passed) {
        boolean logged = historyState(passed).covers(moment);
        byte[] high = Ids.prefixEnd(Ids.utf8(folder)).orElse(KeyRange.afterAllKeys());
        List<History.Entry> entries = new ArrayList<>();
        String last = after;
        for (int looked = 0; looked < MAX_KEYS_PER_PAGE;) {
            byte[] low = last.isEmpty()
                    ? Ids.utf8(folder)
                    : isSubfolder(folder, last)
                            ? Ids.prefixEnd(Ids.utf8(last)).orElse(high)
                            : Ids.successor(Ids.utf8(last));
            List<byte[]> keys = VersionTable.listDistinctKeys(file(), KEYED_TABLES, low, high, KEY_FETCH_SIZE);
            if (keys.isEmpty()) {
                return new History.Listing(entries, Optional.empty());
            }
            for (byte[] utf8 : keys) {
                looked++;
                KeyAsOf state = KeyAsOf.of(file(), Ids.toObjectKey(utf8), moment.toEpochMilli(), logged);
                String key = state.key().value();
                int slash = key.indexOf('/', folder.length());
                if (state.object().isPresent() && slash >= 0) {
                    last = key.substring(0, slash + 1);
                    entries.add(new History.Entry(last, Optional.empty(), Optional.empty(),
                            logged && HistoryTable.hasEventsUnder(file(), Ids.utf8(last), moment.toEpochMilli())));
                    break;
                }
                // A folder's marker object that did not exist must not hide the folder from the next look.
                last = isSubfolder(folder, key) ? key + "\0" : key;
                state.object().ifPresent(row -> entries.add(new History.Entry(key, Optional.of(state.generation(row)),
                        Optional.of(
                                state.edit().map(edit -> Instant.ofEpochMilli(edit.modified())).orElse(row.modified())),
                        state.chooseRollbackAction(_ -> false).filter(action -> action != Action.VERSIONS)
                                .isPresent())));
            }
        }
        return new History.Listing(entries, Optional.of(last));
    }

    private static boolean isSubfolder(String folder, String key) {
        return key.indexOf('/', folder.length()) == key.length() - 1 && key.length() > folder.length();
    }

    @Override
    default PastVersions versionsAsOf(Instant moment, String prefix, String after, int limit, long passed) {
        return new PastListing(file(), moment, historyState(passed)).list(prefix, after, limit, KEYED_TABLES);
    }

    @Override
    default PastVersions versionAsOf(Instant moment, ObjectKey key, long passed) {
        return new PastListing(file(), moment, historyState(passed)).find(key);
    }

    @Override
    default List<History.Activity> activity(Instant from, Duration step) {
        return HistoryActivity.byPeriod(file(), from, step);
    }

    @Override
    default History.Waves waves() {
        return HistoryActivity.loadChangeWaves(file());
    }

    @Override
    default boolean isHistoryAhead(long time) {
        Header header = Header.load(file());
        return header.state != Header.State.FOLLOWING
                && HistoryClock.isAhead(file(), ProtectionRow.load(file()), time);
    }

    @Override
    default List<ClockFault> clockFaults() {
        return HistoryClock.faults(file());
    }

    @Override
    default History.Changed changedByRollback(String job, long position) {
        return Rollbacks.changedBy(file(), job, position);
    }

    @Override
    default List<ProtectionQueue.Queued> unprotected(Standing standing, Instant from, Optional<VersionId> after,
            int limit) {
        return UnprotectedTable
                .listAfter(file(), standing, from.toEpochMilli(), after.map(Ids::toBytes).orElse(new byte[0]), limit)
                .stream()
                .map(entry -> {
                    VersionRow row = entry.findVersionRow(file()).orElseThrow(() -> new DamagedRowException(
                            file().file() + " is damaged: a version that waits for its copy is missing"));
                    return new ProtectionQueue.Queued(
                            CandidatePage.toCandidate(file(), row, IntentTable.hasOpen(file(), row.version())),
                            Instant.ofEpochMilli(entry.time()));
                }).toList();
    }

    @Override
    default Optional<ProtectionQueue.Batch> unreleased(Instant before) {
        return HistoryBatches.findUnreleasedBatch(file(), before)
                .map(id -> new ProtectionQueue.Batch(id, ExpiredTable.ofBatch(file(), id).stream()
                        .filter(row -> !row.isMarker())
                        .map(row -> CandidatePage.toCandidate(file(), row, IntentTable.hasOpen(file(), row.version())))
                        .toList()));
    }

    @Override
    default List<VersionId> changedAfter(Instant moment, List<Generation> versions) {
        return versions.stream()
                .filter(version -> HistoryTable.eventsOfKeyAfter(file(), version.key().utf8(), moment.toEpochMilli())
                        .stream().anyMatch(event -> event.kind() != HistoryTable.Kind.REMOVED
                                && Ids.toVersionId(event.version()).equals(version.version())))
                .map(Generation::version).toList();
    }

    @Override
    default long countLaterWrites() {
        return LaterWriteTable.count(file());
    }

    @Override
    default List<LaterWrites.LaterWrite> laterWrites(long after, int limit) {
        return LaterWriteTable.list(file(), after, limit);
    }
}
