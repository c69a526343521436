package io.spillway.transfer.job;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.TransferException;

/**
 * Works on items concurrently and hands out their results in the order of the listing, so that one name is a
 * checkpoint.
 *
 * <p>Its threads are platform threads. A read from a hung share would block the carrier of a virtual thread, and with
 * it the appliance's clients.
 */
final class OrderedPool implements AutoCloseable {
    /** How far workers may run ahead of a large file; about 2 MB. */
    private static final int WINDOW = 4096;

    private final ThreadPoolExecutor workers;
    private final Optional<PoolSizer> sizer;
    private final Step step;
    private final Deque<Pending> pending = new ArrayDeque<>();
    /** Items after a failure do not start. Earlier ones do, so the checkpoint reaches the failure. */
    private final AtomicLong firstFailure = new AtomicLong(Long.MAX_VALUE);
    private long submitted;
    private int weight;

    /** Processes one item in a phase of a transfer. */
    interface Step {
        void apply(Item item, Tally tally) throws TransferException, ObjectStoreException;
    }

    record Result(String cursor, Tally tally) {}

    private record Pending(String name, String cursor, int weight, Future<Tally> tally) {}

    /** @param sizer empty for a pool that always has all its threads */
    OrderedPool(int threads, Optional<PoolSizer> sizer, Step step) {
        ThreadFactory factory = Thread.ofPlatform().daemon().name("transfer-", 0).factory();
        int size = sizer.map(PoolSizer::minThreads).orElse(threads);
        this.workers = new ThreadPoolExecutor(size, size, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                body -> factory.newThread(sizer.isPresent() ? () -> sizer.get().watch(body) : body));
        this.sizer = sizer;
        this.step = step;
    }

    /** Runs between results, on the thread that lists the items. */
    interface Tick {
        void run() throws ObjectStoreException;
    }

    /** Processes all items, hands out their results in order, and ticks at least once in each interval. */
    void processAll(Transfer.Items items, Duration interval, Consumer<Result> results, Tick tick)
            throws TransferException, ObjectStoreException, InterruptedException {
        boolean more = true;
        while (more || !isEmpty()) {
            if (more && hasCapacity()) {
                Optional<Item> next = items.next();
                next.ifPresent(this::submit);
                more = next.isPresent();
            }
            Optional<Result> done = poll(more && hasCapacity() ? Duration.ZERO : interval);
            while (done.isPresent()) {
                results.accept(done.get());
                done = poll(Duration.ZERO);
            }
            tick.run();
        }
    }

    boolean hasCapacity() {
        return weight < WINDOW && firstFailure.get() == Long.MAX_VALUE;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void submit(Item item) {
        long number = submitted++;
        weight += item.weight();
        pending.add(new Pending(item.name(), item.cursor(), item.weight(), workers.submit(() -> {
            if (number > firstFailure.get()) {
                throw new CancellationException("an earlier item has failed");
            }
            try {
                Tally tally = new Tally();
                step.apply(item, tally);
                return tally;
            } catch (TransferException | ObjectStoreException | RuntimeException e) {
                firstFailure.accumulateAndGet(number, Math::min);
                throw e;
            }
        })));
    }

    /** The result of the oldest item, or its exception; empty if it is not done within the timeout. */
    Optional<Result> poll(Duration timeout) throws TransferException, ObjectStoreException, InterruptedException {
        sizer.ifPresent(present -> present.adjust(workers));
        Pending oldest = pending.peek();
        if (oldest == null || timeout.isZero() && !oldest.tally().isDone()) {
            return Optional.empty();
        }
        try {
            Tally tally = oldest.tally().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            weight -= pending.remove().weight();
            return Optional.of(new Result(oldest.cursor(), tally));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw rethrow(e, "the transfer of " + oldest.name());
        }
    }

    /** Throws the checked exception of a worker, or returns an unchecked one for the caller to throw. */
    static RuntimeException rethrow(ExecutionException e, String subject)
            throws TransferException, ObjectStoreException {
        return switch (e.getCause()) {
            case TransferException failure -> throw failure;
            case ObjectStoreException failure -> throw failure;
            case CancellationException stopped -> stopped;
            case null, default -> new IllegalStateException(subject + " failed", e);
        };
    }

    /** Starts no further item, and waits for those that are running. */
    @Override
    public void close() {
        firstFailure.set(-1);
        workers.close();
    }
}
