package io.spillway.transfer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results of one item, or the sums of one phase. Not thread-safe. */
public final class Tally {
    private final Map<Count, Amount> amounts = new EnumMap<>(Count.class);
    /** At most one entry for each rule of the two policies that can govern a bucket. */
    private final Map<Effect, Amount> effects = new LinkedHashMap<>();
    private final Map<Finding.Kind, Long> found = new EnumMap<>(Finding.Kind.class);
    private final List<Finding> findings = new ArrayList<>();

    /** The counters of a transfer. Their names are stored. */
    public enum Count {
        /** Everything at the source that can be copied. */
        TOTAL,
        /** Delete markers, which are part of {@link #TOTAL}. */
        MARKERS,
        /** The plan found the item absent at the destination. */
        NEW,
        /** The plan found that the item must be replaced or updated. */
        CHANGED,
        /** The destination has it already. */
        UNCHANGED,
        COPIED,
        IDENTICAL,
        DIFFERENT,
        /** Absent from the copy because a policy has expired it there. */
        EXPIRED,
        /** Current objects of the bucket whose keys the source has too. */
        SHARED,
        /** Current objects of the bucket whose keys the source lacks. */
        EXTRA,
        /** Files that a put-back will download, or has downloaded without their holes. They are part of {@link #COPIED}. */
        FETCHED,
        /** Files that an offload selects, whether or not the bucket has them already. */
        DUE,
        /** Files and links that an offload leaves on the share, because no rule would tier them. */
        NOT_DUE,
        /** Files that an offload leaves on the share, because a rule would delete their objects. */
        EXPIRING,
        /** The bytes of {@link #UNCHANGED} objects that were read back and are intact. */
        READ_BACK,
        /** {@link #UNCHANGED} objects that cannot be read back without a restore from an archive class. */
        IN_ARCHIVE,
        /** Objects whose reading back failed for a reason other than damage. */
        NOT_READ_BACK,
        /** Objects that were read back and are damaged. */
        DAMAGED,
        /**
         * Objects that have reached the destination, and that {@link #COPIED} lacks so far, because the checkpoint has
         * not passed them.
         */
        AHEAD;

        /** These counts have a record of their own in a stored job, which format 26 ignores. */
        public boolean isReadBack() {
            return compareTo(READ_BACK) >= 0;
        }
    }

    public record Amount(long objects, long bytes) {
        public static final Amount NONE = new Amount(0, 0);

        public Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes);
        }

        public Amount minus(Amount other) {
            return new Amount(objects - other.objects, bytes - other.bytes);
        }
    }

    /**
     * What a policy rule would do with an object on arrival.
     *
     * @param target where the rule moves it; empty if the rule expires it
     */
    public record Effect(String policy, String rule, Optional<String> target) {
        public boolean expires() {
            return target.isEmpty();
        }
    }

    /** Counts one object. */
    public void add(Count count, long bytes) {
        add(count, new Amount(1, bytes));
    }

    public void add(Count count, Amount amount) {
        amounts.merge(count, amount, Amount::plus);
    }

    public void set(Count count, Amount amount) {
        amounts.put(count, amount);
    }

    public void add(Effect effect, Amount amount) {
        effects.merge(effect, amount, Amount::plus);
    }

    /** Counts findings without listing them. */
    public void add(Finding.Kind kind, long number) {
        found.merge(kind, number, Long::sum);
    }

    /** Counts and lists a finding. */
    public void report(Finding.Kind kind, String name, String detail) {
        add(kind, 1);
        findings.add(new Finding(kind, name, detail));
    }

    /** Adds the other's numbers, but not its list of findings. */
    public Tally addAll(Tally other) {
        other.amounts.forEach(this::add);
        other.effects.forEach(this::add);
        other.found.forEach(this::add);
        return this;
    }

    public Amount get(Count count) {
        return amounts.getOrDefault(count, Amount.NONE);
    }

    /** Returns all that a copy has stored at its destination. */
    public Amount arrived() {
        return get(Count.COPIED).plus(get(Count.AHEAD));
    }

    /** Returns what a copy has stored on the local disks. Its effects count what went straight to a target. */
    public Amount copiedLocally() {
        Amount direct = effects.values().stream().reduce(Amount.NONE, Amount::plus);
        return new Amount(get(Count.COPIED).objects - direct.objects, get(Count.COPIED).bytes - direct.bytes);
    }

    public Map<Effect, Amount> effects() {
        return Collections.unmodifiableMap(effects);
    }

    public Map<Finding.Kind, Long> found() {
        return Collections.unmodifiableMap(found);
    }

    public List<Finding> findings() {
        return Collections.unmodifiableList(findings);
    }
}
