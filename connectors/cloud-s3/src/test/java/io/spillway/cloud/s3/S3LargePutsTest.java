package io.spillway.cloud.s3;

import java.util.ArrayList;
import java.util.List;

import io.spillway.cloud.api.StretchedCrc32c;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class S3LargePutsTest {
    private static final long PART = S3Settings.DEFAULT.parts().partBytes();

    private static List<Long> parts(long length) {
        List<Long> parts = new ArrayList<>();
        for (long left = length; left > 0; left -= parts.getLast()) {
            parts.add(S3LargePuts.nextPartSize(left, PART));
        }
        return parts;
    }

    /** Each part is a request, and its checksum is known only if it ends where a stretch does. */
    @Test
    void whatEncryptionAddsIsNoPartOfItsOwn() {
        assertThat(PART % StretchedCrc32c.STRETCH).isZero();
        assertThat(parts(4 * PART + (66 << 10))).containsExactly(PART, PART, PART, PART + (66 << 10));
        assertThat(parts(2 * PART + PART / 2)).containsExactly(PART, PART, PART / 2);
        assertThat(parts(3 * PART)).containsExactly(PART, PART, PART);
    }
}
