package io.spillway.cluster.upkeep;

import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.chunk.ChunkFiles;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder;
import io.spillway.cluster.salvage.MovedChunks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The metadata is lost after chunks have moved, and its backup is from before. */
class RestoreAfterRepairTest extends ManyVolumes {
    /** Two metachunks. */
    private static final int SIZE = (4 << 20) + 300_000;

    private void backUp() throws Exception {
        long _ = node.directory().backups().copyTo(bucket, folder.resolve("bucket.db"));
        long _ = node.directory().namespaceBackups().copyNamespaceTo(folder.resolve("namespace.db"));
    }

    private void collect() throws Exception {
        while (onDisk("").size() > rows().stream().mapToInt(row -> row.replicas().size()).sum()) {
            int _ = node.collector().run();
        }
    }

    /** Returns how many objects are reported lost. */
    private long restore() throws Exception {
        node.close();
        Files.move(folder.resolve("directory"), folder.resolve("lost"));
        var rebuild = DirectoryRebuilder.begin(new DirectoryRebuilder.Settings(folder.resolve("directory"),
                Set.copyOf(volumes), new Graces(Duration.ofDays(7)),
                new DirectoryRebuilder.Secrets.Dropped()), Clock.systemUTC());
        List<ChunkFiles> files = new ArrayList<>();
        for (VolumeId volume : volumes) {
            files.add(new ChunkFiles(folder.resolve(volume.toString())));
        }
        try (var moved = new MovedChunks(files, folder.resolve("chunks.db"))) {
            rebuild.relinkWith(moved);
            rebuild.addNamespaceBackup(folder.resolve("namespace.db"));
            rebuild.addContainerBackup(bucket, folder.resolve("bucket.db"),
                    new RemoteObject("cold", "f", "b", "k", Optional.of("v"), Optional.empty(), 1, "00000000"),
                    Instant.now().minusSeconds(1));
            long lost = rebuild.assemble(0, _ -> {}).totals().lost();
            rebuild.publish();
            open(0);
            boolean filling;
            do {
                filling = node.directory().reverse().indexNextPage(bucket);
            } while (filling);
            return lost;
        }
    }

    @ParameterizedTest
    @CsvSource({"single,narrow", "narrow,double", "narrow,wide"})
    void convertedObjectsAreFoundAndRepairedAlthoughOneOfTheirNewVolumesIsLost(String from, String to)
            throws Exception {
        open(7);
        put("key", from, SIZE);
        store("key", to);
        backUp();
        repair();
        collect();
        assertThat(node.directory().backups().outdatedByMoves()).containsExactly(bucket);
        volumes.remove(files().getLast().volume());

        assertThat(restore()).isZero();

        assertAllReadable();
        repair();
        lose(files().getFirst().volume());
        assertAllReadable();
    }

    @Test
    void rebuiltCopiesStandInForVolumesThatWereLostOneAfterTheOther() throws Exception {
        open(4);
        put("key", "double", SIZE);
        backUp();
        for (ChunkReplica original : files()) {
            lose(original.volume());
            repair();
            volumes.remove(original.volume());
        }

        assertThat(restore()).isZero();

        assertAllReadable();
    }

    @Test
    void anObjectWhoseFilesAreGoneFromASurvivingVolumeIsReportedAndNotTakenForItsSuccessor() throws Exception {
        open(1);
        put("key", "single", 1000);
        backUp();
        put("key", "single", 1000);
        collect();

        assertThat(restore()).isOne();

        assertThatThrownBy(this::assertAllReadable).isInstanceOf(ObjectStoreException.class);
        put("key", "single", 1000);
        assertAllReadable();
    }
}
