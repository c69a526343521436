package io.spillway.tier.evidence;

import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetWatch;
import io.spillway.tier.targets.Targets;

/** What is known of packs: audit findings, failed reads, destroyed keys, and targets that are removed or down. */
public record PackEvidence(RemoteObjects objects, Targets targets, TargetWatch watch, InstantSource clock) {
    /** Enough to hide the round trips of a page of large objects. */
    private static final int PARALLEL_PROBES = 16;

    /**
     * Returns a function that finds a pack's known loss without calling its target. The function is not thread-safe.
     */
    Function<Held, Optional<Loss>> knownLossLookup() {
        Map<String, Set<CloudKey>> failedReads = watch.failedReads();
        Map<String, List<Target>> opened = new HashMap<>();
        return pack -> {
            RemoteObject object = pack.object();
            Optional<Target> holder = opened.computeIfAbsent(object.target(), this::memberTargets).stream()
                    .filter(member -> member.resolve(object).isPresent()).findFirst();
            Optional<Loss> audited = pack.proof().doubt()
                    .map(doubt -> Loss.of(Loss.Kind.valueOf(doubt.cause().name()), pack, doubt.since()));
            if (audited.isPresent() || holder.isEmpty()) {
                return audited.or(() -> loss(Loss.Kind.UNREACHABLE, pack));
            }
            RemoteObject copy = holder.get().resolve(object).orElseThrow();
            if (!holder.get().canDecrypt(copy)) {
                return loss(Loss.Kind.SHREDDED, pack);
            }
            return failedReads.getOrDefault(object.target(), Set.of()).contains(holder.get().cloudKey(copy.key()))
                    ? loss(Loss.Kind.MISSING, pack)
                    : Optional.empty();
        };
    }

    /** Whether an audit or a read may have found a pack of the bucket damaged. */
    boolean mayBeDamaged(ContainerRef bucket) throws ObjectStoreException {
        return !watch.failedReads().isEmpty() || !objects.listFailedVerification(bucket, 0, 1).isEmpty();
    }

    /** Visits the packs that the bucket's versions need, those of its history included. */
    void forEachLivePack(ContainerRef bucket, Consumer<Held> visitor) throws ObjectStoreException {
        List<Held> page = objects.page(bucket, 0, RemoteObjects.PAGE_SIZE);
        while (!page.isEmpty()) {
            page.stream().filter(pack -> pack.versions() > 0).forEach(visitor);
            page = objects.page(bucket, page.getLast().id(), RemoteObjects.PAGE_SIZE);
        }
    }

    /**
     * Asks the targets for the metadata of each pack.
     *
     * @param down a concurrent set of the targets that have failed; each is asked no further
     */
    Map<RemoteObject, Optional<Loss>> probe(Collection<Held> packs, Set<String> down) {
        return packs.stream()
                .gather(Gatherers.mapConcurrent(PARALLEL_PROBES, pack -> Map.entry(pack.object(), probe(pack, down))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, _) -> first));
    }

    private Optional<Loss> probe(Held pack, Set<String> down) {
        Loss.Kind kind = Loss.Kind.MISSING;
        for (Target member : memberTargets(pack.object().target())) {
            try {
                if (down.contains(member.name()) || watch.unresponsiveSince(member.name()).isPresent()) {
                    kind = Loss.Kind.UNREACHABLE;
                } else if (isStored(member, pack.object())) {
                    return Optional.empty();
                }
            } catch (CloudException _) {
                down.add(member.name());
                kind = Loss.Kind.UNREACHABLE;
            }
        }
        return loss(kind, pack);
    }

    /** Whether a single target has the pack, or its copy of a mirrored one, at its length. Makes one request. */
    public static boolean isStored(Target target, RemoteObject pack) throws CloudException {
        // The repair of a mirror writes a new generation.
        Optional<CloudRef> ref = target.resolve(pack).map(target::exactRef)
                .map(exact -> pack.target().equals(target.name()) ? exact.ref() : CloudRef.newest(exact.key()));
        try {
            return ref.isPresent() && target.store().recorded(ref.get()).length() == pack.length();
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            return false;
        }
    }

    /** Returns the readable members of a target or pair. */
    List<Target> memberTargets(String targetName) {
        return TargetRecords.members(targetName).stream()
                .flatMap(name -> targets.find(name).or(() -> targets.findReadOnly(name)).stream()).toList();
    }

    private Optional<Loss> loss(Loss.Kind kind, Held pack) {
        return Optional.of(Loss.of(kind, pack, clock.instant()));
    }
}
