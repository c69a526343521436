package io.spillway.cluster.chunk;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FolderSyncTest {
    @Test
    void whoAsksDuringASyncSharesTheNextOne() throws Exception {
        CountDownLatch firstBegun = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        AtomicInteger syncs = new AtomicInteger();
        FolderSync folder = new FolderSync(new SyncsOnly(() -> {
            if (syncs.incrementAndGet() == 1) {
                firstBegun.countDown();
                awaitOrFail(release);
            }
        }), Path.of("folder"));
        List<Thread> callers = new ArrayList<>();
        callers.add(ask(folder));
        awaitOrFail(firstBegun);
        List<Thread> later = Stream.generate(() -> ask(folder)).limit(10).toList();
        callers.addAll(later);
        untilWaitingForItsEnd(later);
        release.countDown();
        for (Thread caller : callers) {
            assertThat(caller.join(java.time.Duration.ofMinutes(2))).isTrue();
        }
        assertThat(syncs).as("one for the first, one more for the ten that came while it ran").hasValue(2);
    }

    private static Thread ask(FolderSync folder) {
        return Thread.ofPlatform().start(() -> {
            try {
                folder.await();
            } catch (java.io.IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
    }

    /** One that still waits for the lock has not asked yet, so its state alone does not tell. */
    private static void untilWaitingForItsEnd(List<Thread> threads) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!threads.stream().allMatch(thread -> Stream.of(thread.getStackTrace())
                .anyMatch(frame -> "awaitUninterruptibly".equals(frame.getMethodName())))) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    private static void awaitOrFail(CountDownLatch latch) {
        try {
            assertThat(latch.await(2, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** A disk on which folders are synced and nothing else is done. */
    private record SyncsOnly(Runnable onSync) implements Disk {
        @Override
        public void syncFolder(Path folder) {
            onSync.run();
        }

        @Override
        public FileChannel create(Path file) {
            throw new AssertionError();
        }

        @Override
        public void write(FileChannel file, ByteBuffer bytes) {
            throw new AssertionError();
        }

        @Override
        public void writeDirectly(Path file, long offset, ByteBuffer[] blocks) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void writeAttribute(Path file, String name, byte[] value) {
            throw new AssertionError();
        }

        @Override
        public void sync(FileChannel file) {
            throw new AssertionError();
        }

        @Override
        public void rename(Path from, Path to) {
            throw new AssertionError();
        }

        @Override
        public boolean syncKeepsName(Path folder) {
            throw new AssertionError();
        }

        @Override
        public void delete(Path file) {
            throw new AssertionError();
        }

        @Override
        public long freeBytes(Path path) {
            throw new AssertionError();
        }
    }
}
