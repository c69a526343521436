package io.spillway.line.meter;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

/**
 * A piece of a transfer, such as a pack or a file. It is current on the thread that began it and on the threads which
 * that one starts, so the code that moves bytes reports through the static methods. They do nothing on other threads,
 * such as those of clients.
 */
public final class Work implements AutoCloseable {
    /** A shorter upload is a marker or a key, or is over too soon for its progress to matter. */
    private static final long MIN_PAYLOAD = 1 << 20;
    private static final Scope NO_OP_SCOPE = () -> {};
    /** A scoped value would not reach the threads of executors. */
    private static final ThreadLocal<@Nullable Context> CURRENT = new InheritableThreadLocal<@Nullable Context>() {
        @Override
        protected @Nullable Context childValue(@Nullable Context parent) {
            return parent == null ? null : parent.waiting(null);
        }
    };

    private final TransferMeter meter;
    private final Point point;
    private final long size;
    private final int copies;
    private final AtomicIntegerArray threads = new AtomicIntegerArray(Wait.values().length);
    private final AtomicLong moved = new AtomicLong();
    private final AtomicLong announced = new AtomicLong();
    private final AtomicLong arrived = new AtomicLong();
    private final Scope scope;
    private volatile long payload;

    /** Where bytes pass. A work counts them at one point, so that no byte counts twice. */
    public enum Point {
        UPLOAD, DOWNLOAD, COPY
    }

    /** Closed by the thread that opened it, innermost first. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private record Context(Work work, @Nullable Wait reason, boolean ahead) {
        Context waiting(@Nullable Wait next) {
            return new Context(work, next, ahead);
        }
    }

    Work(TransferMeter meter, Point point, long size, int copies) {
        this.meter = meter;
        this.point = point;
        this.size = size;
        this.copies = copies;
        this.payload = size;
        this.scope = enter(new Context(this, null, false));
    }

    /** Attributes this thread's time until the scope is closed. */
    public static Scope waitFor(Wait reason) {
        Context now = CURRENT.get();
        return now == null || now.ahead() && reason != Wait.RATE_LIMIT ? NO_OP_SCOPE : enter(now.waiting(reason));
    }

    /**
     * Marks this thread as one that fetches ahead. The line limits the transfer only while the consumer waits for it.
     */
    public static Scope enterPrefetch() {
        Context now = CURRENT.get();
        return now == null ? NO_OP_SCOPE : enter(new Context(now.work(), null, true));
    }

    /** Carries the current work to a thread of a shared pool. */
    public static <T> Callable<T> propagate(Callable<T> call) {
        Context now = CURRENT.get();
        return () -> {
            try (Scope _ = enter(now == null ? null : now.waiting(null))) {
                return call.call();
            }
        };
    }

    private static Scope enter(@Nullable Context next) {
        Context before = CURRENT.get();
        switchContext(before, next);
        return () -> switchContext(next, before);
    }

    private static void switchContext(@Nullable Context from, @Nullable Context to) {
        count(to, 1);
        count(from, -1);
        CURRENT.set(to);
    }

    @SuppressWarnings("EnumOrdinal") // an index in memory
    private static void count(@Nullable Context context, int change) {
        Wait reason = context == null ? null : context.reason();
        if (context != null && reason != null) {
            context.work().threads.addAndGet(reason.ordinal(), change);
        }
    }

    public static void recordBytes(Point point, long bytes) {
        Context now = CURRENT.get();
        if (now != null && bytes > 0 && now.work().point == point) {
            now.work().moved.addAndGet(bytes);
        }
    }

    /** Announces an upload. Its length differs from the work's size if the objects were compressed. */
    public static void announceUpload(long length) {
        Context now = CURRENT.get();
        if (now != null && now.work().point == Point.UPLOAD) {
            now.work().announced.addAndGet(length);
            if (length >= MIN_PAYLOAD) {
                now.work().payload = length;
            }
        }
    }

    /** Calls {@link TransferMeter#setRemainingBytes} on the current transfer. */
    public static void setRemainingBytes(long bytesLeft) {
        Context now = CURRENT.get();
        if (now != null) {
            now.work().meter.setRemainingBytes(bytesLeft);
        }
    }

    /** The bytes that have moved. Repeated requests never take it beyond a known size. */
    public long progress() {
        return size == 0 ? moved.get() : (long) (size * Math.min(1, (double) moved.get() / payload / copies));
    }

    /** Returns the bytes that running uploads have yet to send, or 0 if the work's total size is known. */
    long unsent() {
        return size == 0 ? Math.max(0, announced.get() - moved.get()) : 0;
    }

    @SuppressWarnings("EnumOrdinal") // an index in memory
    int threads(Wait reason) {
        return threads.get(reason.ordinal());
    }

    long underWay() {
        return Math.max(0, progress() - arrived.get());
    }

    /** Counts what has reached its destination. Any other progress is taken back when the work is closed. */
    public static void recordCompleted(long objects, long bytes) {
        Context now = CURRENT.get();
        if (now != null) {
            synchronized (now.work().meter) {
                now.work().arrived.addAndGet(bytes);
                now.work().meter.recordCompleted(now.work(), objects, bytes);
            }
        }
    }

    /**
     * Detaches this work from the thread, and ends it when its object is acknowledged or fails. Use it instead of
     * {@link #close}.
     */
    public void closeWhen(CompletionStage<Boolean> acknowledged) {
        count(new Context(this, Wait.QUEUE, false), 1);
        scope.close();
        var _ = acknowledged.thenAccept(isThere -> {
            synchronized (meter) {
                meter.recordCompleted(this, isThere ? 1 : 0, isThere ? size : 0);
                meter.end(this);
            }
        });
    }

    @Override
    public void close() {
        meter.end(this);
        scope.close();
    }
}
