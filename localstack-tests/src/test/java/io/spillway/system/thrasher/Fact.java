package io.spillway.system.thrasher;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An object or a setting: how to read it, and every value of it that the product acknowledged. */
final class Fact {
    static final String ABSENT = "absent";
    static final String PRESENT = "present";

    interface Probe {
        String read(Site site) throws Exception;
    }

    private record Acknowledged(String value, Instant at) {}

    final String name;
    final Tenant tenant;
    final Probe probe;
    /** The word by which a report names this kind of setting, if the master key encrypts it. */
    Optional<String> secretKind = Optional.empty();
    /** Whether a target holds the current value, so that no fault excuses its loss. */
    boolean tiered;
    private final List<Acknowledged> history = new ArrayList<>(List.of(new Acknowledged(ABSENT, Instant.MIN)));
    private final Set<String> excused = new HashSet<>();

    Fact(String name, Tenant tenant, Probe probe) {
        this.name = name;
        this.tenant = tenant;
        this.probe = probe;
    }

    void acknowledge(String value) {
        history.add(new Acknowledged(value, Instant.now()));
        excused.clear();
        tiered = false;
    }

    String value() {
        return history.getLast().value();
    }

    boolean exists() {
        return !value().equals(ABSENT);
    }

    /** False if a recovery point excuses its absence, until the next read. */
    boolean mustExist() {
        return exists() && !excused.contains(ABSENT);
    }

    boolean changedSince(Instant point) {
        return !history.getLast().at().isBefore(point);
    }

    /** Whether its present value was also the acknowledged one at some time in an interval. */
    boolean hadValueBetween(Instant from, Instant to) {
        for (Acknowledged earlier : history.reversed()) {
            if (!earlier.at().isAfter(to) && earlier.value().equals(value())) {
                return true;
            }
            if (earlier.at().isBefore(from)) {
                return false;
            }
        }
        return false;
    }

    /** The next read may return the value at this recovery point, or any later one. */
    void mayRollBackTo(Instant point) {
        for (Acknowledged earlier : history.reversed()) {
            excused.add(earlier.value());
            if (earlier.at().isBefore(point)) {
                return;
            }
        }
    }

    void mayBeAbsent() {
        excused.add(ABSENT);
    }

    /** Judges a read. An excused value becomes the one that has to stay. */
    Optional<String> judge(String seen) {
        if (!seen.equals(value())) {
            if (!excused.contains(seen)) {
                return Optional.of("%s is [%s], but [%s] was acknowledged at %s".formatted(name, seen, value(),
                        history.getLast().at()));
            }
            acknowledge(seen);
        }
        excused.clear();
        return Optional.empty();
    }
}
