package io.spillway.tier.evidence;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;

/**
 * Decides whether the evidence supports a bucket's published recovery point. A fault that concerns the whole restore
 * withdraws the point. A fault of single versions does not: they are counted and named.
 */
public final class RecoveryClaims {
    /** This tolerates one missed backup check. */
    private static final Duration MAX_AGE = BackupCheck.CHECK_INTERVAL.multipliedBy(2);
    private static final int MAX_LISTED_KEYS = 20;
    /** Beyond this many buckets, the caches start over. */
    private static final int MAX_CACHED = 100_000;
    /** A slower survey of a busy bucket's packs is reused, for a hundred times as long as it took. */
    private static final long SLOW_SURVEY_NANOS = Duration.ofMillis(500).toNanos();
    private static final int REUSE_FACTOR = 100;

    private final Readability readability;
    private final PackEvidence packs;
    private final ContainerBackups backups;
    private final BackupCheck check;
    private final TargetCircuitBreaker breaker;
    private final Map<ContainerRef, Survey> surveys = new ConcurrentHashMap<>();
    private final Map<ContainerRef, SegmentBuckets> segments = new ConcurrentHashMap<>();

    public RecoveryClaims(Readability readability, ContainerBackups backups, BackupCheck check,
            TargetCircuitBreaker breaker) {
        this.readability = readability;
        this.packs = readability.packs();
        this.backups = backups;
        this.check = check;
        this.breaker = breaker;
    }

    /**
     * What a restore of a bucket would bring, with the segments of its large objects.
     *
     * @param recoveryPoint as {@link ProtectionQueue.Progress#recoveryPoint}; empty if it is withdrawn
     * @param backup when the backup was made that a restore would use
     * @param verified when the target last showed the backups and the wrapped keys
     * @param targets all that a restore would read
     * @param lost the versions that it would not bring, because they or their packs are damaged
     * @param lostKeys the first of those, each as {@code BUCKET/KEY}
     */
    public record Claim(Optional<Instant> recoveryPoint, Optional<String> withdrawn, Optional<Instant> backup,
            Optional<Instant> verified, Set<String> targets, History.Amount held, History.Amount lost,
            List<String> lostKeys) {

        private Claim withdrawRecoveryPoint(Optional<String> why) {
            return new Claim(recoveryPoint.filter(_ -> why.isEmpty()), withdrawn.or(() -> why), backup, verified,
                    targets, held, lost, lostKeys);
        }

        private Claim merge(Claim other) {
            return new Claim(
                    recoveryPoint.flatMap(own -> other.recoveryPoint.map(its -> its.isBefore(own) ? its : own)),
                    withdrawn, backup, verified,
                    Stream.concat(targets.stream(), other.targets.stream()).collect(Collectors.toSet()),
                    sum(held, other.held), sum(lost, other.lost),
                    Stream.concat(lostKeys.stream(), other.lostKeys.stream()).limit(MAX_LISTED_KEYS).toList());
        }
    }

    /**
     * Returns what a restore of the bucket would recover. It calls no target, except to read a tiered manifest once.
     */
    public Claim of(ContainerEntry bucket) throws ObjectStoreException {
        if (surveys.size() > MAX_CACHED) {
            surveys.clear();
            segments.clear();
        }
        return of(bucket, new HashSet<>(Set.of(bucket.ref())));
    }

    private Claim of(ContainerEntry bucket, Set<ContainerRef> visited) throws ObjectStoreException {
        History.State state = readability.history().state(bucket.ref());
        Claim own = withoutSegments(bucket, state);
        if (own.recoveryPoint.isEmpty()) {
            return own;
        }
        SegmentBuckets others = segments.computeIfAbsent(bucket.ref(),
                _ -> new SegmentBuckets(readability.segments(), bucket));
        Set<ContainerRef> before = new HashSet<>(visited);
        Claim all = withSegments(own, others.find(state.position(), readability), visited);
        return all.withdrawn.isPresent() && others.resetIfOutdated()
                ? withSegments(own, others.find(state.position(), readability), before)
                : all;
    }

    private Claim withSegments(Claim own, SegmentBuckets.ScanResult found, Set<ContainerRef> visited)
            throws ObjectStoreException {
        Claim all = own.withdrawRecoveryPoint(found.incomplete());
        for (Map.Entry<ContainerEntry, Generation> example : found.examples().entrySet()) {
            ContainerEntry home = example.getKey();
            if (visited.add(home.ref())) {
                Claim other = of(home, visited);
                all = all.merge(other)
                        .withdrawRecoveryPoint(other.withdrawn.map(why -> "the segments of large objects such as "
                                + Shell.quote(example.getValue().key().value()) + " are in bucket "
                                + home.name().localName()
                                + ": " + why));
            }
        }
        return all;
    }

