package io.spillway.cluster.chunk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.api.object.Stretches;
import org.junit.jupiter.api.Test;

import static io.spillway.cluster.chunk.TestChunks.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a volume does beyond the contract whose chunks are files on this node. */
interface FileVolumeContract extends ChunkVolumeContract {
    @Test
    default void anOpenChunkReadsOnAfterItsDeletion() throws Exception {
        byte[] bytes = TestChunks.bytes(2 * BLOCK, 14);
        ChunkId id = TestChunks.id(new Random(14));
        TestChunks.store(volume(), id, bytes);
        try (ChunkReader reader = volume().open(id, TestChunks.digest(bytes))) {
            volume().delete(List.of(id));
            assertThat(reader.read(BLOCK, BLOCK, ByteBuffer.allocateDirect(BLOCK))).isEqualTo(BLOCK);
        }
    }

    @Test
    default void aStretchIsTheRestOfItsBlock() throws Exception {
        byte[] bytes = TestChunks.bytes(2 * BLOCK + 100, 15);
        ChunkId id = TestChunks.id(new Random(15));
        TestChunks.store(volume(), id, bytes);
        try (ChunkReader reader = volume().open(id, TestChunks.digest(bytes))) {
            assertThat(TestChunks.stretch(reader, 0, bytes.length)).isEqualTo(Arrays.copyOf(bytes, BLOCK));
            assertThat(TestChunks.stretch(reader, BLOCK + 10L, bytes.length - BLOCK - 10))
                    .isEqualTo(Arrays.copyOfRange(bytes, BLOCK + 10, 2 * BLOCK));
            assertThat(TestChunks.stretch(reader, 2L * BLOCK + 1, 98))
                    .isEqualTo(Arrays.copyOfRange(bytes, 2 * BLOCK + 1, 2 * BLOCK + 99));
            assertThatThrownBy(() -> reader.zeroCopyRegion(2L * BLOCK, 101))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    default void aBlockWithAFlippedByteIsNoStretch() throws Exception {
        byte[] bytes = TestChunks.bytes(3 * BLOCK, 16);
        ChunkId id = TestChunks.id(new Random(16));
        TestChunks.store(volume(), id, bytes);
        damage(id, 2L * BLOCK - 1);
        try (ChunkReader reader = volume().open(id, TestChunks.digest(bytes))) {
            assertThat(TestChunks.stretch(reader, 0, bytes.length)).hasSize(BLOCK);
            assertThatThrownBy(() -> reader.zeroCopyRegion(BLOCK, 10)).isInstanceOf(ChunkException.CorruptChunk.class)
                    .hasMessageContaining(id.value());
            assertThat(TestChunks.stretch(reader, 2L * BLOCK, 10)).hasSize(10);
        }
    }

    @Test
    default void aStretchStaysGoodAfterItsReaderAndItsChunk() throws Exception {
        byte[] bytes = TestChunks.bytes(BLOCK, 17);
        ChunkId id = TestChunks.id(new Random(17));
        TestChunks.store(volume(), id, bytes);
        VerifiedRegion stretch;
        try (ChunkReader reader = volume().open(id, TestChunks.digest(bytes))) {
            stretch = reader.zeroCopyRegion(0, BLOCK).orElseThrow();
        }
        volume().delete(List.of(id));
        assertThat(Stretches.bytes(stretch)).isEqualTo(bytes);
        stretch.close();
        assertThat(stretch.file().isOpen()).as("the file is open").isFalse();
    }

    @Test
    default void anInterruptedReaderTakesNoStretchAlong() throws Exception {
        byte[] bytes = TestChunks.bytes(2 * BLOCK, 18);
        ChunkId id = TestChunks.id(new Random(18));
        TestChunks.store(volume(), id, bytes);
        try (ChunkReader reader = volume().open(id, TestChunks.digest(bytes));
                VerifiedRegion stretch = reader.zeroCopyRegion(0, BLOCK).orElseThrow()) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> reader.read(BLOCK, BLOCK, ByteBuffer.allocateDirect(BLOCK)))
                    .isInstanceOf(ChunkException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(Stretches.bytes(stretch)).isEqualTo(Arrays.copyOf(bytes, BLOCK));
        }
    }

    @Test
    default void withoutItsNameAChunkIsReadButGivesNoStretch() throws Exception {
        byte[] bytes = TestChunks.bytes(BLOCK, 19);
        ChunkId id = TestChunks.id(new Random(19));
        TestChunks.store(volume(), id, bytes);
        try (ChunkReader reader = volume().open(id, TestChunks.digest(bytes))) {
            volume().delete(List.of(id));
            assertThat(reader.zeroCopyRegion(0, BLOCK)).isEmpty();
            assertThat(reader.read(0, BLOCK, ByteBuffer.allocateDirect(BLOCK))).isEqualTo(BLOCK);
        }
    }
}
