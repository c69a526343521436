package io.spillway.tiering.policy;

import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.lifecycle.Lifecycle;
import io.spillway.policy.lifecycle.Lifecycle.LifecycleRule;
import io.spillway.policy.lifecycle.LifecyclePolicy;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;
import io.spillway.tiering.TierException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compiles buckets' S3 lifecycle configurations into policies that apply alongside their regular ones. That of bucket
 * {@code logs} has the reserved name {@code s3-lifecycle:logs}.
 */
public final class BucketLifecycles {
    /** The policy name of lifecycle runs, each of which covers all buckets. */
    public static final String NAME = "s3-lifecycle";
    private static final String PREFIX = Policy.LIFECYCLE_PREFIX;
    /** Lifecycles beyond the cache's size are recompiled at each run. */
    private static final int CACHE_SIZE = 1000;
    private static final Logger LOG = LoggerFactory.getLogger(BucketLifecycles.class);

    private final ContainerEntries containers;
    private final Candidates candidates;
    private final PolicyRegistry policies;
    private final PolicyRecords records;
    private final Clock clock;
    private final Cache<ContainerRef, Compiled> compiled = Caffeine.newBuilder().maximumSize(CACHE_SIZE)
            .executor(Runnable::run).build();

    /** A compiled lifecycle with its inputs. The policy is empty if it has nothing to do. */
    private record Compiled(long change, String beside, Set<String> closed, Instant midnight,
            Optional<PolicyVersion> policy) {}

    BucketLifecycles(ContainerEntries containers, Candidates candidates, PolicyRegistry policies,
            PolicyRecords records, Clock clock) {
        this.containers = containers;
        this.candidates = candidates;
        this.policies = policies;
        this.records = records;
        this.clock = clock;
    }

    public static boolean isLifecyclePolicy(String policy) {
        return policy.startsWith(PREFIX);
    }

    /** The buckets that have a configuration, by name. */
    public List<ContainerEntry> buckets() {
        return candidates.withLifecycle();
    }

    boolean hasAny() {
        return candidates.anyLifecycle();
    }

