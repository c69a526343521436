package io.spillway.functions.request;

import java.io.IOException;
import java.util.Arrays;
import java.util.Random;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
class BodyBufferTest {
    private static final AccountName ACCOUNT = new AccountName("one");
    private static final int LARGEST = 64 << 10;
    private final BufferBudget budget = new BufferBudget(4L * LARGEST);

    @Test
    void everyRangeReturnsWhatWasWritten() throws Exception {
        Random random = new Random(42);
        for (int round = 0; round < 200; round++) {
            byte[] bytes = new byte[random.nextInt(LARGEST + 1)];
            random.nextBytes(bytes);
            int from = random.nextInt(bytes.length + 1);
            int to = random.nextInt(from, bytes.length + 1);
            try (BodyBuffer body = new BodyBuffer(budget, ACCOUNT)) {
                body.write(bytes, 0, to);
                body.write(bytes, to, bytes.length - to);
                assertThat(body.stream(new ByteRange(from, to - from)).readAllBytes())
                        .isEqualTo(Arrays.copyOfRange(bytes, from, to));
                assertThat(body.checksum(ChecksumAlgorithm.MD5))
                        .isEqualTo(ChecksumDigest.of(ChecksumAlgorithm.MD5, bytes));
            }
        }
    }

    @Test
    void anAccountAtItsLimitIsDeferredAndOthersAreServed() throws Exception {
        assertThat(budget.tryAcquire(ACCOUNT, 2L * LARGEST)).isTrue();
        try (BodyBuffer late = new BodyBuffer(budget, ACCOUNT);
                BodyBuffer other = new BodyBuffer(budget, new AccountName("two"))) {
            assertThatThrownBy(() -> late.write(1)).isInstanceOf(IOException.class);
            assertThatThrownBy(late::requireComplete).isInstanceOf(ObjectStoreException.Unavailable.class);
            other.write(new byte[LARGEST]);
            other.requireComplete();
            assertThatThrownBy(() -> other.write(1)).hasMessageContaining("at most 64");
        }
    }
}
