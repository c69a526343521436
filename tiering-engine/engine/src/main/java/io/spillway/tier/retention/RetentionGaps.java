package io.spillway.tier.retention;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRetention;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/**
 * Warnings for operators: where objects under compliance retention are, or would be, in a target that does not lock
 * them.
 */
public final class RetentionGaps {
    private final RemoteObjects objects;
    private final Targets targets;
    private final TargetLocks locks;
    private final LockingBuckets buckets;

    interface LockingBuckets {
        List<ContainerEntry> all() throws ObjectStoreException;
    }

    /** A bucket whose retention is not enforced in a target or pair, with the remedy. */
    public record Gap(String bucket, String target, String what, String remedy) {}

    private record Cause(String why, String remedy) {}

    RetentionGaps(RemoteObjects objects, Targets targets, TargetLocks locks, LockingBuckets buckets) {
        this.objects = objects;
        this.targets = targets;
        this.locks = locks;
        this.buckets = buckets;
    }

    /**
     * Returns the gaps for objects already in targets. It queries those targets, and scans the buckets that use one
     * without object lock.
     */
    public List<Gap> currentGaps() throws ObjectStoreException {
        List<Gap> gaps = new ArrayList<>();
        Map<String, Optional<Cause>> causes = new HashMap<>();
        for (ContainerEntry bucket : buckets.all()) {
            for (String target : new TreeSet<>(objects.usageByTarget(bucket.ref()).keySet())) {
                Optional<Cause> cause = causes.computeIfAbsent(target, name -> findCause(name, locks::querySupport));
                if (cause.isPresent() && holdsRetained(bucket.ref(), target)) {
                    gaps.add(new Gap(bucket.name().value(), target, "objects of bucket " + bucket.name()
                            + " under compliance retention are in target " + target + ", " + cause.get().why(),
                            cause.get().remedy()));
                }
            }
        }
        return gaps;
    }

    /** Returns the gaps that moving these buckets to these targets or pairs would create. */
    public List<Gap> plannedGaps(Set<String> bucketNames, Set<String> targetNames) throws ObjectStoreException {
        List<ContainerEntry> locking = targetNames.isEmpty()
                ? List.of()
                : buckets.all().stream().filter(bucket -> bucketNames.contains(bucket.name().value())).toList();
        List<Gap> gaps = new ArrayList<>();
        for (String target : locking.isEmpty() ? Set.<String>of() : new TreeSet<>(targetNames)) {
            findCause(target, locks::support).ifPresent(cause -> locking.forEach(bucket -> gaps.add(new Gap(
                    bucket.name().value(), target, "bucket " + bucket.name() + " has object lock, and its objects under"
                            + " compliance retention would move to target " + target + ", " + cause.why(),
                    cause.remedy()))));
        }
        return gaps;
    }

    /** Why {@code protect: { lock: true }} would not work with this target, and what to do. Asks the target. */
    public Optional<String> whyLockUnavailable(String target) {
        return findCause(target, locks::querySupport).map(cause -> "\"lock: true\" cannot protect objects in target "
                + target + ", "
                + cause.why() + "; " + cause.remedy() + ", or leave \"lock\" out");
    }

    private boolean holdsRetained(ContainerRef container, String target) throws ObjectStoreException {
        RemoteObjects.RetainedWalk walk = objects.scanRetained(container);
        for (var page = walk.next(); page.isPresent(); page = walk.next()) {
            if (page.get().keySet().stream().anyMatch(pack -> pack.target().equals(target))) {
                return true;
            }
        }
        return false;
    }

    private interface LockSupportQuery {
        CloudRetention.ObjectLockSupport query(Target target) throws CloudException;
    }

    /**
     * Returns why a target does not lock objects, or empty if it or one member of its pair does. It is also empty for
     * the other site's target, which that site locks.
     */
    private Optional<Cause> findCause(String name, LockSupportQuery query) {
        List<Optional<Cause>> causes = targets.find(name).stream().flatMap(target -> target.members().stream())
                .map(member -> findCause(member, query)).toList();
        return causes.isEmpty() || causes.contains(Optional.<Cause>empty()) ? Optional.empty() : causes.getFirst();
    }

    private static Optional<Cause> findCause(Target target, LockSupportQuery query) {
        try {
            return switch (query.query(target)) {
                case AVAILABLE -> Optional.empty();
                case NOT_ENABLED -> Optional.of(new Cause(
                        "which has no object lock: anyone with write access can destroy them",
                        "enable object lock on the target's bucket, or use a target that has it"));
                case NOT_PERMITTED -> Optional.of(new Cause(
                        "whose credentials may not use object lock: anyone who has them can destroy the objects",
                        "allow it; docs/reference/targets.md lists the permissions"));
            };
        } catch (CloudException e) {
            return Optional.of(new Cause("which did not say whether it has object lock: " + e.getMessage(),
                    "try it with: spillway target probe " + target.name()));
        }
    }
}
