package io.spillway.transfer.folder;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Items;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.ReadBack;
import io.spillway.transfer.folder.FolderWalk.Entry;

/**
 * What the walk of a plan leaves to the copy and the comparison, so that they need no walk of their own. It has the
 * entries that need work or have findings, and between them only the sums of the files that match their objects. All are
 * in the order of the walk, so their names are checkpoints from which a real walk can resume. It is thread-safe.
 */
public final class KeptWalk {
    /** After this time, a phase walks again. */
    public static final Duration MAX_AGE = Duration.ofSeconds(30);
    /** A step takes about 300 bytes, so these take a twentieth of the heap. A walk with more is not kept. */
    private static final long MAX_STEPS = Runtime.getRuntime().maxMemory() / 20 / 300;

    private final InstantSource clock;
    private final Set<String> targets = ConcurrentHashMap.newKeySet();
    private final AtomicLong readable = new AtomicLong();
    /** The parts that are being planned, and those behind them. */
    private final Deque<Part> open = new ArrayDeque<>();
    private List<Step> steps = new ArrayList<>();
    private boolean whole;
    private Instant begun = Instant.MIN;
    private Instant ended = Instant.MIN;

    private sealed interface Step permits KeptFile, KeptFinding, Settled, Candidate {}

    private record KeptFile(Entry.Found entry, Optional<Tally.Effect> offloadMove) implements Step {
        KeptFile {
            // Attributes that were read ahead would take most of the memory.
            entry = new Entry.Found(entry.name(), entry.status(), entry.emptyFolder());
        }
    }

    /** A matching file that may be read back. That depends on the number of objects, which is known only at the end. */
    private record Candidate(KeptFile file, Settled otherwise, LongPredicate isSampledAmong) implements Step {}

    private record KeptFinding(Transfer.Skipped item) implements Step {}

    /** Consecutive files that match their objects, up to the one of this name. */
    private record Settled(String name, Amount total, Amount due, Amount archived) implements Step, Item {
        static Settled of(Entry.Found entry, boolean due, boolean archived) {
            var file = new Amount(1, entry.status().length());
            return new Settled(entry.name(), file, due ? file : Amount.NONE, archived ? file : Amount.NONE);
        }

        Settled plus(Settled next) {
            return new Settled(next.name, total.plus(next.total), due.plus(next.due), archived.plus(next.archived));
        }

        @Override
        public void plan(Tally tally) {}

        @Override
        public void copy(Tally tally) {
            tally.add(Count.TOTAL, total);
            tally.add(Count.UNCHANGED, total);
            tally.add(Count.IN_ARCHIVE, archived);
        }

        @Override
        public void compare(Tally tally) {
            tally.add(Count.TOTAL, total);
            tally.add(Count.SHARED, total);
            tally.add(Count.IDENTICAL, total);
            tally.add(Count.DUE, due);
        }
    }

    public KeptWalk(InstantSource clock) {
        this.clock = clock;
    }

    /** @param isWanted false for a plan that resumes from a checkpoint, or whose job will read every file */
    synchronized void begin(boolean isWanted) {
        discard();
        begun = clock.instant();
        whole = isWanted;
        targets.clear();
        readable.set(0);
    }

    synchronized Part nextPart() {
        var part = new Part();
        if (whole) {
            open.add(part);
        }
        return part;
    }

    synchronized void end() {
        ended = clock.instant();
    }

    public synchronized void discard() {
        whole = false;
        ended = Instant.MIN;
        open.clear();
        steps = new ArrayList<>();
    }

    synchronized boolean isUsable() {
        return whole && open.isEmpty() && clock.instant().minus(MAX_AGE).isBefore(ended);
    }

    /**
     * Returns whether the comparison may use this walk. It needs a new one if the copy has taken longer than the walk, or
     * has shown that the walk is outdated: a vanished file may have a new name, and a damaged pack holds other files too.
     */
    synchronized boolean isUsableAfter(Tally copy) {
        if (!isUsable() || copy.found().containsKey(Finding.Kind.VANISHED) || copy.get(Count.DAMAGED).objects() > 0) {
            return false;
        }
        return copy.get(Count.UNCHANGED).equals(copy.get(Count.TOTAL))
                || Duration.between(ended, clock.instant()).compareTo(Duration.between(begun, ended)) <= 0;
    }

    private static void append(List<Step> steps, Step step) {
        if (step instanceof Settled next && !steps.isEmpty() && steps.getLast() instanceof Settled last) {
            steps.set(steps.size() - 1, last.plus(next));
        } else {
            steps.add(step);
        }
    }

    /**
     * Lists the walk again.
     *
     * @param readsBack whether the phase reads the sample
     * @param inBatches cuts a run of items into batches
     */
    synchronized Items replay(boolean readsBack, BiFunction<Entry.Found, Optional<Tally.Effect>, Item> itemOf,
            UnaryOperator<Items> inBatches) {
        Iterator<Step> rest = steps.iterator();
        return new Items() {
            private Items batches = Optional::empty;
            private boolean runHasEnded;

            @Override
            public Optional<Item> next() throws TransferException, ObjectStoreException {
                Optional<Item> batch = batches.next();
                if (batch.isPresent() || !rest.hasNext()) {
                    return batch;
                }
                runHasEnded = false;
                batches = inBatches.apply(this::nextOfRun);
                return batches.next();
            }

            private Optional<Item> nextOfRun() {
                if (runHasEnded || !rest.hasNext()) {
                    return Optional.empty();
                }
                Step step = rest.next();
                // Each sampled file ends its batch, so that the reads from the target run in parallel.
                runHasEnded = readsBack && step instanceof Candidate candidate
                        && candidate.isSampledAmong.test(readable.get());
                return Optional.of(switch (step) {
                    case Candidate candidate ->
                        runHasEnded
                                ? itemOf.apply(candidate.file.entry, candidate.file.offloadMove)
                                : candidate.otherwise;
                    case KeptFile file -> itemOf.apply(file.entry, file.offloadMove);
                    case KeptFinding finding -> finding.item;
                    case Settled settled -> settled;
                });
            }
        };
    }

    /** The results of one batch. For one thread. */
    final class Part {
        private final List<Step> results = new ArrayList<>();
        private boolean finished;

        /** Returns false for the first file in each target. Copying that one makes the job back up to the target. */
        boolean hasSeenTarget(String target) {
            return !targets.add(target);
        }

        void keep(Entry.Found entry, Optional<Tally.Effect> offloadMove) {
            results.add(new KeptFile(entry, offloadMove));
        }

        void keep(Transfer.Skipped item) {
            results.add(new KeptFinding(item));
        }

        /** Adds a file that matches its object. */
        void settle(Entry.Found entry, Optional<Tally.Effect> offloadMove, ObjectStat object, ReadBack readBack) {
            boolean hasBytes = entry.status().length() > 0;
            var settled = Settled.of(entry, offloadMove.isPresent(), hasBytes && object.isArchived());
            append(results, hasBytes && !object.isArchived() && readBack.isSampled(object, readable.incrementAndGet())
                    ? new Candidate(new KeptFile(entry, offloadMove), settled,
                            among -> readBack.isSampled(object, among))
                    : settled);
        }

        void finish() {
            synchronized (KeptWalk.this) {
                finished = true;
                while (!open.isEmpty() && open.element().finished) {
                    open.remove().results.forEach(step -> append(steps, step));
                }
                if (steps.size() > MAX_STEPS) {
                    discard();
                }
            }
        }
    }
}
