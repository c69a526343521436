package io.spillway.replication.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

import io.spillway.replication.transport.PairKey.SealException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SealedBlocksTest {
    private static final int BLOCK = 4096 + 16;
    private static final byte[] KEY = new byte[32];
    private static final byte[] NOTHING = new byte[0];

    private static byte[] message(int length) {
        byte[] message = new byte[length];
        new Random(length).nextBytes(message);
        return message;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4095, 4096, 4097, 8192, 1 << 20})
    void aMessageOfAnyLengthComesBack(int length) throws SealException {
        byte[] sealed = SealedBlocks.seal(KEY, new byte[]{1, 2, 3}, ByteBuffer.wrap(message(length)));
        assertThat(sealed).startsWith(1, 2, 3);
        assertThat(SealedBlocks.open(KEY, sealed, 3)).isEqualTo(ByteBuffer.wrap(message(length)));
    }

    @Test
    void partsAreOneMessageAndStayAsTheyAre() throws SealException {
        byte[] message = message(20_000);
        ByteBuffer[] parts = {ByteBuffer.wrap(message, 0, 7), ByteBuffer.wrap(message, 7, 0),
                ByteBuffer.wrap(message, 7, 4089), ByteBuffer.wrap(message).slice(4096, 9_999),
                ByteBuffer.wrap(message, 14_095, 5_905)};
        for (int i = 0; i < 2; i++) {
            byte[] sealed = SealedBlocks.seal(KEY, NOTHING, parts);
            assertThat(SealedBlocks.open(KEY, sealed, 0)).isEqualTo(ByteBuffer.wrap(message));
        }
    }

    @Test
    void noByteCanBeChangedAndNoneCutOff() {
        byte[] sealed = SealedBlocks.seal(KEY, NOTHING, ByteBuffer.wrap(message(10_000)));
        for (int at = 0; at < sealed.length; at += 97) {
            byte[] changed = sealed.clone();
            changed[at] ^= 1;
            assertDoesNotOpen(changed);
            assertDoesNotOpen(Arrays.copyOf(sealed, at));
        }
        for (int blocks = 0; blocks < 3; blocks++) {
            for (int more = -17; more < 18; more++) {
                int length = blocks * BLOCK + more;
                if (length >= 0) {
                    assertDoesNotOpen(Arrays.copyOf(sealed, length));
                }
            }
        }
        assertDoesNotOpen(Arrays.copyOf(sealed, sealed.length + 1));
    }

    @Test
    void blocksKeepTheirPlaces() {
        byte[] sealed = SealedBlocks.seal(KEY, NOTHING, ByteBuffer.wrap(message(3 * 4096)));
        byte[] swapped = sealed.clone();
        System.arraycopy(sealed, 0, swapped, BLOCK, BLOCK);
        System.arraycopy(sealed, BLOCK, swapped, 0, BLOCK);
        assertDoesNotOpen(swapped);
        assertDoesNotOpen(Arrays.copyOfRange(sealed, BLOCK, sealed.length));
    }

    private static void assertDoesNotOpen(byte[] sealed) {
        assertThatThrownBy(() -> SealedBlocks.open(KEY, sealed, 0)).isInstanceOf(SealException.class);
    }
}
