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
    private final Predicate<String> packed;
    /** The cached pack limits, by target. */
    private final Map<String, PackLimits> packs = new HashMap<>();
    private final Map<String, Boolean> known = new HashMap<>();
    private final Map<BatchKey, Batch> open = new LinkedHashMap<>();

    /**
     * @param limits returns a target's pack limits
     * @param packed whether a target uses packs
     */
    MoveBatcher(Function<String, PackLimits> limits, Predicate<String> packed) {
        this.limits = limits;
        this.packed = packed;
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

        boolean takes(long length, int objects) {
            return bytes + length <= limits.bytes() && intents.size() + objects <= limits.objects();
        }
    }

    /** Adds an intent, and returns a batch that is ready: this intent alone, or a pack that is now full. */
    Optional<List<Intent>> add(Intent intent) {
        long length = intent.generation().length();
        PackLimits most = packs.computeIfAbsent(switch (intent.movement()) {
            case Movement.Tier tier -> tier.target();
            case Movement.Recall(String from) -> from;
        }, limits);
        Optional<BatchKey> travels = length < most.bytes() && intent.state() instanceof TransitionState.Planned
                ? key(intent)
                : Optional.empty();
        if (travels.isEmpty()) {
            return Optional.of(List.of(intent));
        }
        BatchKey key = travels.get();
        Batch batch = open.computeIfAbsent(key, _ -> new Batch(most));
        Optional<List<Intent>> full = Optional.empty();
        if (!batch.takes(length, 1)) {
            full = Optional.of(batch.intents);
            batch = new Batch(most);
            open.put(key, batch);
        }
        batch.intents.add(intent);
        batch.bytes += length;
        return full;
    }

    private Optional<BatchKey> key(Intent intent) {
        return switch (intent.movement()) {
            case Movement.Tier tier when known.computeIfAbsent(tier.target(), packed::test) ->
                // Objects from another target are already grouped, so their age is ignored.
                Optional.of(new BatchKey(Optional.of(intent.cause()), tier, tier.from().isPresent() ? 0 : age(intent)));
            case Movement.Tier _ -> Optional.empty();
            case Movement.Recall recall -> Optional.of(new BatchKey(Optional.empty(), recall, 0));
        };
    }

    private static int age(Intent intent) {
        return AgeClass.between(intent.generation().version().written(), intent.planned()) * AgeClass.COUNT
                + AgeClass.fromIntentId(intent.id());
    }

    /** Returns the partial batches. It merges adjacent age classes, because each pack costs requests. */
    List<List<Intent>> rest() {
        List<List<Intent>> rest = new ArrayList<>();
        Map<BatchKey, Batch> joined = new HashMap<>();
        open.entrySet().stream().sorted(Comparator.comparingInt(each -> each.getKey().age())).forEach(each -> {
            BatchKey anyAge = new BatchKey(each.getKey().cause(), each.getKey().movement(), 0);
            Batch more = each.getValue();
            Batch batch = joined.get(anyAge);
            if (batch == null || !batch.takes(more.bytes, more.intents.size())) {
                joined.put(anyAge, more);
                rest.add(more.intents);
            } else {
                batch.intents.addAll(more.intents);
                batch.bytes += more.bytes;
            }
        });
        open.clear();
        return rest;
    }
}
