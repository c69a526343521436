package io.spillway.tier.schedule;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

import io.spillway.cluster.api.transition.AgeClass;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.move.PackLimits;

/**
 * Groups one bucket's small-object moves into packs, and its recalls into requests. A pack holds one rule's objects
 * from one run, in key order and of similar age, because those tend to be deleted together.
 */
final class MoveBatcher {
    private final Function<String, PackLimits> limits;
    private final Predicate<String> usesPacks;
    /** The cached pack limits, by target. */
    private final Map<String, PackLimits> limitsByTarget = new HashMap<>();
    private final Map<String, Boolean> usesPacksByTarget = new HashMap<>();
    private final Map<BatchKey, Batch> openBatches = new LinkedHashMap<>();

    /**
     * @param limits returns a target's pack limits
     * @param usesPacks whether a target uses packs
     */
    MoveBatcher(Function<String, PackLimits> limits, Predicate<String> usesPacks) {
        this.limits = limits;
        this.usesPacks = usesPacks;
    }

    /**
     * What the objects of a batch have in common. Recalls are fetched together regardless of their request.
     *
     * @param age combines the {@link AgeClass} of the version and that of its file; rules expire objects by either
     */
    private record BatchKey(Optional<Cause> cause, Movement movement, int age) {}

    private static final class Batch {
        private final PackLimits limits;
        private final List<Intent> intents = new ArrayList<>();
        private long bytes;

        Batch(PackLimits limits) {
            this.limits = limits;
        }

        boolean hasSpaceFor(long length, int objects) {
            return bytes + length <= limits.bytes() && intents.size() + objects <= limits.objects();
        }
    }

    /** Adds an intent, and returns a batch that is ready: this intent alone, or a pack that is now full. */
    Optional<List<Intent>> add(Intent intent) {
        long length = intent.generation().length();
        PackLimits packLimits = limitsByTarget.computeIfAbsent(switch (intent.movement()) {
            case Movement.Tier tier -> tier.target();
            case Movement.Recall(String from) -> from;
        }, limits);
        Optional<BatchKey> batchKey = length < packLimits.bytes() && intent.state() instanceof TransitionState.Planned
                ? batchKeyOf(intent)
                : Optional.empty();
        if (batchKey.isEmpty()) {
            return Optional.of(List.of(intent));
        }
        BatchKey key = batchKey.get();
        Batch batch = openBatches.computeIfAbsent(key, _ -> new Batch(packLimits));
        Optional<List<Intent>> full = Optional.empty();
        if (!batch.hasSpaceFor(length, 1)) {
            full = Optional.of(batch.intents);
            batch = new Batch(packLimits);
            openBatches.put(key, batch);
        }
        batch.intents.add(intent);
        batch.bytes += length;
        return full;
    }

    private Optional<BatchKey> batchKeyOf(Intent intent) {
        return switch (intent.movement()) {
            case Movement.Tier tier when usesPacksByTarget.computeIfAbsent(tier.target(), usesPacks::test) ->
                // Objects from another target are already grouped, so their age is ignored.
                Optional.of(new BatchKey(Optional.of(intent.cause()), tier,
                        tier.from().isPresent() ? 0 : ageClassOf(intent)));
            case Movement.Tier _ -> Optional.empty();
            case Movement.Recall recall -> Optional.of(new BatchKey(Optional.empty(), recall, 0));
        };
    }

    private static int ageClassOf(Intent intent) {
        return AgeClass.between(intent.generation().version().writtenAt(), intent.planned()) * AgeClass.COUNT
                + AgeClass.fromIntentId(intent.id());
    }

    /** Returns the partial batches. It merges adjacent age classes, because each pack costs requests. */
    List<List<Intent>> drainPartialBatches() {
        List<List<Intent>> rest = new ArrayList<>();
        Map<BatchKey, Batch> joined = new HashMap<>();
        openBatches.entrySet().stream().sorted(Comparator.comparingInt(each -> each.getKey().age())).forEach(each -> {
            BatchKey anyAge = new BatchKey(each.getKey().cause(), each.getKey().movement(), 0);
            Batch more = each.getValue();
            Batch batch = joined.get(anyAge);
            if (batch == null || !batch.hasSpaceFor(more.bytes, more.intents.size())) {
                joined.put(anyAge, more);
                rest.add(more.intents);
            } else {
                batch.intents.addAll(more.intents);
                batch.bytes += more.bytes;
            }
        });
        openBatches.clear();
        return rest;
    }
}