    /** The policy of this name, if its bucket has a configuration that does something now. */
    Optional<PolicyVersion> newest(String policy) {
        Optional<ContainerEntry> bucket = containers.findContainer(new ContainerName(policy.substring(PREFIX.length())))
                .map(found -> new ContainerEntry(found.ref(), found.account(), found.name()));
        try {
            return bucket.isPresent() ? of(bucket.get(), clock.instant()) : Optional.empty();
        } catch (ObjectStoreException e) {
            throw new IllegalStateException("the lifecycle of " + policy + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns when a bucket's lifecycle was paused, or for {@link #NAME}, when all were. */
    Optional<Instant> pausedSince(String policy) {
        return isLifecyclePolicy(policy)
                ? containers.findContainer(new ContainerName(policy.substring(PREFIX.length()))).flatMap(
                        found -> pausedSince(new ContainerEntry(found.ref(), found.account(), found.name())))
                : records.lifecyclePauses().stream().filter(newPause(Optional.empty(), Optional.empty())::hasSameScope)
                        .map(LifecyclePause::since).findFirst();
    }

    /** Returns the start of the earliest pause that covers the bucket, if any. */
    public Optional<Instant> pausedSince(ContainerEntry bucket) {
        return records.lifecyclePauses().stream().filter(pause -> pause.covers(bucket.account(), bucket.ref()))
                .map(LifecyclePause::since).min(Comparator.naturalOrder());
    }

    /** Describes each lifecycle pause for display. */
    public List<String> describePauses() {
        return records.lifecyclePauses().stream().map(pause -> describeScope(pause) + ", since "
                + pause.since().truncatedTo(ChronoUnit.SECONDS)).toList();
    }

    List<PolicyRegistry.Paused> pauses() {
        return records.lifecyclePauses().stream().map(pause -> new PolicyRegistry.Paused(
                "S3 lifecycles of " + describeScope(pause), pause.since())).toList();
    }

    private String describeScope(LifecyclePause pause) {
        return pause.container().map(ref -> "bucket " + containers.findContainer(ref).map(found -> found.name().value())
                .orElse(ref.value()))
                .or(() -> pause.account().map(account -> "all buckets of account " + account)).orElse("all buckets");
    }

    /** Pauses the lifecycles of one bucket, one account or all buckets. Clients can still edit them. */
    public void pause(Optional<AccountName> account, Optional<ContainerName> bucket) throws TierException {
        records.pause(resolvePause(account, bucket));
    }

    /**
     * Ends the pause with exactly this scope. Overdue actions run at the next midnight.
     *
     * @return the other pauses that still cover some of these buckets, each with its resume command
     */
    public List<String> resume(Optional<AccountName> account, Optional<ContainerName> bucket) throws TierException {
        LifecyclePause meant = resolvePause(account, bucket);
        records.resume(meant);
        return records.lifecyclePauses().stream()
                .filter(other -> other.container().map(containers::findContainer).map(Optional::isPresent).orElse(true))
                .filter(other -> overlaps(meant, other))
                .map(other -> describeScope(other) + ", since " + other.since().truncatedTo(ChronoUnit.SECONDS)
                        + "; end it with: "
                        + resumeCommand(other))
                .toList();
    }

    /** Whether both pauses may cover the same bucket. */
    private boolean overlaps(LifecyclePause one, LifecyclePause other) {
        return one.container().isPresent() && other.container().isPresent()
                ? one.container().equals(other.container())
                : owner(one).isEmpty() || owner(other).isEmpty() || owner(one).equals(owner(other));
    }

    private Optional<AccountName> owner(LifecyclePause pause) {
        return pause.account().or(() -> pause.container().flatMap(containers::findContainer)
                .map(found -> found.account()));
    }

    private String resumeCommand(LifecyclePause pause) {
        return "spillway policy resume " + NAME + pause.container().flatMap(containers::findContainer)
                .map(found -> ":" + found.name()).or(() -> pause.account().map(account -> " --account " + account))
                .orElse("");
    }

    /** Returns all the commands needed to resume this lifecycle; none if it is not paused. */
    public List<String> resumeCommands(String policy) {
        return containers.findContainer(new ContainerName(policy.substring(PREFIX.length()))).stream()
                .flatMap(found -> records.lifecyclePauses().stream()
                        .filter(pause -> pause.covers(found.account(), found.ref())))
                .map(this::resumeCommand).toList();
    }

    /**
     * Returns each rule's days until incomplete uploads are aborted. These rules affect no object, so they are not part
     * of the policy.
     */
    public SortedMap<String, Integer> abortDaysByRule(ContainerEntry bucket) throws ObjectStoreException {
        SortedMap<String, Integer> aborts = new TreeMap<>();
        candidates.lifecycle(bucket.ref()).ifPresent(stored -> stored.parseRules().rules().stream()
                .filter(LifecycleRule::enabled)
                .forEach(rule -> rule.abortAfter().ifPresent(days -> aborts.put(rule.id(), days))));
        return aborts;
    }

    private LifecyclePause resolvePause(Optional<AccountName> account, Optional<ContainerName> bucket)
            throws TierException {
        if (account.isPresent() && containers.containersOf(account.get()).isEmpty()) {
            throw new TierException("account " + account.get() + " has no buckets; see: spillway account list");
        }
        if (bucket.isEmpty()) {
            return newPause(account, Optional.empty());
        }
        return newPause(Optional.empty(), Optional.of(containers.findContainer(bucket.get()).orElseThrow(
                () -> new TierException("there is no bucket " + bucket.get())).ref()));
    }

    private LifecyclePause newPause(Optional<AccountName> account, Optional<ContainerRef> bucket) {
        return new LifecyclePause(account, bucket, clock.instant().truncatedTo(ChronoUnit.MILLIS));
    }

    /** Returns the bucket's lifecycle as a policy at the given time; empty if it has nothing to do. */
    public Optional<PolicyVersion> of(ContainerEntry bucket, Instant now) throws ObjectStoreException {
        Optional<StoredLifecycle> stored = candidates.lifecycle(bucket.ref());
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        Optional<PolicyVersion> beside = policies.governingPolicy(bucket.account().value(), bucket.name().value());
        String besides = beside.map(version -> version.policy().name() + " " + version.number()).orElse("");
        Set<String> closed = policies.targets().targetsDeniedTo(bucket.account().value());
        Instant midnight = LifecyclePolicy.midnight(now);
        Compiled known = compiled.getIfPresent(bucket.ref());
        if (known == null || known.change != stored.get().change() || !known.beside.equals(besides)
                || !known.closed.equals(closed)
                || !known.midnight.equals(midnight)) {
            known = new Compiled(stored.get().change(), besides, closed, midnight,
                    compile(bucket, stored.get(), beside, midnight));
            compiled.put(bucket.ref(), known);
        }
        return known.policy;
    }

    private Optional<PolicyVersion> compile(ContainerEntry bucket, StoredLifecycle stored,
            Optional<PolicyVersion> beside, Instant midnight) {
        Lifecycle whole = stored.parseRules();
        List<String> closed = deniedClasses(bucket, whole);
        Lifecycle lifecycle = whole.withoutTransitionsTo(closed);
        return LifecyclePolicy.of(lifecycle, stored.smallObjects(), PREFIX + bucket.name(),
                new Scope(bucket.account().value(), List.of(new Glob(bucket.name().localName()))),
                beside.map(PolicyVersion::policy),
                name -> policies.targets().targetFor(bucket.name().namespace(), name),
                midnight)
                .map(policy -> new PolicyVersion(policy, versionNumber(stored.change() + " "
                        + lifecycle.countDatesReached(midnight) + " "
                        + beside.map(version -> version.policy().name() + " " + version.number()).orElse("")
                        + String.join(" ", closed))));
    }

    /** Returns the lifecycle's storage classes whose targets the account may no longer use. */
    private List<String> deniedClasses(ContainerEntry bucket, Lifecycle lifecycle) {
        return lifecycle.storageClasses().stream()
                .filter(name -> !policies.targets().isOpenTo(bucket.account().value(),
                        policies.targets().targetFor(bucket.name().namespace(), name)))
                .toList();
    }

    /** Why some rules of a bucket move nothing, and what to do; empty if all may. */
    public Optional<String> accessWarning(ContainerEntry bucket) throws ObjectStoreException {
        return candidates.lifecycle(bucket.ref()).flatMap(stored -> deniedClasses(bucket, stored.parseRules()).stream()
                .map(name -> policies.targets().targetFor(bucket.name().namespace(), name)).findFirst())
                .map(target -> ("lifecycle rules of bucket %s move nothing to target %s, which account %s may not use;"
                        + " allow it with: spillway target accounts %s --add %s")
                        .formatted(bucket.name(), target, bucket.account(), target, bucket.account()));
    }

    /** Returns a warning for each target that lifecycle rules name but that is being evacuated. */
    List<String> evacuationWarnings() {
        SortedMap<String, List<ContainerName>> waiting = new TreeMap<>();
        for (ContainerEntry bucket : buckets()) {
            try {
                of(bucket, clock.instant()).stream()
                        .flatMap(version -> policies.targets().evacuatingTargets(version.policy()))
                        .forEach(target -> waiting.computeIfAbsent(target, _ -> new ArrayList<>()).add(bucket.name()));
            } catch (ObjectStoreException e) {
                // The next lifecycle run reports the error.
                LOG.warn("where lifecycle rules of bucket {} move objects cannot be determined now: {}", bucket.name(),
                        e.getMessage());
            }
        }
        return waiting.entrySet().stream().map(each -> ("target %s is being emptied, so lifecycle rules of %s"
                + " move nothing there; name another target for their storage class in s3.storage-classes, or keep this"
                + " one with: spillway job cancel evacuation:%s").formatted(each.getKey(),
                        each.getValue().size() == 1
                                ? "bucket " + each.getValue().getFirst()
                                : each.getValue().size() + " buckets, such as " + each.getValue().getFirst() + ",",
                        each.getKey()))
                .toList();
    }

    /** Hashes the inputs, so that the version changes with the configuration, its dates and the bucket's own policy. */
    private static long versionNumber(String madeOf) {
        CRC32 sum = new CRC32();
        sum.update(madeOf.getBytes(StandardCharsets.UTF_8));
        return sum.getValue();
    }
}
