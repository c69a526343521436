package io.spillway.tier.protect;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.targets.Target;

/**
 * Uploads a bucket's protecting copies again when they are in a target that its policy no longer names. Each old copy
 * stays until the new one is committed. For the thread of the bucket's round.
 */
final class CopyMigration {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ProtectionPorts ports;
    private final ProtectedBucket.CopyStarter copyStarter;
    private final ContainerEntry bucket;
    /** The copies of one page that are under way. */
    private final Deque<Intent> pending = new ArrayDeque<>();
    private String fingerprint = "";
    private Optional<KeptVersions> cursor = Optional.empty();

    CopyMigration(ProtectionPorts ports, ProtectedBucket.CopyStarter copyStarter, ContainerEntry bucket) {
        this.ports = ports;
        this.copyStarter = copyStarter;
        this.bucket = bucket;
    }

    boolean isDone() {
        return cursor.isEmpty() && pending.isEmpty();
    }

    /** Works for half a round at most, so that new writes get the rest. */
    void advance(Target target, PolicyVersion policy) throws ObjectStoreException, InterruptedException {
        if (!fingerprint.equals(target.fingerprint())) {
            boolean elsewhere = !ports.readability().packs().objects()
                    .usageByTarget(bucket.ref(), pack -> !pack.target().equals(target.name())).isEmpty();
            cursor = Optional.of(KeptVersions.START).filter(_ -> elsewhere);
            pending.clear();
            fingerprint = target.fingerprint();
        }
        long deadline = System.nanoTime() + policy.policy().protect().every().toNanos() / 2;
        while (!isDone() && deadline - System.nanoTime() > 0 && !ports.breaker().isPaused(target.name())
                && ports.targets().movePause(target.name()).isEmpty()) {
            if (pending.isEmpty()) {
                planPage(target, policy, Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
            } else if (ports.transitions().find(bucket.ref(), pending.getFirst().id())
                    .filter(intent -> intent.state() instanceof TransitionState.Open).isPresent()) {
                Thread.sleep(POLL_INTERVAL);
            } else {
                pending.removeFirst();
            }
        }
    }

    private void planPage(Target target, PolicyVersion policy, Duration limit)
            throws ObjectStoreException, InterruptedException {
        Instant now = ports.clock().instant();
        List<Candidate> page = cursor.orElseThrow().readPage(ports.candidates(), bucket.ref());
        List<Candidate> stale = page.stream()
                .filter(version -> version.hasProtectionCopy() && !version.target().equals(Optional.of(target.name())))
                .filter(PolicyGate.isHeld(policy, bucket, now).negate()).toList();
        // A version without local bytes depends on its former target, as a tiered one does.
        Set<VersionId> faulty = ports.readability().localFaults(bucket.ref(), stale).keySet();
        List<Generation> intact = stale.stream().map(Candidate::generation)
                .filter(version -> !faulty.contains(version.version())).toList();
        if (!intact.isEmpty()) {
            pending.addAll(ports.journal().plan(bucket.ref(), intact,
                    new Intent.Cause.ByRequest(Intent.Cause.ByRequest.FIRST_COPY, now.truncatedTo(ChronoUnit.HOURS)),
                    Movement.Tier.protectionCopy(target.name(), target.fingerprint(), target.storageClass())));
            copyStarter.start(List.copyOf(pending), limit);
            ports.wake().run();
        }
        cursor = cursor.orElseThrow().cursorAfter(page);
    }
}
