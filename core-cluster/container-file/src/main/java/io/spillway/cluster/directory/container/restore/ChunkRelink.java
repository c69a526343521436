package io.spillway.cluster.directory.container.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.maintenance.ReplicaCommands;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Points a restored bucket's metachunks to the files that repair, balancing or a conversion have written since its
 * backup.
 */
public final class ChunkRelink {
    private static final int PAGE_SIZE = 500;

    private ChunkRelink() {}

    /** Knows the files on the surviving volumes. */
    @FunctionalInterface
    public interface Locator {
        /**
         * Returns the files that a metachunk has now. Those that are gone name a volume that is not at hand.
         *
         * @param position among the metachunks of its write
         * @param since when the oldest backup of the restore was made
         */
        List<ChunkReplica> locateReplicas(ContainerRef bucket, Copies metachunk, int position, Instant since)
                throws IOException;
    }

    /** Changes a file that nobody else has open. */
    public static void apply(Path backup, Locator locator, Instant since) throws IOException {
        try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
            file.update("BEGIN IMMEDIATE");
            Header header = Header.load(file);
            Transaction tx = new Transaction(file, header, header.lastOperationMillis);
            Map<ChunkId, Long> garbage = garbageNoteIdsByChunk(file);
            Copies first = null;
            for (List<Copies> page = MetachunkTable.listReplicas(file, "", -1, PAGE_SIZE); !page
                    .isEmpty(); page = MetachunkTable
                            .listReplicas(file, page.getLast().owner(), page.getLast().index(), PAGE_SIZE)) {
                for (Copies row : page) {
                    if (first == null || !first.owner().equals(row.owner()) || !first.write().equals(row.write())) {
                        first = row;
                    }
                    List<ChunkReplica> now = locator.locateReplicas(header.ref, row, row.index() - first.index(),
                            since);
                    if (!now.equals(row.replicas())) {
                        ReplicaCommands.replaceReplicas(tx, row, now);
                        now.stream().filter(ChunkReplica::isMade)
                                .flatMap(found -> Stream.ofNullable(garbage.get(found.chunk())))
                                .forEach(note -> GarbageTable.deleteNote(tx, note));
                    }
                }
            }
            header.store(file);
            file.update("COMMIT");
        }
    }

    /** A repair notes its new files as garbage until it commits, and the backup may have come between. */
    private static Map<ChunkId, Long> garbageNoteIdsByChunk(Database file) {
        Map<ChunkId, Long> notes = new HashMap<>();
        for (List<GarbageNote> page = GarbageTable.listAfter(file, 0, PAGE_SIZE); !page.isEmpty(); page = GarbageTable
                .listAfter(file,
                        page.getLast().id(), PAGE_SIZE)) {
            for (GarbageNote note : page) {
                if (note instanceof GarbageNote.LocalChunks chunks) {
                    chunks.replicas().forEach(replica -> notes.put(replica.chunk(), note.id()));
                }
            }
        }
        return notes;
    }
}
