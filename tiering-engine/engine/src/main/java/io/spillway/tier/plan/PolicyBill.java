package io.spillway.tier.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Candidates.NoncurrentCursor;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.cluster.api.transition.Candidates.Outlines;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.Simulation;
import io.spillway.tier.run.GovernedContainers;

/**
 * What a policy would cost over the catalogue as it is now. Reads every object of some buckets and changes nothing.
 *
 * @param covers the buckets
 */
public record PolicyBill(Candidates candidates, Predicate<ContainerEntry> covers, Policy policy, BillingTerms terms) {
    /** Each thread runs its own simulation, and uses one of a bucket's readers. */
    private static final int MAX_THREADS = Hardware.detect().poolSize(2, 8, 512);
    /** With fewer objects, the exact bill is so quick that no estimate is needed. */
    private static final long MIN_OBJECTS_FOR_ESTIMATE = 200_000;
    private static final int SAMPLE_SIZE = 50_000;
    private static final int PAGE_SIZE = 500;
    private static final int SAMPLED_PARTS = 16;

    /** Creates the calculation for the buckets that the policy governs. */
    public static PolicyBill of(Candidates candidates, PolicyVersion version, BillingTerms terms) {
        return new PolicyBill(candidates, container -> GovernedContainers.governs(version, container), version.policy(),
                terms);
    }

    public PolicyBill withTerms(BillingTerms other) {
        return new PolicyBill(candidates, covers, policy, other);
    }

    /** Receives the progress of a calculation, and can cancel it. */
    public interface ProgressListener {
        /** Receives the number of objects scanned so far, from any thread. */
        default void onProgress(long objects) {}

        /** Receives a sampled estimate before a long scan. */
        default void onEstimate(Bill bill) {}

        /** Is called before each page. After it returns false, the result must be discarded. */
        default boolean shouldContinue() {
            return true;
        }
    }

    /** A part of a bucket that one thread takes. */
    private record ScanTask(ContainerEntry container, Pages pages) {}

    private interface Pages {
        /** Counts the next page, and returns how many objects it had; empty at the end. */
        OptionalInt countNext(BucketFeed feed) throws ObjectStoreException;
    }

    /** A sample of a bucket, with the bucket's total number of objects. */
    private record Sample(ContainerEntry container, List<Outline> outlines, long objects) {}

