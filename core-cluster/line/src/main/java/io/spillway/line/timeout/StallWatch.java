package io.spillway.line.timeout;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.line.Lane;

/**
 * Aborts a request whose body the peer stops reading, because a socket timeout bounds only reads. A single write that
 * lasts as long as the limit is a stall; a slow connection is unaffected, since each write is small.
 */
public final class StallWatch implements AutoCloseable {
    private static final long NOT_WRITING = -1;
    private static final int POLLS_PER_TIMEOUT = 60;

    private final Runnable abort;
    private final Duration limit;
    private final long begun = System.nanoTime();
    private final AtomicLong writingSince = new AtomicLong(NOT_WRITING);
    private final Optional<Lane.Slot> slot;
    private final Thread watching;

    /** @param slot of a request that may be repeated if it straggles */
    public StallWatch(Runnable abort, Duration limit, Optional<Lane.Slot> slot) {
        this.abort = abort;
        this.limit = limit;
        this.slot = slot;
        this.watching = Thread.ofVirtual().name("upload-watch").start(this::watch);
    }

    /** The body, watched while it is written. */
    public OutputStream wrap(OutputStream body) {
        return new Watched(body);
    }

    private void watch() {
        try {
            while (!isStalled() && slot.filter(Lane.Slot::repeatAsStraggler).isEmpty()) {
                Thread.sleep(limit.dividedBy(POLLS_PER_TIMEOUT));
            }
            abort.run();
        } catch (InterruptedException _) {
            // The request has ended.
        }
    }

    private boolean isStalled() {
        long since = writingSince.get();
        return since != NOT_WRITING && elapsed() - since >= limit.toNanos();
    }

    private long elapsed() {
        return System.nanoTime() - begun;
    }

    @Override
    public void close() {
        watching.interrupt();
    }

    private final class Watched extends FilterOutputStream {
        private Watched(OutputStream out) {
            super(out);
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[]{(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            writingSince.set(elapsed());
            try {
                out.write(bytes, from, length);
            } finally {
                writingSince.set(NOT_WRITING);
            }
        }
    }
}
