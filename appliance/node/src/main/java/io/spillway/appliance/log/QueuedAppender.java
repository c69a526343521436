package io.spillway.appliance.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.spillway.appliance.log.LineEncoder.StructuredEntry;

/**
 * Takes events into a bounded queue and writes them on a thread of its own. When the queue is full, because a disk or a
 * terminal is too slow, events are dropped and counted: nobody ever waits for a log.
 * Logback's {@code AsyncAppender} drops events without counting them, and cannot flush once for a whole batch.
 */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** Half a second of 16,000 requests a second, or 4 MiB. */
    private static final int QUEUE_CAPACITY = 8192;
    /** Lines are batched for this long, so that they share one wake-up and system call. */
    private static final long BATCH_DELAY_MILLIS = 50;
    private static final long STOP_MILLIS = 2000;
    /**
     * The reserve exceeds the admin port's connection limit, since each connection may have a change in progress that
     * is logged later.
     */
    private static final int RESERVE = 1024;

    private final OutputStreamAppender<ILoggingEvent> target;
    private final BlockingQueue<ILoggingEvent> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final LongAdder dropped = new LongAdder();
    private final Thread writer;

    /** @param target started, and without immediate flush */
    QueuedAppender(OutputStreamAppender<ILoggingEvent> target) {
        this.target = target;
        this.writer = Thread.ofPlatform().name("log-" + target.getName()).daemon().unstarted(this::write);
    }

    @Override
    public void start() {
        super.start();
        writer.start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        Object[] arguments = event.getArgumentArray();
        if (arguments == null || arguments.length != 1 || !(arguments[0] instanceof StructuredEntry)) {
            // Arguments may change before they are written, but a structured entry is immutable.
            event.prepareForDeferredProcessing();
        }
        if (!queue.offer(event)) {
            dropped.increment();
        }
    }

    /** Returns whether the queue has capacity for the entries of requests that start now. */
    boolean hasCapacity() {
        return queue.remainingCapacity() > RESERVE;
    }

    long dropped() {
        return dropped.sum();
    }

    /** Flushes the queue, waiting up to two seconds. */
    @Override
    public void stop() {
        super.stop();
        writer.interrupt();
        try {
            writer.join(STOP_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (!writer.isAlive()) {
            target.stop();
        } // If the writer is still alive, its disk is hung, and stopping the target would block.
    }

    private void write() {
        List<ILoggingEvent> batch = new ArrayList<>();
        while (isStarted() || !queue.isEmpty()) {
            try {
                batch.add(queue.take());
                queue.drainTo(batch);
                writeBatch(batch);
                TimeUnit.MILLISECONDS.sleep(BATCH_DELAY_MILLIS);
            } catch (InterruptedException _) {
                // Stopping: what is queued is still written, then the loop ends.
            }
        }
    }

    private void writeBatch(List<ILoggingEvent> batch) {
        batch.forEach(target::doAppend);
        batch.clear();
        try {
            if (target.getOutputStream() != null) {
                target.getOutputStream().flush();
            }
        } catch (IOException e) {
            addError("a log cannot be written", e);
        }
    }
}