    private Claim withoutSegments(ContainerEntry bucket, History.State state) throws ObjectStoreException {
        History.Totals totals = readability.history().totals(bucket.ref());
        if (state.target().isEmpty()) {
            return new Claim(Optional.empty(), Optional.of("no target protects it; add it to the policy"),
                    Optional.empty(), Optional.empty(), Set.of(), totals.held(), totals.lost(), List.of());
        }
        String name = state.target().get();
        Optional<Target> target = packs.targets().find(name);
        Optional<Instant> backup = backups.latestBackups(bucket.ref()).stream().map(ContainerBackups.Recorded::object)
                .filter(object -> target.flatMap(found -> found.resolve(object)).isPresent()).findFirst()
                .flatMap(object -> BackupName.of(new CloudKey(object.key()))).map(BackupName::createdAt);
        Optional<BackupCheck.Verdict> verdict = target.map(check::verdict);
        Instant now = packs.clock().instant();
        // An upload verifies only its own backup, and not the keys, so it counts only until the target's first check.
        Optional<Instant> verified = backup
                .map(made -> verdict.flatMap(found -> found.checkedAt(bucket.ref())).orElse(made));
        Survey survey = survey(bucket, state.position());
        Set<String> needed = new TreeSet<>(survey.targets);
        needed.add(name);
        Stream<String> neverCopied = readability.queue()
                .listQueued(bucket.ref(), Standing.LOST, Instant.EPOCH, Optional.empty(), MAX_LISTED_KEYS).stream()
                .map(queued -> objectPath(bucket, queued.version()));
        var claim = new Claim(state.progress().recoveryPoint(), Optional.empty(), backup, verified, needed,
                totals.held(), sum(totals.lost(), survey.lost),
                Stream.concat(neverCopied, survey.keys.stream()).distinct().limit(MAX_LISTED_KEYS).toList());
        if (claim.recoveryPoint.isEmpty()) {
            return claim;
        }
        return claim.withdrawRecoveryPoint(needed.stream().flatMap(place -> describeOutage(place).stream()).findFirst())

                .withdrawRecoveryPoint(verdict.flatMap(found -> found.faultOf(bucket.ref())))
                .withdrawRecoveryPoint(
                        verified.filter(time -> Duration.between(time, now).abs().compareTo(MAX_AGE) <= 0).isPresent()
                                ? Optional.empty()
                                : Optional.of("target " + name + " has not shown its backup for more than "
                                        + MAX_AGE.toHours() + " hours; run: spillway target audit " + name));
    }

    /** Why a restore could not rely on a target. One target of a pair is enough, but it must be the off-site one. */
    private Optional<String> describeOutage(String place) {
        Optional<String> why = Optional.of("target " + place + " is not configured; add it again");
        for (Target member : packs.memberTargets(place)) {
            if (packs.targets().isAtSite(member.name()) && !packs.targets().isAtSite(place)) {
                continue;
            }
            why = describeOutage(member);
            if (why.isEmpty()) {
                break;
            }
        }
        return why;
    }

    private Optional<String> describeOutage(Target target) {
        String name = target.name();
        if (packs.targets().find(name).isEmpty()) {
            return Optional.of("this appliance only reads target " + name + ", whose owner may delete what is there;"
                    + " recall those objects and protect to another target, or take it over");
        }
        return breaker.describeOutage(packs.targets(), name).or(() -> check.verdict(target).unreachable())
                .or(() -> check.packsSuspectSince(name).map(_ -> "packs may have been deleted from target " + name
                        + ", and are being listed; if this lasts, run: spillway target audit "
                        + NamespaceName.local(name)));
    }

    /** @param findings all that can fault a pack without a change of the bucket */
    private record Survey(long position, Object findings, long reusedUntil, Set<String> targets, History.Amount lost,
            List<String> keys) {}

    private Survey survey(ContainerEntry bucket, long position) throws ObjectStoreException {
        Object findings = List.of(packs.objects().listFailedVerification(bucket.ref(), 0, RemoteObjects.PAGE_SIZE),
                packs.watch().failedReads(), readability.destroyedKeys().get().size(), packs.targets().names());
        long begun = System.nanoTime();
        Survey last = surveys.get(bucket.ref());
        // The end of the history removes lost versions without a change of position.
        if (last != null && last.findings.equals(findings)
                && (begun - last.reusedUntil < 0 || (last.position == position
                        && last.lost.versions() == 0
                        && last.targets.stream().allMatch(place -> describeOutage(place).isEmpty())))) {
            return last;
        }
        Set<String> targets = new HashSet<>();
        List<Held> named = new ArrayList<>();
        var lost = new AtomicReference<>(new History.Amount(0, 0));
        Function<Held, Optional<Loss>> known = packs.knownLossLookup();
        packs.forEachLivePack(bucket.ref(), pack -> {
            targets.add(pack.object().target());
            if (known.apply(pack).isPresent()) {
                if (lost.getAndAccumulate(new History.Amount(pack.versions(), pack.object().length() - pack.dead()),
                        RecoveryClaims::sum).versions() < MAX_LISTED_KEYS) {
                    named.add(pack);
                }
            }
        });
        List<String> keys = packs.objects().versionsIn(bucket.ref(), named).stream()
                .map(packed -> objectPath(bucket, packed.version())).sorted().limit(MAX_LISTED_KEYS).toList();
        long took = System.nanoTime() - begun;
        var survey = new Survey(position, findings, begun + (took < SLOW_SURVEY_NANOS ? 0 : took * REUSE_FACTOR),
                targets,
                Objects.requireNonNull(lost.get()), keys);
        surveys.put(bucket.ref(), survey);
        return survey;
    }

    private static String objectPath(ContainerEntry bucket, Candidate version) {
        return bucket.name().localName() + "/" + version.generation().key().value();
    }

    private static History.Amount sum(History.Amount first, History.Amount second) {
        return new History.Amount(first.versions() + second.versions(), first.bytes() + second.bytes());
    }
}
