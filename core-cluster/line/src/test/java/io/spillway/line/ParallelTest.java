package io.spillway.line;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Future.State;
import java.util.concurrent.Phaser;
import java.util.concurrent.ThreadFactory;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelTest {
    private static final int THREADS = 4;
    private static final ThreadFactory FACTORY = Thread.ofPlatform().daemon().factory();
    private static final Executor POOL = Executors.newCachedThreadPool(FACTORY);

    private final List<Integer> items = IntStream.range(0, 10 * THREADS).boxed().toList();
    private final Phaser allThreads = new Phaser(THREADS);
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Queue<Integer> done = new ConcurrentLinkedQueue<>();

    @Test
    void runAllReturnsTheResultsInOrderFromABoundedNumberOfThreads() {
        List<Future<Integer>> outcomes = Parallel.runAll(items, THREADS, FACTORY, item -> {
            threads.add(Thread.currentThread());
            allThreads.arriveAndAwaitAdvance();
            return item;
        });

        assertThat(outcomes.stream().map(Future::resultNow).toList()).isEqualTo(items);
        assertThat(threads).hasSize(THREADS);
    }

    @Test
    void runAllContinuesAfterAFailure() {
        var failure = new IOException("the target is gone");

        List<Future<Integer>> outcomes = Parallel.runAll(List.of(0, 1), 1, FACTORY, item -> {
            if (item == 0) {
                throw failure;
            }
            return item;
        });

        assertThat(outcomes.getFirst().exceptionNow()).isSameAs(failure);
        assertThat(outcomes.getLast().resultNow()).isEqualTo(1);
    }

    @Test
    void runAllPassesAnInterruptToTheRunningItemAndCancelsTheRest() {
        Thread caller = Thread.currentThread();

        List<Future<Integer>> outcomes = Parallel.runAll(List.of(0, 1), 1, FACTORY, item -> {
            caller.interrupt();
            new CountDownLatch(1).await();
            return item;
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(outcomes.getFirst().exceptionNow()).isInstanceOf(InterruptedException.class);
        assertThat(outcomes.getLast().state()).isEqualTo(State.CANCELLED);
    }

    @Test
    void runUntilFailureRunsEachItemOnceDespiteAnInterrupt() {
        Thread.currentThread().interrupt();

        Parallel.runUntilFailure(items, THREADS, POOL, RuntimeException.class, item -> {
            threads.add(Thread.currentThread());
            allThreads.arriveAndAwaitAdvance();
            done.add(item);
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(done).containsExactlyInAnyOrderElementsOf(items);
        assertThat(threads).hasSize(THREADS);
    }

    @Test
    void runUntilFailureThrowsOnlyAfterTheRunningItemsHaveEnded() {
        var failure = new IOException("the share is gone");

        assertThatThrownBy(() -> Parallel.runUntilFailure(items, THREADS, POOL, IOException.class, item -> {
            allThreads.arriveAndAwaitAdvance();
            done.add(item);
            throw failure;
        })).isSameAs(failure);
        assertThat(done).containsExactlyInAnyOrderElementsOf(items.subList(0, THREADS));
    }

    @Test
    void runUntilFailureThrowsAnUncheckedFailureUnwrapped() {
        var defect = new IllegalStateException("a defect");

        assertThatThrownBy(() -> Parallel.runUntilFailure(items, THREADS, POOL, IOException.class, _ -> {
            throw defect;
        })).isSameAs(defect);
    }
}
