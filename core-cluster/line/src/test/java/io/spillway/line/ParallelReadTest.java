package io.spillway.line;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(120)
class ParallelReadTest {
    private final byte[] bytes = new byte[(21 << 20) + 17];
    private final AtomicLong now = new AtomicLong();
    private final Lane lane = new Lane(16, now::get);
    private final TransferMemory memory = new TransferMemory(32 << 20);

    ParallelReadTest() {
        new Random(1).nextBytes(bytes);
    }

    private InputStream range(long offset, long length) {
        return new ByteArrayInputStream(bytes, (int) offset, (int) length);
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 64})
    void everyByteIsRequestedOnceWhateverTheMemory(int mebibytes) throws IOException {
        TransferMemory given = new TransferMemory((long) mebibytes << 20);
        AtomicLong requested = new AtomicLong();
        try (InputStream in = new ParallelRead(lane, given, (offset, length) -> {
            requested.addAndGet(length);
            return range(offset, length);
        }, 5, bytes.length - 9)) {
            assertThat(Arrays.mismatch(in.readAllBytes(), Arrays.copyOfRange(bytes, 5, bytes.length - 4)))
                    .isEqualTo(-1);
        }
        assertThat(requested).hasValue(bytes.length - 9);
        assertThat(given.used()).isZero();
    }

    @Test
    void aReaderThatIsSlowerThanTheLinePaysForFewRequests() throws IOException, InterruptedException {
        int mebibytes = 256;
        AtomicLong requests = new AtomicLong();
        byte[] buffer = new byte[1 << 20];
        try (InputStream in = new ParallelRead(lane, memory, (_, length) -> {
            requests.incrementAndGet();
            return range(0, length);
        }, 0, (long) mebibytes << 20)) {
            while (in.readNBytes(buffer, 0, buffer.length) > 0) {
                while (lane.state().running() > 0) {
                    Thread.sleep(1);
                }
                assertThat(memory.used()).isLessThanOrEqualTo(4L * ReadAheadWindow.MAX_RANGE);
            }
        }
        assertThat(requests).hasValueLessThan(mebibytes / 2);
    }

    @Test
    void rangesRunTogetherAndBrokenOnesResume() throws IOException {
        CountDownLatch together = new CountDownLatch(4);
        try (InputStream in = new ParallelRead(lane, memory, (offset, length) -> {
            together.countDown();
            await(together);
            return range(offset, Math.min(length, 700_001));
        }, 0, bytes.length)) {
            assertThat(Arrays.mismatch(in.readAllBytes(), bytes)).isEqualTo(-1);
        }
    }

    @Test
    void aSourceThatEndsEarlyIsAnErrorAndLeavesNothingBehind() throws IOException {
        try (InputStream in = new ParallelRead(lane, memory,
                (offset, length) -> range(offset, offset < 2 << 20 ? length : 0), 0, bytes.length)) {
            assertThatThrownBy(in::readAllBytes).isInstanceOf(EOFException.class);
        }
        assertThat(memory.used()).isZero();
        assertThat(lane.state().running()).isZero();
    }

    @Test
    void aStragglerIsRepeated() throws IOException {
        lane.takeNow(100).succeeded();
        try (InputStream in = new ParallelRead(lane, memory, (offset, length) -> {
            if (now.compareAndSet(0, Duration.ofSeconds(3).toNanos())) {
                await(new CountDownLatch(1));
            }
            return range(offset, length);
        }, 0, 100)) {
            assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOf(bytes, 100));
        }
        assertThat(lane.state().repeated()).isOne();
    }
}
