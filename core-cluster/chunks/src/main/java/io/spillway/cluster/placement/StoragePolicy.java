package io.spillway.cluster.placement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.conscience.NodeFacts;

/**
 * A redundancy scheme with its placement rules, written as {@code copies(3) on flash or disk, at most 1 a rack} or
 * {@code erasure(4+2) on disk}.
 *
 * @param slots the volume labels in order of preference; empty allows all volumes
 * @param spread the limit per failure domain
 */
public record StoragePolicy(DataSecurity security, List<String> slots, Optional<Spread> spread) {
    private static final Pattern TEXT = Pattern
            .compile("(copies\\(\\d\\)|erasure\\(\\d{1,3} ?\\+ ?\\d{1,3}\\))(?: on (" + NodeFacts.NAME_PATTERN
                    + "(?: or "
                    + NodeFacts.NAME_PATTERN + ")*))?(?:, at most (\\d) a (site|room|rack))?");

    public StoragePolicy {
        slots = List.copyOf(slots);
    }

    /**
     * Limits the replicas per failure domain.
     *
     * @param level 1 for a site, 2 for a room, 3 for a rack
     */
    public record Spread(int most, int level) {
        private static final List<String> LEVELS = List.of("site", "room", "rack");

        @Override
        public String toString() {
            return "at most " + most + " a " + LEVELS.get(level - 1);
        }
    }

    /** Copies on any volumes. */
    public static StoragePolicy ofReplicas(int count) {
        return new StoragePolicy(new DataSecurity.Copies(count), List.of(), Optional.empty());
    }

    /** These slots and locations with another data security. */
    public StoragePolicy withSecurity(DataSecurity other) {
        return new StoragePolicy(other, slots, spread);
    }

    /** Replaces an erasure code by copies that survive as many failures, as far as the nodes allow. */
    public StoragePolicy asCopies(int nodes) {
        return security.code()
                .map(code -> new StoragePolicy(
                        new DataSecurity.Copies(nodes > 1 ? Math.min(nodes, code.parity() + 1) : code.parity() + 1),
                        slots, spread))
                .orElse(this);
    }

    /** The policy of a metachunk of this length: one that is shorter than a stripe keeps copies. */
    public StoragePolicy forLength(long length, int nodes) {
        return security.code().filter(code -> length < code.stripeBytes()).isPresent() ? asCopies(nodes) : this;
    }

    public boolean allowsVolumeSlots(Set<String> volumeSlots) {
        return slots.isEmpty() || !Collections.disjoint(slots, volumeSlots);
    }

    /** @throws IllegalArgumentException if the text is invalid; the message shows the syntax */
    public static StoragePolicy parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("write copies(N), with N from 1 to " + DataSecurity.Copies.MAX_COPIES
                    + ", or erasure(K+M); slots and locations may follow, such as: copies(2) on flash or disk, at"
                    + " most 1 a rack");
        }
        List<String> slots = new ArrayList<>();
        if (parts.group(2) != null) {
            slots.addAll(List.of(parts.group(2).split(" or ", -1)));
        }
        int[] numbers = Arrays.stream(parts.group(1).split("\\D+")).skip(1).mapToInt(Integer::parseInt).toArray();
        return new StoragePolicy(
                numbers.length == 1
                        ? new DataSecurity.Copies(numbers[0])
                        : new DataSecurity.Erasure(new ErasureCode(numbers[0], numbers[1])),
                slots,
                Optional.ofNullable(parts.group(3))
                        .map(most -> new Spread(Math.max(1, Integer.parseInt(most)),
                                1 + Spread.LEVELS.indexOf(parts.group(4)))));
    }

    @Override
    public String toString() {
        return security + (slots.isEmpty() ? "" : " on " + String.join(" or ", slots))
                + spread.map(rule -> ", " + rule).orElse("");
    }
}
