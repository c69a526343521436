package io.spillway.cluster.directory.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Pipelined group commit: operations that arrive together share an entry and its sync, and one entry is replicated
 * while another is applied. Operations enter the log in the order of their arrival.
 *
 * <p>Each entry costs CPU time on every member. So an entry joins those in flight only when it is full, or has its
 * {@link #batchShare} of the active writers.
 */
final class Batcher implements AutoCloseable {
    /**
     * An operation that waits for its answer.
     *
     * @param deadline by {@link System#nanoTime}, after which its caller no longer waits
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this package
    record Proposal(byte[] operation, long deadline, CompletableFuture<byte[]> answer) {}

    interface EntryWriter {
        /**
         * Appends an entry behind all earlier ones. An entry whose future fails may be retried; one for which this
         * throws is not.
         */
        CompletableFuture<List<byte[]>> append(byte[] entry) throws ProposalOutcomeUnknown, InterruptedException;
    }

    /** One log entry may be in flight for each stage: sending, syncing, acknowledging and applying. */
    private static final int MAX_IN_FLIGHT = 4;
    /** With this many cores, a single operation is worth an entry of its own. */
    private static final int AMPLE_CORES = 64;
    /** A wait may exceed its caller's timeout by up to this interval. */
    private static final Duration DEADLINE_CHECK_INTERVAL = Duration.ofMillis(200);
    /** Ratis is ready again in well under this after it stepped down. */
    static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final ReplicatedLogSettings settings;
    private final EntryWriter writer;
    private final Duration maxLinger;
    private final BlockingQueue<Proposal> queuedProposals;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Deque<Entry> inFlight = new ConcurrentLinkedDeque<>();
    private final Thread thread;
    private volatile boolean closed;
    /** The number of waiting operations that is worth waking the thread. */
    private volatile int wakeThreshold = 1;
    /**
     * The writers that were active when the last entry ended. An idle log waits for them, but no longer than that entry
     * took.
     */
    private int activeWriters = 1;
    private long lingerUntil = System.nanoTime();

    private static final class Entry {
        final List<Proposal> batch;
        final long begun = System.nanoTime();
        CompletableFuture<List<byte[]>> answers = new CompletableFuture<>();

        Entry(List<Proposal> batch) {
            this.batch = batch;
        }

        void fail(Throwable cause) {
            batch.forEach(proposal -> proposal.answer().completeExceptionally(cause));
        }
    }

    /** @param maxLinger the longest that an idle log waits for more operations */
    Batcher(ReplicatedLogSettings settings, EntryWriter writer, Duration maxLinger) {
        this.maxLinger = maxLinger;
        this.settings = settings;
        this.writer = writer;
        this.queuedProposals = new ArrayBlockingQueue<>(settings.maxWaiting());
        this.thread = Thread.ofPlatform().name("directory-log-batcher").daemon().unstarted(this::run);
        thread.start();
        Thread.ofVirtual().name("directory-log-deadlines").start(this::expireProposals);
    }

    /** Fails overdue proposals. A periodic scan is cheaper than a timer for each. */
    private void expireProposals() {
        try {
            while (!thread.join(DEADLINE_CHECK_INTERVAL)) {
                long now = System.nanoTime();
                unanswered().filter(proposal -> now - proposal.deadline() >= 0)
                        .forEach(proposal -> proposal.answer().completeExceptionally(
                                new ProposalOutcomeUnknown("the Raft log gave no answer in time")));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Stream<Proposal> unanswered() {
        return Stream.concat(inFlight.stream().flatMap(entry -> entry.batch.stream()), queuedProposals.stream());
    }

    void submit(Proposal proposal) throws ProposalRefused {
        int size = Frame.sizeOf(proposal.operation());
        if (Frame.emptySize() + size > settings.maxEntryBytes()) {
            throw new ProposalRefused("an operation of " + proposal.operation().length
                    + " bytes does not fit a log entry of " + settings.maxEntryBytes() + "; stage it in pieces");
        }
        synchronized (this) {
            if (closed) {
                throw new ProposalRefused("the Raft log is closed");
            }
            if (!queuedProposals.offer(proposal)) {
                throw new ProposalRefused(
                        settings.maxWaiting() + " operations wait for the Raft log already; try again later");
            }
        }
        waitingBytes.addAndGet(size);
        if (hasBatch()) {
            LockSupport.unpark(thread);
        }
    }

    private boolean hasBatch() {
        return queuedProposals.size() >= wakeThreshold
                || Frame.emptySize() + waitingBytes.get() > settings.maxEntryBytes();
    }

    /**
     * Returns the target batch size of an entry that overlaps others. With fewer than four cores, the active writers
     * are not split.
     */
    private int batchShare() {
        int stages = Math.clamp(settings.cores() / 2, 1, MAX_IN_FLIGHT);
        return Math.min(Math.max(Math.ceilDiv(activeWriters, stages), AMPLE_CORES / settings.cores()),
                settings.maxBatch());
    }

    private void run() {
        try {
            while (!closed || !queuedProposals.isEmpty() || !inFlight.isEmpty()) {
                step();
            }
        } catch (InterruptedException _) {
            unanswered().forEach(proposal -> proposal.answer()
                    .completeExceptionally(new ProposalOutcomeUnknown("the Raft log was closed meanwhile")));
        }
    }

    private void step() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Entry oldest = inFlight.peek();
        long linger = oldest == null && !closed ? lingerUntil - System.nanoTime() : 0;
        wakeThreshold = oldest == null ? Math.min(linger > 0 ? activeWriters : 1, batchShare()) : batchShare();
        // Before the other conditions, since waiting for the queue's lock can swallow an unpark.
        boolean hasBatch = hasBatch();
        if (oldest != null && (oldest.answers.isDone() || isOverdue(oldest))) {
            completeEntry(oldest);
        } else if (hasBatch && inFlight.size() < MAX_IN_FLIGHT) {
            Entry next = new Entry(takeBatch());
            inFlight.add(next);
            append(next);
        } else {
            LockSupport.parkNanos(linger > 0 ? linger : DEADLINE_CHECK_INTERVAL.toNanos());
        }
    }

    private boolean isOverdue(Entry entry) {
        return System.nanoTime() - entry.begun >= settings.retryFor().toNanos();
    }

    private List<Proposal> takeBatch() {
        List<Proposal> batch = new ArrayList<>();
        int size = 0;
        for (Proposal next = queuedProposals.peek(); next != null
                && batch.size() < settings.maxBatch(); next = queuedProposals.peek()) {
            if (Frame.emptySize() + size + Frame.sizeOf(next.operation()) > settings.maxEntryBytes()) {
                break;
            }
            size += Frame.sizeOf(next.operation());
            batch.add(queuedProposals.remove());
        }
        waitingBytes.addAndGet(-size);
        return batch;
    }

    private void append(Entry entry) throws InterruptedException {
        try {
            entry.answers = writer.append(Frame.join(entry.batch.stream().map(Proposal::operation).toList()));
            var _ = entry.answers.whenComplete((_, _) -> LockSupport.unpark(thread));
        } catch (ProposalOutcomeUnknown | RuntimeException | Error e) {
            // Without this thread, every proposal would wait forever.
            inFlight.remove(entry);
            entry.fail(e);
        }
    }

    private void completeEntry(Entry oldest) throws InterruptedException {
        try {
            List<byte[]> answers = oldest.answers.get(0, TimeUnit.NANOSECONDS);
            long ended = System.nanoTime();
            activeWriters = queuedProposals.size();
            inFlight.forEach(entry -> activeWriters += entry.batch.size());
            lingerUntil = ended + Math.min(ended - oldest.begun, maxLinger.toNanos());
            for (int i = 0; i < oldest.batch.size(); i++) {
                oldest.batch.get(i).answer().complete(answers.get(i));
            }
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            // Only the newest entry is retried: an older one would land behind its successors.
            if (inFlight.size() == 1 && !isOverdue(oldest)) {
                Thread.sleep(RETRY_PAUSE);
                append(oldest);
                return;
            }
            oldest.fail(new ProposalOutcomeUnknown("the Raft log did not confirm the write", e));
        }
        inFlight.remove();
    }

    /** Writes the queued operations, for at most one entry's retry period, and stops. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        LockSupport.unpark(thread);
        try {
            if (!thread.join(settings.retryFor())) {
                thread.interrupt();
            }
        } catch (InterruptedException _) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
