package io.spillway.transfer.bucket;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargeWritesTest {
    private final LargeWrites writes = new LargeWrites(1);

    private static Thread startBlocked(Runnable step) {
        Thread thread = Thread.ofPlatform().daemon().start(step);
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        assertThat(thread.isAlive()).as("it waits for a permit").isTrue();
        return thread;
    }

    @Test
    void theNextObjectIsReadDuringAnUploadUntilTheUploadsAreFull() throws InterruptedException {
        LargeWrites.Permit first = writes.acquire();
        first.beginUpload();
        writes.acquire().beginUpload();

        Thread thirdUpload = startBlocked(writes.acquire()::beginUpload);
        Thread fourthRead = startBlocked(() -> writes.acquire().release());
        first.release();

        thirdUpload.join();
        fourthRead.join();
    }
}
