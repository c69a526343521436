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
 * Gathers planned moves of small objects of one bucket into packs, and their recalls into requests. What one rule moves in one
 * run lies together in the order of its keys, and old objects apart from young ones, since they will probably die together.
 */
final class MoveBatcher {
    private final Function<String, PackLimits> limits;
    private final Predicate<String> packed;
    /** As many as there are targets. */
    private final Map<String, PackLimits> packs = new HashMap<>();
    private final Map<String, Boolean> known = new HashMap<>();
    private final Map<BatchKey, Batch> open = new LinkedHashMap<>();

    /**
     * Begins with none.
     *
     * @param limits of packs to or from a target
     * @param packed whether small objects travel together to it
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

    /** Takes an intent in. Answers a batch that can go: this intent alone, or others before it that filled a pack. */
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
                // What comes from another target lies there side by side already.
                Optional.of(new BatchKey(Optional.of(intent.cause()), tier, tier.from().isPresent() ? 0 : age(intent)));
            case Movement.Tier _ -> Optional.empty();
            case Movement.Recall recall -> Optional.of(new BatchKey(Optional.empty(), recall, 0));
        };
    }

    private static int age(Intent intent) {
        return AgeClass.between(intent.generation().version().written(), intent.planned()) * AgeClass.COUNT
                + AgeClass.fromIntentId(intent.id());
    }

    /** What is left, in packs that are not full. There, neighbouring ages travel together: each pack costs requests. */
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
