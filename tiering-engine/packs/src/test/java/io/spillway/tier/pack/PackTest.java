package io.spillway.tier.pack;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

import io.spillway.cloud.api.CloudSource.BytesSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PackTest {
    private static final int BLOCK = PackFormat.BLOCK_BYTES;

    @ParameterizedTest
    @CsvSource({"1, 100", "100, 100", "101, 100", "262144, 262144", "262145, 262145", "1000000, 300000"})
    void aVersionIsRebuiltFromItsPackAlone(int length, int metachunk) throws IOException {
        byte[] content = PackSamples.content(length, length);
        byte[] stored = PackSamples.bytes(PackSamples.pack(content, metachunk));

        PackReader reader = PackReader.open(PackSamples.stored(stored));
        var rebuilt = new ByteArrayOutputStream();
        for (PackLayout.Entry entry : reader.entries()) {
            reader.copy(entry, rebuilt);
        }
        PackSamples.verify(reader);

        assertThat(rebuilt.toByteArray()).isEqualTo(content);
        assertThat(reader.cluster()).isEqualTo(PackSamples.CLUSTER);
        assertThat(reader.entries()).extracting(PackLayout.Entry::identity)
                .isEqualTo(PackSamples.identities(content, metachunk));
    }

    @Test
    void lengthAndDigestAreKnownBeforeTheBytesAreSent() throws IOException {
        Pack pack = PackSamples.pack(PackSamples.content(7, 700_000), 300_000);
        byte[] stored = PackSamples.bytes(pack);
        assertThat(pack.length()).isEqualTo(stored.length);
        assertThat(pack.crc32c()).isEqualTo(new BytesSource(stored).crc32c());
    }

    @Test
    void aPackOpensAtAnyOffset() throws IOException {
        Pack pack = PackSamples.pack(PackSamples.content(3, 1000), 400);
        byte[] stored = PackSamples.bytes(pack);
        for (int offset = 0; offset <= stored.length; offset++) {
            try (InputStream in = pack.open(offset)) {
                assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(stored, offset, stored.length));
            }
        }
        assertThatThrownBy(() -> pack.open(stored.length + 1L)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theBytesOfAMetachunkStandWhereTheLayoutSays() throws IOException {
        byte[] content = PackSamples.content(5, 2 * BLOCK + 9);
        Pack pack = PackSamples.pack(content, BLOCK + 1);
        byte[] stored = PackSamples.bytes(pack);
        for (PackLayout.Entry entry : pack.layout().entries()) {
            int from = (int) entry.dataOffset();
            int at = (int) entry.contentOffset();
            int length = (int) entry.identity().length();
            assertThat(Arrays.copyOfRange(stored, from, from + length))
                    .isEqualTo(Arrays.copyOfRange(content, at, at + length));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 70_000, BLOCK, 700_001, 5_000_000})
    void aPackThatNobodyHasReadIsTheSameInPartsOfAnySize(int part) throws IOException {
        byte[] content = PackSamples.content(7, 3 * BLOCK + 9);
        PackLayout layout = PackLayout.of(PackSamples.identities(content, 2 * BLOCK + 1));
        byte[] expected = PackSamples.bytes(PackSamples.pack(content, 2 * BLOCK + 1));
        AtomicInteger opened = new AtomicInteger();
        Pack pack = Pack.verifiedOnRead(layout, offset -> {
            opened.incrementAndGet();
            return PackSamples.at(content).open(offset);
        });
        // Single bytes only from the last table on.
        int first = part == 1 ? expected.length - 200 : 0;
        int parts = 0;
        for (int at = first; at < expected.length; at += part, parts++) {
            try (InputStream in = pack.open(at)) {
                assertThat(in.readNBytes(part))
                        .isEqualTo(Arrays.copyOfRange(expected, at, Math.min(at + part, expected.length)));
            }
        }
        assertThat(opened.get()).as("no part is read for a table that its predecessors have told")
                .isLessThanOrEqualTo(parts);
    }

    @Test
    void aPartAheadOfItsPredecessorsReadsNothingForATableOfExpectedCrcs() throws IOException {
        byte[] content = PackSamples.content(7, 2 * BLOCK + 9);
        PackLayout layout = PackLayout.of(PackSamples.identities(content, content.length));
        byte[] expected = PackSamples.bytes(PackSamples.pack(content, content.length));
        IntBuffer crcs = IntBuffer.allocate(3);
        for (int at = 0; at < content.length; at += BLOCK) {
            var crc = new CRC32C();
            crc.update(content, at, Math.min(BLOCK, content.length - at));
            crcs.put((int) crc.getValue());
        }
        AtomicInteger opened = new AtomicInteger();
        Pack pack = Pack.verifiedOnRead(layout, offset -> {
            opened.incrementAndGet();
            return PackSamples.at(content).open(offset);
        });
        pack.expectBlockCrcs(List.of(crcs));

        int table = (int) layout.entries().getFirst().tableOffset();
        try (InputStream in = pack.open(table)) {
            assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(expected, table, expected.length));
        }
        assertThat(opened).hasValue(0);
        assertThat(PackSamples.bytes(pack)).isEqualTo(expected);

        content[BLOCK + 250] ^= 1;
        assertThatThrownBy(() -> PackSamples.bytes(pack)).isInstanceOf(PackContentException.class);
    }

    @Test
    void thePackOfAnUnreadVersionEndsWhereItsBytesAreWrong() throws IOException {
        byte[] content = PackSamples.content(1, 3 * BLOCK);
        PackLayout layout = PackLayout.of(PackSamples.identities(content, 3 * BLOCK));
        byte[] other = content.clone();
        other[BLOCK + 250] ^= 1;
        try (InputStream in = Pack.verifiedOnRead(layout, PackSamples.at(other)).open(0)) {
            in.skipNBytes(layout.entries().getFirst().dataOffset() + content.length);
            assertThatThrownBy(in::read).isInstanceOf(PackContentException.class)
                    .hasMessageContaining("block checksums");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {499, 501})
    void contentOfAnotherLengthIsRefused(int length) {
        byte[] content = PackSamples.content(1, 500);
        PackLayout layout = PackLayout.of(PackSamples.identities(content, 500));
        assertThatThrownBy(() -> Pack.of(layout, PackSamples.at(Arrays.copyOf(content, length))))
                .isInstanceOf(PackContentException.class);
    }

    @Test
    void contentThatTheDirectoryDoesNotKnowIsRefused() {
        byte[] content = PackSamples.content(1, 500);
        PackLayout layout = PackLayout.of(PackSamples.identities(content, 500));
        byte[] other = content.clone();
        other[250] ^= 1;
        assertThatThrownBy(() -> Pack.of(layout, PackSamples.at(other))).isInstanceOf(PackContentException.class)
                .hasMessageContaining("block checksums");
    }
}
