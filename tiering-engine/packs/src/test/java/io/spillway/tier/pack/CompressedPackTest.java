package io.spillway.tier.pack;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Packs whose metachunks are compressed, or not, as it pays. */
class CompressedPackTest {
    private static final int BLOCK = Pack.BLOCK_BYTES;

    private static byte[] compress(byte[] metachunk) {
        try (BlockCompressor compressor = new BlockCompressor()) {
            return WholeMetachunks.compress(compressor, metachunk);
        }
    }

    /** The way that many small objects go: each is compressed in memory. */
    private static Pack pack(byte[] content, int metachunk) throws IOException {
        List<PackIdentity> identities = new ArrayList<>();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (PackIdentity identity : PackSamples.identities(content, metachunk)) {
            int from = identity.metachunk() * metachunk;
            byte[] stored = compress(Arrays.copyOfRange(content, from, from + (int) identity.length()));
            identities.add(identity.withStoredLength(stored.length));
            bytes.write(stored);
        }
        return Pack.of(PackLayout.of(identities), PackSamples.at(bytes.toByteArray()));
    }

    /** Half of each block is text, so that some blocks are worth it and others are not. */
    private static byte[] mixed(int length) {
        byte[] bytes = PackSamples.content(5, length);
        for (int from = 0; from < length; from += 5 * BLOCK / 2) {
            Arrays.fill(bytes, from, Math.min(length, from + BLOCK), (byte) 'a');
        }
        return bytes;
    }

    @ParameterizedTest
    @CsvSource({"1, 100", "100, 100", "5000, 100", "262144, 262144", "262145, 262145", "2000000, 2000000",
            "2000000, 700000"})
    void aCompressedVersionIsRebuiltFromItsPackAlone(int length, int metachunk) throws IOException {
        byte[] content = mixed(length);
        byte[] stored = PackSamples.bytes(pack(content, metachunk));

        PackReader reader = PackReader.open(PackSamples.stored(stored));
        ByteArrayOutputStream rebuilt = new ByteArrayOutputStream();
        for (PackLayout.Entry entry : reader.entries()) {
            reader.copy(entry, rebuilt);
        }

        assertThat(rebuilt.toByteArray()).isEqualTo(content);
        assertThat(reader.entries()).extracting(entry -> entry.identity().withStoredLength(entry.identity().length()))
                .isEqualTo(PackSamples.identities(content, metachunk));
        if (length >= BLOCK) {
            assertThat(stored.length).isLessThan(length - BLOCK / 2);
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "20", "5000", "262144", "700000"})
    void whatDoesNotBecomeSmallerStaysAsItIs(int length) {
        byte[] random = PackSamples.content(1, length);
        assertThat(compress(random)).isSameAs(random);
    }

    /** No bit of a frame may change the bytes unseen; a few say nothing at all. */
    @Test
    void aFlippedBitNeverGivesOtherBytes() throws IOException {
        byte[] content = mixed(2 * BLOCK + 300);
        byte[] stored = PackSamples.bytes(pack(content, content.length));
        Random random = new Random(3);
        for (int round = 0; round < 300; round++) {
            byte[] damaged = stored.clone();
            // The lengths of the blocks, the first frame, or anywhere.
            damaged[round < 100 ? 160 + round : random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            ByteArrayOutputStream read = new ByteArrayOutputStream();
            try {
                PackReader reader = PackReader.open(PackSamples.stored(damaged));
                reader.copy(reader.entries().getFirst(), read);
            } catch (MalformedPackException _) {
                continue;
            }
            assertThat(read.toByteArray()).as("round " + round).isEqualTo(content);
        }
    }

    /** It would make a gigabyte of some kilobytes. */
    @Test
    void aFrameThatIsLargerThanItsBlockIsRefused() {
        byte[] bomb;
        try (BlockCompressor compressor = new BlockCompressor()) {
            byte[] zeros = new byte[64 << 20];
            ByteBuffer frame = compressor.compress(zeros, 0, zeros.length);
            bomb = Arrays.copyOf(frame.array(), frame.remaining());
        }
        assertThat(bomb.length).isLessThan(100_000);
        assertThatThrownBy(
                () -> BlockStream.decompressing(new ByteArrayInputStream(bomb), 200_000, bomb.length).readAllBytes())
                .isInstanceOf(MalformedPackException.class).hasMessageContaining("a compressed block is damaged");
    }

    @Test
    void lengthsThatCannotBeAreRefusedBeforeAnythingIsRead() {
        int length = 2 * BLOCK;
        for (int[] blocks : List.of(new int[]{0, 100}, new int[]{BLOCK + 1, 100}, new int[]{100, -1},
                new int[]{100, 100}, new int[]{100, 1000})) {
            byte[] lengths = ByteBuffer.allocate(8).putInt(blocks[0]).putInt(blocks[1]).array();
            assertThatThrownBy(() -> BlockTable.of(length, 508, lengths)).as(Arrays.toString(blocks))
                    .isInstanceOf(MalformedPackException.class);
        }
    }

    /** An equal length says that the bytes stand as they are. */
    @Test
    void aCompressedMetachunkNeverTakesAsManyBytesAsItHas() throws IOException {
        int length = 2 * BLOCK + 100;
        int saved = BlockTable.tableBytes(length);
        ByteBuffer stored = ByteBuffer.allocate(length + 1).putInt(BLOCK).putInt(BLOCK).putInt(100 - saved);
        assertThat(BlockTable.paddedLength(length, length)).isEqualTo(length + 1);
        BlockTable table = BlockTable.of(length, length + 1, Arrays.copyOf(stored.array(), saved));
        assertThat(table.storedLength(2)).isEqualTo(100 - saved);
        assertThat(table.start(3)).isEqualTo(length);
        assertThat(BlockTable.paddedLength(100, 100)).as("one block as it is").isEqualTo(100);
    }
}
