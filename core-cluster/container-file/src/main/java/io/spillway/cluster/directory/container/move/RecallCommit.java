package io.spillway.cluster.directory.container.move;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.transition.GarbageNote.WayBack;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.CommitRecalls;
import io.spillway.cluster.directory.TieringCommand.RecalledVersion;
import io.spillway.cluster.directory.container.intent.BatchRows;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;

/** Applies {@link CommitRecalls}: points a batch of versions at their recalled bytes, each on its own conditions. */
public final class RecallCommit {
    /** Bounds the size of one garbage note, since collectors read hundreds at a time. */
    private static final int MAX_NOTE_BYTES = 8 << 10;
    /** The encoded size of a version's previous location, without its key. */
    private static final int PREVIOUS_LOCATION_BYTES = 170;

    private final Transaction tx;
    private final IntentTable.Writer intents;
    private final BatchRows rows;
    private final GarbageTable.ChunkBatch replacedChunks = new GarbageTable.ChunkBatch();
    private final Map<Long, List<WayBack>> leavingByPack = new TreeMap<>();

    private RecallCommit(Transaction tx, IntentTable.Writer intents, List<IntentId> ids) {
        this.tx = tx;
        this.intents = intents;
        this.rows = BatchRows.ofIntents(tx, intents, ids);
    }

    public static Outcome apply(Transaction tx, CommitRecalls command) {
        List<IntentId> taken = new ArrayList<>();
        var writes = WriteTable.states(tx.file(), command.versions().stream().map(RecalledVersion::write).toList());
        try (var intents = new IntentTable.Writer(tx)) {
            var batch = new RecallCommit(tx, intents,
                    command.versions().stream().map(RecalledVersion::intent).toList());
            for (RecalledVersion recalled : command.versions()) {
                WriteState write = writes.getOrDefault(recalled.write(), WriteState.UNKNOWN);
                if (write == WriteState.UNKNOWN && batch.commit(recalled)) {
                    taken.add(recalled.intent());
                } else if (write != WriteState.COMMITTED
                        && recalled.metachunk().location() instanceof Location.Local(var replicas)) {
                    // The files of a committed write are in use, because this command repeats an earlier one.
                    Relocation.abortWrite(tx, recalled.write().value(), replicas);
                }
            }
            batch.noteGarbage(tx.timeAfter(command.graces().remote()));
        }
        return new Outcome.Taken(taken, tx.instant());
    }

    private boolean commit(RecalledVersion recalled) {
        Optional<IntentTable.IntentRow> stored = rows.takeIntent(recalled.intent())
                .filter(found -> found.intent().state() instanceof TransitionState.Planned
                        && found.intent().movement() instanceof Movement.Recall);
        if (stored.isEmpty()) {
            return false;
        }
        Intent intent = stored.get().intent();
        Optional<VersionRow> version = rows.takeVersion(intent.generation());
        if (version.isEmpty()) {
            intents.store(stored.get(),
                    IntentTable.withState(intent,
                            new TransitionState.Abandoned("the object was overwritten or deleted")));
            return false;
        }
        List<MetachunkRow> metachunks = rows.takeMetachunks(version.get());
        if (metachunks.size() != 1 || !matches(metachunks.getFirst(), recalled.metachunk())) {
            return false;
        }
        relocate(version.get(), metachunks.getFirst(), recalled);
        Relocation.markRecalled(Relocation.withOriginOf(tx, intent), version.get());
        intents.store(stored.get(), IntentTable.withState(intent, new TransitionState.Recalled()));
        return true;
    }

    private static boolean matches(MetachunkRow row, Metachunk copy) {
        return row.remote() != null && row.length() == copy.length()
                && Arrays.equals(row.blocks(), copy.blocks().bytes())
                && (copy.location() instanceof Location.Local
                        || (copy.location() instanceof Location.Inline(var bytes) && bytes.length() == row.length()));
    }

    private void relocate(VersionRow version, MetachunkRow row, RecalledVersion recalled) {
        boolean keepsCopy = Relocation.keepsCopy(tx, version);
        if (!keepsCopy) {
            MetachunkRow.PackLocation place = Objects.requireNonNull(row.remote());
            leavingByPack.computeIfAbsent(place.pack(), _ -> new ArrayList<>()).add(new WayBack(
                    new Generation(version.key(), version.version(), version.size(), version.digest()),
                    Objects.requireNonNullElse(version.value().storageClass(), ObjectStat.STANDARD),
                    List.of(place.entry())));
        }
        if (row.local() != null) {
            replacedChunks.add(tx, row.replicas(), row.write(), row.length());
        }
        byte[] write = Ids.toBytes(recalled.write());
        var near = (Location.Near) recalled.metachunk().location();
        MetachunkTable.setRecalledLocation(tx, row, near, write, keepsCopy);
        if (near instanceof Location.Local) {
            WriteTable.commitNew(tx, write, 1);
        }
    }

    private void noteGarbage(long remoteDue) {
        replacedChunks.flush(tx);
        leavingByPack.forEach((pack, versions) -> {
            List<List<WayBack>> groups = new ArrayList<>();
            int from = 0;
            int bytes = 0;
            for (int to = 1; to <= versions.size(); to++) {
                bytes += PREVIOUS_LOCATION_BYTES + versions.get(to - 1).generation().key().utf8().length;
                if (bytes >= MAX_NOTE_BYTES || to == versions.size()) {
                    groups.add(versions.subList(from, to));
                    from = to;
                    bytes = 0;
                }
            }
            PackShares.noteRecalled(tx, pack, groups, remoteDue);
        });
    }
}
