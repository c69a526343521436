package io.spillway.tiering.recall;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.ClusterConfiguration.Storage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.line.ReadAheadWindow;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.RecallEstimate;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.Segments;
import io.spillway.tier.move.RecallWriter;
import io.spillway.tier.recall.RecallJob;
import io.spillway.tier.recall.RecallJob.Amount;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.recall.RecallRequests.Answer;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.TargetRateLimit;
import org.jspecify.annotations.Nullable;

/** Recalls objects from targets on a user's request. */
public final class Recalls {
    /** How long rules leave a recalled object here when the request does not say. */
    public static final Duration DEFAULT_PIN_DURATION = Duration.ofDays(30);
    /** Callers only check whether a selection matches anything, so one page of keys is enough. */
    private static final int PAGE_SIZE = 200;
    /** Each object takes several log entries, so small ones are not limited by bandwidth. */
    private static final int ASSUMED_OBJECTS_PER_SECOND = 100;

    private final TieringEngine engine;
    private final ContainerEntries containers;
    private final Candidates candidates;
    private final Transitions transitions;
    private final PriceCatalog prices;
    private final TargetRecords targets;
    private final LineSpeeds lines;
    private final Clock clock;

    public Recalls(TieringEngine engine, ContainerEntries containers, Candidates candidates, Transitions transitions,
            PriceCatalog prices, TargetRecords targets, LineSpeeds lines, Clock clock) {
        this.engine = engine;
        this.containers = containers;
        this.candidates = candidates;
        this.transitions = transitions;
        this.prices = prices;
        this.targets = targets;
        this.lines = lines;
        this.clock = clock;
    }

    /**
     * Returns until when a recalled object stays local by default. Rounding up to a minute saves writes on repeated
     * requests.
     */
    public Instant defaultPinnedUntil() {
        return clock.instant().plus(DEFAULT_PIN_DURATION).truncatedTo(ChronoUnit.MINUTES).plus(Duration.ofMinutes(1));
    }

    /**
     * Recalls one object.
     *
     * @param wanted until when rules must leave it local; if empty, an existing period is never shortened
     */
    public Answer recall(ContainerName bucket, ObjectKey key, Optional<Instant> wanted, String requestId, Speed speed)
            throws ObjectStoreException {
        ContainerRef container = bucket(bucket).ref();
        Candidate candidate = candidates.current(container, key)
                .orElseThrow(() -> new ObjectStoreException.NoSuchKey(bucket, key));
        Instant usual = defaultPinnedUntil();
        Instant stays = wanted.or(() -> candidate.stays().filter(usual::isBefore)).orElse(usual);
        if (!candidate.stays().equals(Optional.of(stays))) {
            // Pin the object first, or a concurrent policy run could move it out again.
            transitions.pinLocal(container, List.of(candidate.generation()), stays);
        }
        Answer answer = engine.requestedRecalls().recall(container, key, requestId, speed);
        if (answer == Answer.ABSENT) {
            throw new ObjectStoreException.NoSuchKey(bucket, key);
        }
        return answer;
    }

    /**
     * The outcome for an object with its segments.
     *
     * @param failure why the last recall of one of them was given up
     */
    public record RecallOutcome(Answer answer, Optional<String> failure) {}

    /** Asks for an object and, if it is a Swift large object, for its segments. The least advanced of them decides. */
    public RecallOutcome recallWithSegments(ContainerName bucket, ObjectKey key, Optional<Instant> wanted,
            String requestId,
            Speed speed) throws ObjectStoreException {
        Optional<String> failure = lastFailure(bucket, key);
        Set<Answer> answers = EnumSet.of(recall(bucket, key, wanted, requestId, speed));
        ContainerEntry entry = bucket(bucket);
        Candidate manifest = candidates.current(entry.ref(), key)
                .orElseThrow(() -> new ObjectStoreException.NoSuchKey(bucket, key));
        Segments.Content content;
        try {
            content = engine.readability().segments().resolveContent(entry, manifest.generation());
        } catch (ObjectStoreException e) {
            if (answers.contains(Answer.LOCAL)) {
                throw e;
            }
            // The manifest has to arrive first, so the caller must ask again.
            return new RecallOutcome(answers.contains(Answer.LOST) ? Answer.LOST : Answer.BUSY, failure);
        }
        if (!content.missing().isEmpty()) {
            throw new ObjectStoreException.Damaged("the segment " + content.missing().getFirst() + " of " + key
                    + " was deleted or changed; roll its bucket back, or upload the object again");
        }
        for (Map.Entry<ContainerEntry, Set<Candidate>> home : content.objects().entrySet()) {
            for (Candidate segment : home.getValue()) {
                ObjectKey its = segment.generation().key();
                failure = failure.isPresent() ? failure : lastFailure(home.getKey().name(), its);
                answers.add(recall(home.getKey().name(), its, wanted, requestId, speed));
            }
        }
        return new RecallOutcome(Stream.of(Answer.LOST, Answer.BUSY, Answer.PLANNED).filter(answers::contains)
                .findFirst()
                .orElse(Answer.LOCAL), failure);
    }

