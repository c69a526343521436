package io.spillway.tier.read;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks.RemoteBytes;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.pack.BlockCompressor;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.WholeMetachunks;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Ranges of compressed metachunks, and what a target is asked for them. */
class CompressedBytesTest {
    private static final TargetIdentity IDENTITY = new TargetIdentity("directory", "", "folder-1", "tier/");
    private static final int BLOCK = Pack.BLOCK_BYTES;
    private static final int OFFSET = 100;

    /** A block of text, one that is left as it is, another of text, and a bit more. */
    private final byte[] large = bytes(3 * BLOCK + 1000);
    private final byte[] small = Arrays.copyOf(large, 20_000);
    private byte[] stored = new byte[0];
    private FaultyReader reader = new FaultyReader(stored);
    private CloudRemoteChunks chunks = new CloudRemoteChunks(_ -> Optional.empty());

    private RemoteCopy at(byte[] metachunk) {
        try (BlockCompressor compressor = new BlockCompressor()) {
            byte[] compressed = WholeMetachunks.compress(compressor, metachunk);
            assertThat(compressed.length).isLessThan(metachunk.length * 3 / 4);
            stored = new byte[OFFSET + compressed.length + 50];
            System.arraycopy(compressed, 0, stored, OFFSET, compressed.length);
            reader = new FaultyReader(stored);
            chunks = new CloudRemoteChunks(_ -> Optional.of(new ReadableTarget(IDENTITY, reader, EncryptionKeys.NONE)));
            return new RemoteCopy("cold", IDENTITY.fingerprint(), "folder-1", "tier/c/1.pack", Optional.of("v7"),
                    Optional.of("tag"), OFFSET, metachunk.length, compressed.length);
        }
    }

    @Test
    void anyRangeHasTheBytesThatWereThere() throws Exception {
        RemoteCopy copy = at(large);
        int[] edges = {0, 1, BLOCK - 1, BLOCK, BLOCK + 1, 2 * BLOCK, 3 * BLOCK - 1, 3 * BLOCK, large.length - 1,
                large.length};
        for (int from : edges) {
            for (int to : edges) {
                if (from <= to) {
                    for (int buffer : new int[]{1000, BLOCK, large.length}) {
                        assertThat(read(copy, from, to, ByteBuffer.allocate(buffer))).as(from + " to " + to)
                                .isEqualTo(Arrays.copyOfRange(large, from, to));
                    }
                    assertThat(read(copy, from, to, ByteBuffer.allocateDirect(BLOCK)))
                            .isEqualTo(Arrays.copyOfRange(large, from, to));
                }
            }
        }
    }

    @Test
    void aSmallObjectAndAWholeMetachunkAreOneRequest() throws Exception {
        RemoteCopy copy = at(small);
        assertThat(read(copy, 0, small.length, ByteBuffer.allocate(BLOCK))).isEqualTo(small);
        assertThat(reader.asked()).hasSize(1);
        assertThat(read(copy, 5, 6, ByteBuffer.allocate(BLOCK))).containsExactly(small[5]);
        assertThat(reader.asked()).hasSize(2);

        copy = at(large);
        assertThat(read(copy, 0, large.length, ByteBuffer.allocate(BLOCK))).isEqualTo(large);
        assertThat(reader.asked()).hasSize(1);
    }

    @Test
    void thePlacesOfBlocksAreAskedForOnce() throws Exception {
        RemoteCopy copy = at(large);
        read(copy, BLOCK, 2 * BLOCK, ByteBuffer.allocate(BLOCK));
        assertThat(reader.asked()).hasSize(2);
        read(copy, 2 * BLOCK, 3 * BLOCK, ByteBuffer.allocate(BLOCK));
        read(copy, 0, BLOCK, ByteBuffer.allocate(BLOCK));
        assertThat(reader.asked()).hasSize(4);
    }

    @Test
    void aBrokenConnectionGoesOnWhereItWas() throws Exception {
        RemoteCopy copy = at(large);
        reader.breakNextRead(new CloudException.Unavailable("reset", Duration.ofSeconds(1)));
        assertThat(read(copy, 0, large.length, ByteBuffer.allocate(BLOCK))).isEqualTo(large);
        assertThat(reader.asked()).hasSize(2);
    }

    @Test
    void aDamagedFrameIsDamageOfTheObject() {
        RemoteCopy copy = at(small);
        byte[] damaged = stored.clone();
        Arrays.fill(damaged, OFFSET, OFFSET + 10, (byte) 0xff);
        reader = new FaultyReader(damaged);
        assertThatThrownBy(() -> read(copy, 0, small.length, ByteBuffer.allocate(BLOCK)))
                .isInstanceOf(ObjectStoreException.Damaged.class).hasMessageContaining("tier/c/1.pack is damaged");
        RemoteCopy several = at(large);
        damaged = stored.clone();
        damaged[OFFSET] = 1;
        reader = new FaultyReader(damaged);
        assertThatThrownBy(() -> read(several, 5, 6, ByteBuffer.allocate(BLOCK)))
                .isInstanceOf(ObjectStoreException.Damaged.class).hasMessageContaining("cannot take");
    }

    @Test
    void wrongPlacesOfBlocksAreForgotten() throws Exception {
        RemoteCopy copy = at(large);
        ByteBuffer lengths = ByteBuffer.wrap(stored.clone());
        lengths.putInt(OFFSET, lengths.getInt(OFFSET) - 7).putInt(OFFSET + 8, lengths.getInt(OFFSET + 8) + 7);
        reader = new FaultyReader(lengths.array());
        assertThatThrownBy(() -> read(copy, 0, 5, ByteBuffer.allocate(BLOCK)))
                .isInstanceOf(ObjectStoreException.Damaged.class);

        reader = new FaultyReader(stored);

        assertThat(read(copy, 0, 5, ByteBuffer.allocate(BLOCK))).isEqualTo(Arrays.copyOf(large, 5));
    }

    private byte[] read(RemoteCopy copy, int from, int to, ByteBuffer buffer) throws ObjectStoreException {
        ByteBuffer all = ByteBuffer.allocate(to - from);
        try (RemoteBytes bytes = chunks.open(copy, new ByteRange(from, to - from))) {
            while (bytes.read(buffer.clear()) >= 0) {
                all.put(buffer.flip());
            }
        }
        assertThat(all.hasRemaining()).isFalse();
        return all.array();
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        Random random = new Random(4);
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (i / BLOCK == 1 ? random.nextInt(256) : "0123456789abcdef".charAt(random.nextInt(4)));
        }
        return bytes;
    }
}
