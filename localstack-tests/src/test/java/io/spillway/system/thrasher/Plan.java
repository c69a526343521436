package io.spillway.system.thrasher;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What a seed draws. Each choice has a generator of its own, so a new feature or action leaves the other choices of a
 * recorded seed as they were.
 *
 * @param without features and actions that are never drawn
 */
record Plan(long seed, int steps, Set<String> without) {
    enum Feature {
        // spotless:off
        VERSIONS(60),
        LOCKS(50),
        ENCRYPTION(60),
        ENCRYPTED_TARGETS(70),
        REDUNDANCY(80),
        ERASURE_CODING(50),
        NAMESPACES(30),
        IDENTITIES(60),
        FUNCTIONS(25),
        LIFECYCLE(50),
        ADMINISTRATION(50),
        SHREDDING(30),
        MIRRORS(30),
        S3_TARGET(35),
        AZURE_TARGET(18),
        WIDE_AREA(25),
        LONG_STALLS(20),
        UNREPLICATED_BUCKETS(50),
        CONFIGURED_SECONDARY(25),
        PROTECTION(35),
        HIDDEN_FAULTS(60),
        B2_TARGET(30),
        SHARES(50),
        PREVIOUS_RELEASE(15);
        // spotless:on

        private final int percent;

        Feature(int percent) {
            this.percent = percent;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    Random random(String choice) {
        return new Random(UUID.nameUUIDFromBytes((seed + " " + choice).getBytes(UTF_8)).getLeastSignificantBits());
    }

    boolean has(Feature feature) {
        return !without.contains(feature.toString()) && random(feature.toString()).nextInt(100) < feature.percent;
    }

    int nodes() {
        return List.of(1, 1, 1, 1, 2, 3, 3, 4).get(random("nodes").nextInt(8));
    }

    int sites() {
        return random("sites").nextInt(3) == 0 ? 1 : 2;
    }

    int targets() {
        return 1 + random("targets").nextInt(3);
    }

    /** Weighted rendezvous hashing. */
    Action draw(String step, Stream<Action> possible) {
        return possible.filter(action -> !without.contains(action.name())).min(Comparator
                .comparingDouble(action -> -Math.log(random(step + action.name()).nextDouble()) / action.weight()))
                .orElseThrow();
    }

    @Override
    public String toString() {
        return "seed %d: nodes=%d sites=%d targets=%d %s".formatted(seed, nodes(), sites(), targets(),
                Stream.of(Feature.values()).filter(this::has).toList());
    }
}
