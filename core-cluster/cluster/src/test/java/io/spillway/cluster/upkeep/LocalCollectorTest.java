package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.Zeros;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.UpkeepCommand.ExpectCopies;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.cluster.store.LocalReplicas;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Removal of local bytes on a real node: as soon as nobody reads them, all of them, and nothing else. */
class LocalCollectorTest {
    private static final ObjectRef REF = ObjectRef.current(new ContainerName("bucket"), new ObjectKey("key"));
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(new AccountName("default"), "key-id", KeyRights.ALL), "test", Instant.MAX);

    @TempDir
    Path folder;
    private ClusterNode node;

    @BeforeEach
    void open() throws Exception {
        node = NodeOnDisk.in(folder).open(new AccountAuthoriser());
        node.store().createContainer(CONTEXT, REF.container(), Optional.empty());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void put(long length) throws Exception {
        node.store().put(CONTEXT, new PutRequest(REF.container(), REF.key(), ObjectAttributes.NONE, Set.of(),
                Optional.of(NodeOnDisk.TWO), WriteCondition.ALWAYS), new Zeros(length));
    }

    private List<Path> chunkFiles() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}")).sorted().toList();
        }
    }

    @Test
    void overwrittenBytesGoAtOnceAndTheNewOnesStay() throws Exception {
        put(3 << 20);
        List<Path> old = chunkFiles();
        put(2 << 20);

        node.collector().run();
        assertThat(chunkFiles()).hasSize(4).doesNotContainAnyElementsOf(old);
        assertThat(node.collector().run()).as("the notes are settled").isZero();
    }

    @Test
    void deletedBytesStayAsLongAsSomebodyReadsThem() throws Exception {
        put(3 << 20);
        try (ObjectContent content = node.store().get(CONTEXT, REF)) {
            assertThat(content.read(ByteBuffer.allocate(1 << 16))).isPositive();
            node.store().delete(CONTEXT, REF, WriteCondition.ALWAYS);
            put(1000);

            assertThat(node.collector().run()).as("the reader is slow").isZero();
            long read = 1 << 16;
            for (int more = 0; more >= 0; more = content.read(ByteBuffer.allocate(1 << 16))) {
                read += more;
            }
            assertThat(read).isEqualTo(3 << 20);
        }
        node.collector().run();
        assertThat(chunkFiles()).as("what was put last").hasSize(2);
    }

    /** A note with more files than an object has copies is one of a pack. */
    @Test
    void besideClientsARunLeavesTheFilesOfPacksToTheNextWhenItsTimeIsOver() throws Exception {
        put(1000);
        ContainerRef bucket = node.directory().findContainer(REF.container()).orElseThrow().ref();
        ChunkVolume volume = node.conscience().localVolumes().getFirst();
        List<ChunkReplica> ofPack = IntStream.range(0, 64)
                .mapToObj(i -> new ChunkReplica(new ChunkId("%032x".formatted(i)), volume.node(), volume.id()))
                .toList();
        node.directory().propose(new ExpectCopies(bucket, ofPack, Instant.now())).applied();
        node.store().delete(CONTEXT, REF, WriteCondition.ALWAYS);

        assertThat(besideClients(Duration.ofMinutes(1)).run()).as("those of the deleted object").isEqualTo(2);
        assertThat(besideClients(Duration.ZERO).run()).isEqualTo(64);
    }

    /** @param step by which its clock goes on whenever it is asked */
    private LocalCollector besideClients(Duration step) {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now().plusSeconds(1));
        return new LocalCollector(node.directory().garbage(), new LocalReplicas(node.conscience()), Map::of, () -> true,
                () -> now.getAndUpdate(last -> last.plus(step)));
    }

    @Test
    void deletedBytesGo() throws Exception {
        put(1000);
        node.store().delete(CONTEXT, REF, WriteCondition.ALWAYS);
        node.collector().run();
        assertThat(chunkFiles()).isEmpty();
    }

    @Test
    void aNoteWhoseFilesAreGoneAlreadyIsSettled() throws Exception {
        put(1000);
        node.store().delete(CONTEXT, REF, WriteCondition.ALWAYS);
        for (Path file : chunkFiles()) {
            Files.delete(file);
        }
        node.collector().run();
        assertThat(node.directory().garbage().containersWithGarbage(Instant.now().plus(Duration.ofDays(1)),
                Optional.empty(), 10)).isEmpty();
    }
}
