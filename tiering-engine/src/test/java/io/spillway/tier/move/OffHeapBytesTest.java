package io.spillway.tier.move;

import java.io.InputStream;
import java.util.Arrays;
import java.util.Random;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OffHeapBytesTest {
    private final byte[] all = new byte[(5 << 20) / 2];

    @Test
    void bytesComeBackFromAnyOffsetAsTheyWerePutIn() throws Exception {
        new Random(1).nextBytes(all);
        try (OffHeapBytes bytes = new OffHeapBytes()) {
            bytes.add(all, 100);
            bytes.add(Arrays.copyOfRange(all, 100, all.length), all.length - 100);
            for (int offset : new int[]{0, 99, 1 << 20, (2 << 20) - 1, all.length - 1, all.length}) {
                try (InputStream in = bytes.open(offset)) {
                    assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(all, offset, all.length));
                    assertThat(in.read()).isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void nothingIsReadOnceTheyAreGone() throws Exception {
        OffHeapBytes bytes = new OffHeapBytes();
        bytes.add(all, all.length);
        try (InputStream in = bytes.open(0)) {
            bytes.close();
            assertThatThrownBy(in::read).isInstanceOf(IllegalStateException.class);
        }
    }
}
