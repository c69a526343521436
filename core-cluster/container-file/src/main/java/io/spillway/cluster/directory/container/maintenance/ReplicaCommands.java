package io.spillway.cluster.directory.container.maintenance;

import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.ChangeStoragePolicy;
import io.spillway.cluster.directory.TieringCommand.Judged;
import io.spillway.cluster.directory.UpkeepCommand.TakeCopies;
import io.spillway.cluster.directory.container.backup.Backups;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Changes the chunk files of metachunks for repair and balancing, and the storage policy that those files follow. */
public final class ReplicaCommands {
    private ReplicaCommands() {}

    public static Outcome replaceReplicas(Transaction tx, TakeCopies command) {
        Optional<List<ChunkReplica>> expected = GarbageTable.uncommittedReplicas(tx, command.expected());
        if (expected.isEmpty()) {
            // The collector may have begun to delete the new replicas.
            return new Outcome.Moved(0);
        }
        Set<ChunkReplica> unused = new LinkedHashSet<>(expected.get());
        int taken = 0;
        for (TakeCopies.Exchange exchange : command.exchanges()) {
            for (MetachunkRow row : MetachunkTable.rowsOfOwner(tx.file(), HexFormat.of().parseHex(exchange.owner()),
                    exchange.index())) {
                if (row.local() != null && row.replicas().equals(exchange.former())) {
                    row.withReplicas(exchange.now()).replace(tx, row);
                    exchange.former().stream().filter(ChunkReplica::isMade).map(ChunkReplica::withoutFragment)
                            .forEach(unused::add);
                    exchange.now().stream().map(ChunkReplica::withoutFragment).forEach(unused::remove);
                    taken++;
                }
            }
        }
        GarbageTable.deleteNote(tx, command.expected());
        if (taken > 0) {
            Backups.markOutdated(tx.header());
        }
        if (!unused.isEmpty()) {
            GarbageTable.noteUnused(tx, List.copyOf(unused));
        }
        return new Outcome.Moved(taken);
    }

    public static void replaceReplicas(Transaction tx, Copies metachunk, List<ChunkReplica> files) {
        MetachunkTable.rowsOfOwner(tx.file(), HexFormat.of().parseHex(metachunk.owner()), metachunk.index())
                .forEach(row -> row.withReplicas(files).replace(tx, row));
        Backups.markOutdated(tx.header());
    }

    public static Outcome changeStoragePolicy(Transaction tx, ChangeStoragePolicy command) {
        long changed = 0;
        for (Judged judged : command.versions()) {
            Optional<VersionRow> version = VersionTable.findRow(tx.file(), judged.key(), judged.version())
                    .filter(row -> !row.isMarker()
                            && Objects.equals(row.touched(), judged.touched().map(Instant::toEpochMilli).orElse(null))
                            && !row.value().policy().equals(command.storagePolicy().value()));
            if (version.isPresent()) {
                version.get().withStoragePolicy(command.storagePolicy()).update(tx);
                MetachunkTable.setStoragePolicy(tx, version.get().rawId(), command.storagePolicy());
                ChangeTable.recordChange(tx, Change.Kind.STORED, version.get());
                changed++;
            }
        }
        return new Outcome.Moved(changed);
    }
}
