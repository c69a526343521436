package io.spillway.erasure;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class ReedSolomonTest {
    /** The test vector of docs/internals/formats/reed-solomon.md. */
    private static final List<String> VECTOR = List.of("00010203", "10203040", "deadbeef", "ff807f01", "7009e896",
            "3334dc06", "e5b1ae7a", "c81191ee");
    /** Bytes after the length, which no call may change. */
    private static final int SLACK = 64;

    private final Random random = new Random(1);

    @ParameterizedTest
    @EnumSource
    void matchesTheTestVector(Backend backend) {
        // Repeated, so that it covers whole vectors and a tail.
        ByteBuffer[] expected = VECTOR.stream().map(hex -> direct(HexFormat.of().parseHex(hex.repeat(33))))
                .toArray(ByteBuffer[]::new);
        ByteBuffer[] cells = expected.clone();
        IntStream.range(4, 8).forEach(cell -> cells[cell] = noise(132));
        code(4, 4, backend).encode(cells, 132);
        assertThat(cells).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void smallCodesSurviveEveryPatternOfLosses(Backend backend) {
        for (int data = 2; data <= 4; data++) {
            for (int parity = 1; parity <= 3; parity++) {
                ReedSolomon code = code(data, parity, backend);
                ByteBuffer[] cells = stripe(data + parity, 77);
                code.encode(cells, 77);
                for (long present = 0; present < 1 << cells.length; present++) {
                    if (Long.bitCount(present) >= data) {
                        assertDecodes(code, cells, BitSet.valueOf(new long[]{present}), 77);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyCodeAgreesWithPlainJavaAndSurvivesSeededLosses(Backend backend) {
        for (int data = 2; data <= 16; data++) {
            for (int parity = 1; parity <= 4; parity++) {
                int length = data + parity == 3 ? 256 << 10 : 1 + random.nextInt(1 << random.nextInt(15));
                ReedSolomon code = code(data, parity, backend);
                ByteBuffer[] cells = stripe(data + parity, length);
                ByteBuffer[] expected = Stream.of(cells).map(cell -> noise(cell.limit()).put(0, cell, 0, cell.limit()))
                        .toArray(ByteBuffer[]::new);
                code.encode(cells, length);
                code(data, parity, Backend.JAVA).encode(expected, length);
                assertThat(cells).as("%d+%d, %d bytes", data, parity, length).isEqualTo(expected);
                BitSet present = new BitSet();
                random.ints(0, cells.length).distinct().limit(data).forEach(present::set);
                assertDecodes(code, cells, present, length);
            }
        }
    }

    @Test
    void badArgumentsNeverReachNativeCode() {
        ReedSolomon code = ReedSolomon.of(2, 1);
        ByteBuffer[] cells = stripe(3, 1);
        assertThatIllegalArgumentException().isThrownBy(() -> ReedSolomon.of(2, 5));
        assertThatIllegalArgumentException().isThrownBy(() -> code.encode(cells, 1000));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> code.reconstruct(cells, BitSet.valueOf(new long[]{0b011}), 0, 1));
        cells[2] = ByteBuffer.allocate(1);
        assertThatIllegalArgumentException().isThrownBy(() -> code.encode(cells, 1));
    }

    @Test
    void aNamedBackEndIsUsedAndAnUnknownNameIsIgnored() {
        assertThat(Backend.select("vector")).isEqualTo(Backend.VECTOR);
        assertThat(Backend.select("fastest")).isEqualTo(Backend.select("auto"));
    }

    private void assertDecodes(ReedSolomon code, ByteBuffer[] cells, BitSet present, int length) {
        for (int lost = present.nextClearBit(0); lost < cells.length; lost = present.nextClearBit(lost + 1)) {
            ByteBuffer[] left = new ByteBuffer[cells.length];
            present.stream().forEach(cell -> left[cell] = cells[cell]);
            left[lost] = noise(length + SLACK).put(length, cells[lost], length, SLACK);
            code.reconstruct(left, present, lost, length);
            assertThat(left[lost]).as("cell %d from %s, %d bytes", lost, present, length).isEqualTo(cells[lost]);
        }
    }

    private static ReedSolomon code(int data, int parity, Backend backend) {
        assumeTrue(backend != Backend.ISAL || backend.isAvailable(), "libisal2 is not installed");
        return new ReedSolomon(data, parity, backend);
    }

    private ByteBuffer[] stripe(int cells, int length) {
        return Stream.generate(() -> noise(length + SLACK)).limit(cells).toArray(ByteBuffer[]::new);
    }

    private ByteBuffer noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return direct(bytes);
    }

    /** Returns a buffer at an odd address. */
    private static ByteBuffer direct(byte[] bytes) {
        return ByteBuffer.allocateDirect(bytes.length + 1).slice(1, bytes.length).put(0, bytes);
    }
}