    /** Why the object's last move was given up, if that was a recall. */
    public Optional<String> lastFailure(ContainerName bucket, ObjectKey key) throws ObjectStoreException {
        ContainerRef container = bucket(bucket).ref();
        Optional<Candidate> candidate = candidates.current(container, key);
        if (candidate.isEmpty()) {
            return Optional.empty();
        }
        return transitions.latest(container, candidate.get().generation())
                .flatMap(RecallWriter::failureReason);
    }

    /** Returns the first keys that begin with the prefix. */
    public List<ObjectKey> listKeys(ContainerName bucket, String prefix) throws ObjectStoreException {
        return candidates.page(bucket(bucket).ref(),
                new Candidates.CandidateFilter.Matching(new Predicate.KeyStartsWith(prefix), clock.instant()),
                Optional.empty(), PAGE_SIZE)
                .stream().map(candidate -> candidate.generation().key()).toList();
    }

    /** Recalls of many objects. */
    public RecallJobs jobs() {
        return engine.recallJobs();
    }

    public ContainerEntry bucket(ContainerName name) throws ObjectStoreException {
        return containers.findContainer(name)
                .map(found -> new ContainerEntry(found.ref(), found.account(), found.name()))
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
    }

    /**
    * The cost and duration of recalling from one target.
    *
    * @param restores requests that make archived objects readable, which takes up to {@code hours}
    * @param cost null if no price is known; a lower bound unless {@code complete}
    * @param early the highest fee for objects younger than the minimum storage duration
    */
    public record Estimate(String target, long objects, long bytes, long restores, @Nullable Integer hours,
            @Nullable Double cost, boolean complete, @Nullable String currency, int minimumDays, @Nullable Double early,
            Download download) {}

    /** The requests and time for the download; {@code assumption} names the rate that the time is based on. */
    public record Download(long minRequests, long maxRequests, long seconds, String assumption) {}

    /** Estimates a job, target by target. */
    public List<Estimate> estimates(RecallJob job) {
        return job.found().entrySet().stream().map(from -> estimate(from.getKey(), from.getValue(), job.speed()))
                .toList();
    }

    /** Estimates one GET of each object. In an archive class, each counts as one restore. */
    public Estimate estimateReads(String target, long objects, long bytes) {
        return estimate(target, new Amount(objects, bytes, objects), Speed.BULK);
    }

    private Estimate estimate(String target, Amount amount, Speed speed) {
        Optional<Tariff> tariff = prices.tariffOf(target);
        long restores = prices.isArchive(target) ? Math.round(Math.ceil(amount.remoteObjects())) : 0;
        if (tariff.isEmpty()) {
            return new Estimate(target, amount.objects(), amount.bytes(), restores, restores == 0 ? 0 : null, null,
                    false,
                    null, 0, null, download(target, amount));
        }
        Amount read = amount.released();
        RecallEstimate recall = tariff.get().estimateRecall(read.objects(), read.remoteObjects(), read.bytes(),
                speed.name().toLowerCase(Locale.ROOT));
        return new Estimate(target, amount.objects(), amount.bytes(), restores,
                read.objects() == 0 ? 0 : recall.hours(),
                recall.cost().amount(),
                recall.cost().complete(), tariff.get().book().currency(), tariff.get().minimums().days(),
                tariff.get().earlyDeletionFee((double) amount.bytes()).amount(), download(target, amount));
    }

    private Download download(String target, Amount all) {
        Amount amount = all.released();
        if (amount.objects() == 0) {
            return new Download(0, 0, Math.ceilDiv(all.objects(), ASSUMED_OBJECTS_PER_SECOND),
                    "using their local copies");
        }
        // A large object comes in ranges, and a pack whole.
        long slices = amount.bytes() / Storage.DEFAULT.metachunkBytes();
        long least = Math.clamp(Math.round(Math.ceil(amount.remoteObjects())), 1, amount.objects());
        long most = amount.objects() + amount.bytes() / ReadAheadWindow.range(0);
        // Either target of a pair may be the one that is read.
        return TargetRecords.members(target).stream()
                .map(name -> download(name, all, Math.max(least, slices), most))
                .max(Comparator.comparingLong(Download::seconds)).orElseThrow();
    }

    private Download download(String target, Amount amount, long least, long most) {
        TargetRateLimit rateLimit = TargetRateLimit.of(targets.find(target).map(TargetRecord::settings)
                .orElse(Map.of()));
        LineSpeeds.Estimate line = lines.download(target, amount.released().bytes());
        String rate = lines.find(target).isPresent() || rateLimit.limitsBytesAlways()
                ? line.basis() + ", and an assumed "
                : rateLimit.describeLimits().map(limits -> "the target's limit of " + limits + ", and ").orElse("")
                        + "an assumed "
                        + LineSpeeds.ASSUMED_RATE + " and ";
        Instant now = clock.instant();
        double seconds = Math.max((double) line.seconds(),
                Math.max(least / rateLimit.at(now).calls(), (double) amount.objects() / ASSUMED_OBJECTS_PER_SECOND));
        return new Download(least, most, Math.round(Math.ceil(seconds)),
                rate + ASSUMED_OBJECTS_PER_SECOND
                        + " objects a second");
    }
}
