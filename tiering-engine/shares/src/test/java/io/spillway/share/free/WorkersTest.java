package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkersTest {
    private final List<Integer> items = IntStream.range(0, 10 * Workers.THREADS).boxed().toList();
    private final Phaser allThreads = new Phaser(Workers.THREADS);
    private final Queue<Integer> done = new ConcurrentLinkedQueue<>();

    @Test
    void theFilesOfAServerAreHandledOnceEachByABoundedNumberOfThreads(@TempDir Path root) throws IOException {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Workers.forEachFile(Shares.on("nfs4", root.toRealPath()), items, item -> {
            threads.add(Thread.currentThread());
            allThreads.arriveAndAwaitAdvance();
            done.add(item);
        });
        assertThat(done).containsExactlyInAnyOrderElementsOf(items);
        assertThat(threads).hasSize(Workers.THREADS);
    }

    @Test
    void aFailureIsThrownOnlyAfterTheItemsInProgressHaveEnded() {
        var failure = new IOException("the share is gone");
        assertThatThrownBy(() -> Workers.forEach(items, IOException.class, item -> {
            allThreads.arriveAndAwaitAdvance();
            done.add(item);
            throw failure;
        })).isSameAs(failure);
        assertThat(done).containsExactlyInAnyOrderElementsOf(items.subList(0, Workers.THREADS));
    }
}