    /** Calculates the bill. Unreadable buckets are skipped and named in the result. */
    public Bill calculate(ProgressListener listener) throws ObjectStoreException {
        if (!listener.shouldContinue()) {
            return Bill.combine(List.of());
        }
        estimate(MIN_OBJECTS_FOR_ESTIMATE, SAMPLE_SIZE).ifPresent(listener::onEstimate);
        Queue<ScanTask> pieces = new ConcurrentLinkedQueue<>();
        Set<String> unread = new ConcurrentSkipListSet<>();
        GovernedContainers.forEach(candidates, covers, Optional.empty(), container -> {
            if (BucketFeed.needsNoncurrentVersions(policy)) {
                pieces.add(new ScanTask(container, noncurrentVersionPages(container)));
            }
            for (Outlines part : outlines(container, unread)) {
                pieces.add(new ScanTask(container, currentVersionPages(part)));
            }
            return listener.shouldContinue();
        });
        AtomicLong objects = new AtomicLong();
        int threads = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
        try (ExecutorService workers = Executors.newFixedThreadPool(threads,
                Thread.ofPlatform().name("policy-bill-", 0).daemon().factory())) {
            List<Future<Simulation>> parts = new ArrayList<>();
            for (int thread = 0; thread < threads; thread++) {
                parts.add(workers.submit(() -> simulate(pieces, objects, unread, listener)));
            }
            List<Simulation> done = new ArrayList<>();
            for (Future<Simulation> part : parts) {
                done.add(part.get());
            }
            return Simulation.bill(done).withWarnings(List.copyOf(unread)).withUnreadReasons(List.copyOf(unread));
        } catch (ExecutionException e) {
            throw new IllegalStateException("internal error in the cost estimate of policy " + policy.name(),
                    e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while estimating the cost of policy " + policy.name(), e);
        }
    }

    private static Pages currentVersionPages(Outlines part) {
        return feed -> {
            List<Outline> page = part.next();
            feed.add(page, 1);
            return page.isEmpty() ? OptionalInt.empty() : OptionalInt.of(page.size());
        };
    }

    /** Noncurrent versions and delete markers. */
    private Pages noncurrentVersionPages(ContainerEntry container) {
        NoncurrentCursor walk = candidates.scanNoncurrent(container.ref());
        return feed -> {
            Optional<List<Placed>> page = walk.next(PAGE_SIZE);
            for (Placed old : page.orElse(List.of())) {
                feed.add(old);
            }
            return page.map(found -> OptionalInt.of(found.size())).orElseGet(OptionalInt::empty);
        };
    }

    private List<Outlines> outlines(ContainerEntry container, Set<String> unread) {
        try {
            return needsMetadata(container)
                    ? candidates.outlinesWithMetadata(container.ref())
                    : candidates.outlines(container.ref());
        } catch (ObjectStoreException e) {
            unread.add(describeUnreadable(container, e));
            return List.of();
        }
    }

    /**
     * Reading metadata takes several times as long. A policy that goes by age needs it only for the notice that the
     * files are much older, so of a large bucket it is read only if a sample has such files.
     */
    private boolean needsMetadata(ContainerEntry container) throws ObjectStoreException {
        if (policy.dependsOnMetadata() || policy.rules().stream().anyMatch(rule -> rule.when().dependsOnMtime())) {
            return true;
        }
        if (terms.growth() instanceof BillingTerms.Growth.RecentTrend) {
            return false;
        }
        if (candidates.scanState(container.ref()).objects() <= SAMPLE_SIZE) {
            return true;
        }
        List<Outlines> parts = candidates.outlinesWithMetadata(container.ref());
        for (int part = 0; part < parts.size(); part += Math.ceilDiv(parts.size(), SAMPLED_PARTS)) {
            if (parts.get(part).next().stream().anyMatch(outline -> FileTimes.mtime(outline.metadata())
                    .filter(outline.created().minus(Duration.ofDays(1))::isAfter).isPresent())) {
                return true;
            }
        }
        return false;
    }

    private static String describeUnreadable(ContainerEntry container, ObjectStoreException e) {
        return "bucket " + container.name() + " could not be read and is not in the estimate: " + e.getMessage();
    }

    private Simulation simulate(Queue<ScanTask> pieces, AtomicLong objects, Set<String> unread,
            ProgressListener listener) {
        Simulation simulation = new Simulation(policy, terms);
        for (ScanTask piece = pieces.poll(); piece != null && listener.shouldContinue(); piece = pieces.poll()) {
            try {

                var feed = new BucketFeed(candidates, piece.container(), policy, simulation);
                OptionalInt page = piece.pages().countNext(feed);
                while (page.isPresent() && listener.shouldContinue()) {
                    listener.onProgress(objects.addAndGet(page.getAsInt()));
                    page = piece.pages().countNext(feed);
                }
            } catch (ObjectStoreException e) {
                unread.add(describeUnreadable(piece.container(), e));
            }
        }
        return simulation;
    }

    /**
     * Extrapolates a bill from samples of each bucket.
     *
     * @param minObjects the minimum number of objects for an estimate
     * @param sampleSize the approximate sample size
     */
    Optional<Bill> estimate(long minObjects, int sampleSize) throws ObjectStoreException {
        Set<String> unread = new TreeSet<>();
        Map<ContainerEntry, Long> objects = new LinkedHashMap<>();
        GovernedContainers.forEach(candidates, covers, Optional.empty(), container -> {
            try {
                objects.put(container, candidates.scanState(container.ref()).objects());
            } catch (ObjectStoreException e) {
                unread.add(describeUnreadable(container, e));
            }
            return true;
        });
        long all = objects.values().stream().mapToLong(Long::longValue).sum();
        if (all < minObjects) {
            return Optional.empty();
        }
        List<Sample> samples = new ArrayList<>();
        int read = 0;
        long covered = 0;
        for (Map.Entry<ContainerEntry, Long> container : objects.entrySet()) {
            List<Outline> outlines = new ArrayList<>();
            for (Outlines part : read < sampleSize ? outlines(container.getKey(), unread) : List.<Outlines>of()) {
                outlines.addAll(part.next());
            }
            if (!outlines.isEmpty()) {
                read += outlines.size();
                covered += container.getValue();
                samples.add(new Sample(container.getKey(), outlines, container.getValue()));
            }
        }
        Simulation simulation = new Simulation(policy, terms);
        for (Sample sample : samples) {
            double weight = (double) sample.objects() / sample.outlines().size() * all / covered;
            new BucketFeed(candidates, sample.container(), policy, simulation).add(sample.outlines(), weight);
        }
        return Optional.of(Simulation.bill(List.of(simulation)));
    }
}
