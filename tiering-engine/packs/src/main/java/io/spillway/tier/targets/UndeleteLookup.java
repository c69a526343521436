package io.spillway.tier.targets;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Asks targets whether missing packs can still be undeleted. For one report and one thread. */
public final class UndeleteLookup {
    /** Each takes a listing request, and a lifecycle rule may have deleted millions of packs. */
    private static final int MAX_LOOKUPS = 100;

    private final Targets targets;
    private final Map<RemoteObject, Optional<String>> cachedResults = new HashMap<>();
    private final Set<String> unreachableTargets = new HashSet<>();
    private final Set<String> withSoftDelete = new HashSet<>();

    public UndeleteLookup(Targets targets) {
        this.targets = targets;
    }

    /** Returns how to get the pack back; empty if its target keeps no deleted copy, or does not answer. */
    public Optional<String> find(RemoteObject pack) {
        if (cachedResults.size() < MAX_LOOKUPS || cachedResults.containsKey(pack)) {
            return cachedResults.computeIfAbsent(pack, this::queryTarget);
        }
        return withSoftDelete.contains(pack.target())
                ? Optional.of("other packs there are soft-deleted, so try to undelete " + pack.key() + " too")
                : Optional.empty();
    }

    private Optional<String> queryTarget(RemoteObject pack) {
        Optional<Target> target = targets.find(pack.target()).or(() -> targets.findReadOnly(pack.target()))
                .filter(found -> found.resolve(pack).isPresent() && !unreachableTargets.contains(pack.target()));
        try {
            Optional<String> advice = target.isEmpty()
                    ? Optional.empty()
                    : target.get().store().undeleteAdvice(target.get().cloudKey(pack.key()));
            advice.ifPresent(_ -> withSoftDelete.add(pack.target()));
            return advice;
        } catch (CloudException _) {
            // The loss must be reported even while the target is down, which has an alarm of its own.
            unreachableTargets.add(pack.target());
            return Optional.empty();
        }
    }
}
