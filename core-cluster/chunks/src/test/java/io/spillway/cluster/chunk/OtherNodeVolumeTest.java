package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.DirectoryChunkVolume.VolumeSettings;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.NodeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A volume behind the network keeps to the same contract. */
@Tag("slow")
class OtherNodeVolumeTest implements ChunkVolumeContract {
    private static final VolumeIdentity IDENTITY = new VolumeIdentity(new ClusterId(UUID.randomUUID()),
            new NodeId(UUID.randomUUID()), new VolumeId(UUID.randomUUID()));
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    @TempDir
    static Path certificates;
    private static NodeCertificates trusted;
    @TempDir
    Path folder;
    private DirectoryChunkVolume there;
    private NodeServer server;
    private NodeClient client;
    private PeerVolume volume;

    @BeforeAll
    static void found() throws IOException {
        trusted = NodeCertificates.createForNewCluster(certificates.resolve("c.p12"), IDENTITY.cluster(),
                IDENTITY.node(),
                "127.0.0.1");
    }

    @BeforeEach
    void open() throws Exception {
        Path root = folder.resolve("volume");
        DirectoryChunkVolume.initialise(root, IDENTITY);
        BlockBuffers buffers = new BlockBuffers(8, PATIENCE);
        there = DirectoryChunkVolume.open(root, new VolumeOwner(IDENTITY.cluster(), IDENTITY.node(), Set.of()),
                new VolumeSettings(1 << 20, buffers));
        NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.reserve());
        server = new NodeServer(address, trusted, new ChunkService(List.of(there)));
        client = new NodeClient(address, IDENTITY.node(), trusted);
        volume = new PeerVolume(IDENTITY.volume(), IDENTITY.node(), client, there::status, buffers);
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
        there.close();
    }

    @Override
    public ChunkVolume volume() {
        return volume;
    }

    @Override
    public void damage(ChunkId chunk, long offset) throws IOException {
        try (FileChannel file = FileChannel.open(there.fileOf(chunk), StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, offset);
            one.put(0, (byte) (one.get(0) ^ 1));
            file.write(one.flip(), offset);
        }
    }

    @Test
    void wholeBytesAreReadThoughTheirDescriptionIsDamaged() throws Exception {
        byte[] bytes = TestChunks.bytes(5000, 1);
        ChunkId id = TestChunks.id(new Random(1));
        TestChunks.store(volume, id, bytes);
        Files.setAttribute(there.fileOf(id), "user:" + ChunkAttributes.DESCRIPTION, ByteBuffer.allocate(10));
        try (ChunkReader reader = volume.open(id, TestChunks.digest(bytes))) {
            ByteBuffer read = ByteBuffer.allocate(bytes.length);
            assertThat(reader.read(0, bytes.length, read)).isEqualTo(bytes.length);
            assertThat(read.array()).isEqualTo(bytes);
        }
    }

    @Test
    void itsChunksAreNoFilesHere() throws Exception {
        byte[] bytes = TestChunks.bytes(5000, 1);
        ChunkId id = TestChunks.id(new Random(1));
        TestChunks.store(volume, id, bytes);
        try (ChunkReader reader = volume.open(id, TestChunks.digest(bytes))) {
            assertThat(reader.zeroCopyRegion(0, 5000)).isEmpty();
        }
    }

    @Test
    void readsReuseOneConnection() throws Exception {
        byte[] bytes = TestChunks.bytes(1 << 20, 1);
        ChunkId id = TestChunks.id(new Random(1));
        TestChunks.store(volume, id, bytes);
        for (int i = 0; i < 5; i++) {
            assertThat(readOnce(id, bytes)).isEqualTo(bytes);
        }
        assertThat(client.handshakes()).isOne();
    }

    @Test
    void creatingAChunkFailsIfTheNodeHasStopped() throws Exception {
        TestChunks.store(volume, TestChunks.id(new Random(1)), new byte[1]);
        server.close();
        assertThatThrownBy(() -> volume.create(TestChunks.id(new Random(2))))
                .isInstanceOf(ChunkException.VolumeFailed.class);
    }
}
