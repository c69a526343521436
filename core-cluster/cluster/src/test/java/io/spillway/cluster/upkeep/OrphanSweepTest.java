package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.Zeros;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDigester;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.StoredChunk;
import io.spillway.cluster.chunk.ChunkWriter;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.cluster.upkeep.VolumeSweeper.Findings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The sweep on a real node: what a crash between seal and commit leaves goes, and nothing else. */
class OrphanSweepTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final ContainerName CONTAINER = new ContainerName("bucket");
    private static final ObjectKey KEY = new ObjectKey("key");
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(ACCOUNT, "key-id", KeyRights.ALL), "test", Instant.MAX);
    private static final VersionId LOST = new VersionId("00000000000000000000000000000001");
    private static final ChunkId CHUNK = new ChunkId("abababababababababababababababab");

    @TempDir
    Path folder;
    private ClusterNode node;
    private ChunkVolume volume;
    private final AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
    private final AtomicReference<Duration> passed = new AtomicReference<>(Duration.ZERO);

    @BeforeEach
    void open() throws Exception {
        NodeOnDisk onDisk = NodeOnDisk.in(folder);
        node = onDisk.open(new AccountAuthoriser(), new Clock() {
            @Override
            public Instant instant() {
                return Instant.now().plus(ahead.get());
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                throw new UnsupportedOperationException("the directory works in UTC");
            }
        }, () -> System.nanoTime() + passed.get().toNanos());
        node.store().createContainer(CONTEXT, CONTAINER, Optional.empty());
        volume = node.conscience().volumes().getFirst();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private ContainerRef container() {
        return node.directory().findContainer(CONTAINER).orElseThrow().ref();
    }

    /** A sweep in three days. */
    private OrphanSweep sweepAfter(Duration age) {
        threeDaysPass();
        return new OrphanSweep(node.directory(), age, Optional.empty());
    }

    private void threeDaysPass() {
        ahead.set(Duration.ofDays(3));
        passed.set(Duration.ofDays(3));
    }

    /** A sealed chunk whose write got no further. */
    private void leave(ContainerRef container) throws Exception {
        byte[] bytes = new byte[5000];
        ChunkDigester digester = new ChunkDigester();
        digester.update(bytes, 0, bytes.length);
        ChunkDigest digest = digester.finish();
        try (ChunkWriter writer = volume.create(CHUNK)) {
            writer.write(ByteBuffer.wrap(bytes));
            writer.seal(new ChunkDescription(new ChunkOwner(ACCOUNT, CONTAINER, container, KEY, WriteId.of(LOST)),
                    new ChunkPosition(0, 0), new StoragePolicyName("single"), digest));
        }
    }

    private List<ChunkId> chunks() throws Exception {
        List<ChunkId> ids = new ArrayList<>();
        for (ChunkVolume each : node.conscience().volumes()) {
            each.list(Optional.empty(), 1000).stream().map(StoredChunk::id).forEach(ids::add);
        }
        return ids;
    }

    @Test
    void aChunkThatARestoredDirectoryCannotKnowStaysAndIsCounted() throws Exception {
        leave(container());
        keptBySweepAfterARestore();
    }

    @Test
    void aChunkOfAWriteThatARestoreGaveUpStaysAndIsCounted() throws Exception {
        leave(container());
        node.directory().propose(new ObjectCommand.BeginWrite(container(), WriteId.of(LOST), KEY));
        node.directory().propose(new ObjectCommand.AbandonWrite(container(), WriteId.of(LOST)));
        keptBySweepAfterARestore();
    }

    private void keptBySweepAfterARestore() throws Exception {
        threeDaysPass();
        var sweep = new OrphanSweep(node.directory(), Duration.ofDays(2),
                Optional.of(Instant.now().plus(Duration.ofDays(1))));
        assertThat(sweeper().run(volume, sweep)).isEqualTo(new Findings(1, 0, 1));
        assertThat(chunks()).hasSize(1);
    }

    @Test
    void aChunkOfNoWriteGoesAndALateCommitOfItsWriteIsRefused() throws Exception {
        leave(container());
        assertThat(sweeper().run(volume, sweepAfter(Duration.ofDays(2)))).isEqualTo(new Findings(1, 1, 0));
        assertThat(chunks()).isEmpty();

        ObjectHead head = new ObjectHead(KEY, 0, "d41d8cd98f00b204e9800998ecf8427e", ObjectAttributes.NONE, List.of(),
                new StoragePolicyName("single"), List.of());
        Outcome late = node.directory().propose(new ObjectCommand.CommitObject(container(), WriteId.of(LOST), LOST,
                head, List.of(), WriteCondition.ALWAYS, new ContainerCommand.Graces(Duration.ofDays(7))));
        assertThat(late).isEqualTo(new Outcome.Refused(new Refusal.WriteAbandoned()));
    }

    @Test
    void aWriteThatWasBegunAndForgottenGoesToo() throws Exception {
        leave(container());
        node.directory().propose(new ObjectCommand.BeginWrite(container(), WriteId.of(LOST), KEY));
        sweeper().run(volume, sweepAfter(Duration.ofDays(2)));
        assertThat(chunks()).isEmpty();
    }

    @Test
    void aYoungChunkStaysForItsWriteMayBeRunning() throws Exception {
        leave(container());
        assertThat(sweeper().run(volume, sweepAfter(Duration.ofDays(4)))).isEqualTo(new Findings(0, 0, 0));
        assertThat(chunks()).containsExactly(CHUNK);
    }

    @Test
    void aClockThatIsSetAheadMakesNoChunkOld() throws Exception {
        leave(container());
        ahead.set(Duration.ofDays(400));
        var sweep = new OrphanSweep(node.directory(), Duration.ofDays(2), Optional.empty());
        assertThat(sweeper().run(volume, sweep)).isEqualTo(new Findings(0, 0, 0));
        assertThat(chunks()).containsExactly(CHUNK);

        passed.set(Duration.ofDays(3));
        assertThat(sweeper().run(volume, sweep)).isEqualTo(new Findings(1, 1, 0));
    }

    @Test
    void aChunkOfAnUnknownContainerStaysAndIsCounted() throws Exception {
        leave(new ContainerRef("0123456789abcdef".repeat(4)));
        assertThat(sweeper().run(volume, sweepAfter(Duration.ofDays(2)))).isEqualTo(new Findings(1, 0, 1));
        assertThat(chunks()).containsExactly(CHUNK);
    }

    @Test
    void chunksOfObjectsStay() throws Exception {
        node.store().put(CONTEXT, new PutRequest(CONTAINER, KEY, ObjectAttributes.NONE, Set.of(),
                Optional.of(NodeOnDisk.TWO), WriteCondition.ALWAYS), new Zeros(3 << 20));
        List<ChunkId> before = chunks();
        for (ChunkVolume each : node.conscience().volumes()) {
            assertThat(sweeper().run(each, sweepAfter(Duration.ofDays(2)))).isEqualTo(new Findings(3, 0, 0));
        }
        assertThat(before).hasSize(6);
        assertThat(chunks()).isEqualTo(before);
    }

    @Test
    void anOldChunkIsExaminedAgainOnlyByAFullPass() throws Exception {
        leave(new ContainerRef("0123456789abcdef".repeat(4)));
        OrphanSweep sweep = sweepAfter(Duration.ofDays(2));
        assertThat(sweeper().run(volume, sweep).examined()).isOne();
        assertThat(sweeper().run(volume, sweep).examined()).isZero();
        ahead.set(Duration.ofDays(100));
        passed.set(Duration.ofDays(100));
        assertThat(sweeper().run(volume, sweep).examined()).isOne();
    }

    @Test
    void aFailingVolumeStopsNoOtherAndResumesAtItsCursor() throws Exception {
        node.store().put(CONTEXT, new PutRequest(CONTAINER, KEY, ObjectAttributes.NONE, Set.of(),
                Optional.of(NodeOnDisk.TWO), WriteCondition.ALWAYS), new Zeros(3 << 20));
        leave(container());
        ChunkVolume other = node.conscience().localVolumes().stream().filter(each -> !each.id().equals(volume.id()))
                .findFirst()
                .orElseThrow();
        OrphanSweep sweep = sweepAfter(Duration.ofDays(2));
        sweeper().run(List.of(failingAfterOneChunk(other), volume), sweep);
        assertThat(chunks()).hasSize(6).doesNotContain(CHUNK);
        assertThat(sweeper().run(other, sweep).examined()).isEqualTo(2);
    }

    private static ChunkVolume failingAfterOneChunk(ChunkVolume real) {
        return (ChunkVolume) Proxy.newProxyInstance(ChunkVolume.class.getClassLoader(),
                new Class<?>[]{ChunkVolume.class}, (_, method, arguments) -> {
                    if (!method.getName().equals("list")) {
                        return method.invoke(real, arguments);
                    }
                    if (arguments[0].equals(Optional.empty())) {
                        return real.list(Optional.empty(), 1);
                    }
                    throw new UncheckedIOException(new IOException("the disk failed"));
                });
    }

    private VolumeSweeper sweeper() {
        return new VolumeSweeper(node.directory().stateStore());
    }
}
