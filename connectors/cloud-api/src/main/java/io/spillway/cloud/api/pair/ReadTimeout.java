package io.spillway.cloud.api.pair;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;

/**
 * Gives up reads that one target of a pair does not answer in time. A call to a dead network disk cannot be interrupted, so
 * each call has a thread of its own, which is left behind.
 */
final class ReadTimeout {
    /** Fetched by one call at most. */
    private static final int BUFFER_BYTES = 256 << 10;
    /** As many as there are reads at a time. A target with a thread left behind is asked last. */
    private static final Executor THREADS = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("pair-read-", 0).factory());

    private final Duration limit;
    private final AtomicInteger leftBehind = new AtomicInteger();

    ReadTimeout(Duration limit) {
        this.limit = limit;
    }

    /** A call to the target. */
    interface Call<T> {
        T make() throws CloudException;
    }

    /** Whether a call that was given up has still not ended. */
    boolean hangs() {
        return leftBehind.get() > 0;
    }

    /**
     * Opens a body whose reads have the same limit.
     *
     * @param late run when this call, or a read, is given up; that then throws {@link CloudException.Unavailable}
     */
    CloudContent open(Call<CloudContent> open, Runnable late) throws CloudException {
        CompletableFuture<CloudContent> opening = begin(open);
        try {
            return new Body(await(opening, late), late);
        } catch (CloudException e) {
            var _ = opening.thenAccept(CloudContent::close);
            throw e;
        }
    }

    private static <T> CompletableFuture<T> begin(Call<T> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        THREADS.execute(() -> {
            try {
                answer.complete(call.make());
            } catch (CloudException | RuntimeException | Error e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private <T> T await(CompletableFuture<T> answer, Runnable late) throws CloudException {
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CloudException failure) {
                throw failure;
            }
            throw new IllegalStateException("a read from a target failed by a defect", e.getCause());
        } catch (TimeoutException e) {
            leftBehind.incrementAndGet();
            var _ = answer.whenComplete((_, _) -> leftBehind.decrementAndGet());
            late.run();
            throw new CloudException.Unavailable("a target of the pair did not answer in time", Duration.ZERO, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloudException.Unavailable("the read was interrupted", Duration.ZERO, e);
        }
    }

    /** Reads into a buffer of its own: a read that was given up may still write there. */
    private final class Body implements CloudContent {
        private final CloudContent content;
        private final Runnable late;
        private final ByteBuffer fetched;
        private CompletableFuture<Integer> reading = CompletableFuture.completedFuture(0);

        Body(CloudContent content, Runnable late) {
            this.content = content;
            this.late = late;
            this.fetched = ByteBuffer.allocate(Math.clamp(content.length(), 1, BUFFER_BYTES)).limit(0);
        }

        @Override
        public long length() {
            return content.length();
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            if (!fetched.hasRemaining()) {
                ByteBuffer into = fetched.duplicate().clear();
                reading = begin(() -> content.read(into));
                if (await(reading, late) < 0) {
                    return -1;
                }
                fetched.clear().limit(into.position());
            }
            int count = Math.min(fetched.remaining(), target.remaining());
            target.put(fetched.array(), fetched.position(), count);
            fetched.position(fetched.position() + count);
            return count;
        }

        @Override
        public void close() {
            var _ = reading.whenComplete((_, _) -> content.close());
        }
    }
}
