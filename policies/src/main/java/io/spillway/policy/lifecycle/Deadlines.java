package io.spillway.policy.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.policy.lifecycle.Lifecycle.Expiration;
import io.spillway.policy.lifecycle.Lifecycle.Filter;
import io.spillway.policy.lifecycle.Lifecycle.LifecycleRule;
import io.spillway.policy.lifecycle.Lifecycle.When;

/**
 * Computes when lifecycle rules expire an object or abort an upload. Responses to clients include this, so the up to
 * 1,000 rules are indexed by prefix and then by tag.
 */
public final class Deadlines {
    private final TimedRules expirations = new TimedRules();
    private final TimedRules aborts = new TimedRules();

    /** A rule does something at this midnight UTC. */
    public record Deadline(Instant at, String rule) {}

    public Deadlines(Lifecycle lifecycle) {
        for (LifecycleRule rule : lifecycle.rules()) {
            if (rule.enabled()) {
                if (rule.expiration().orElse(null) instanceof Expiration.Objects(When when)) {
                    expirations.add(rule, when);
                }
                rule.abortAfter().ifPresent(days -> aborts.add(rule, new When.Days(days)));
            }
        }
    }

    /** When a current object expires that stays as it is; empty if no rule says so. */
    public Optional<Deadline> expiration(String key, long size, Map<String, String> tags, Instant written) {
        return expirations.earliestDeadline(key, size, tags, written);
    }

    /** When an upload in parts is aborted if nobody completes it; empty if no rule says so. */
    public Optional<Deadline> abort(String key, Instant begun) {
        return aborts.earliestDeadline(key, 0, Map.of(), begun);
    }

    private record TimedRule(int number, String id, Filter filter, When when) {
        Deadline after(Instant from) {
            return new Deadline(LifecyclePolicy.nextMidnight(switch (when) {
                case When.Days(int days) -> from.plus(Duration.ofDays(days));
                case When.Date(Instant midnight) -> midnight.isAfter(from) ? midnight : from;
            }), id);
        }
    }

    private static final class TimedRules {
        /** The rules by prefix, and then by one of their required tags, if they have any. */
        // spotless:off
        private final NavigableMap<String, Map<Optional<Map.Entry<String, String>>, List<TimedRule>>> rules =
                new TreeMap<>();
        // spotless:on
        private int count;

        void add(LifecycleRule rule, When when) {
            rules.computeIfAbsent(rule.filter().prefix().orElse(""), _ -> new HashMap<>())
                    .computeIfAbsent(rule.filter().tags().entrySet().stream().findFirst(), _ -> new ArrayList<>())
                    .add(new TimedRule(count++, rule.id(), rule.filter(), when));
        }

        /** Returns the earliest deadline. On a tie, the first rule of the configuration wins. */
        Optional<Deadline> earliestDeadline(String key, long size, Map<String, String> tags, Instant from) {
            return candidateRules(key, tags).stream().filter(rule -> rule.filter.matches(key, size, tags))
                    .sorted(Comparator.comparingInt(TimedRule::number)).map(rule -> rule.after(from))
                    .min(Comparator.comparing(Deadline::at));
        }

        /** Returns the rules whose prefix and indexed tag match the object. */
        private List<TimedRule> candidateRules(String key, Map<String, String> tags) {
            List<TimedRule> found = new ArrayList<>();
            // The greatest prefix that sorts at or before the key either matches it, or bounds the length of the next
            // candidate.
            int longest = key.length();
            while (longest >= 0) {
                var last = rules.floorEntry(key.substring(0, longest));
                if (last == null) {
                    break;
                }
                int common = commonPrefixLength(key, last.getKey());
                boolean begins = common == last.getKey().length();
                if (begins) {
                    found.addAll(last.getValue().getOrDefault(Optional.<Map.Entry<String, String>>empty(), List.of()));
                    tags.entrySet().forEach(
                            tag -> found.addAll(last.getValue().getOrDefault(Optional.of(tag), List.of())));
                }
                longest = begins ? common - 1 : common;
            }
            return found;
        }

        private static int commonPrefixLength(String one, String other) {
            int length = 0;
            while (length < one.length() && length < other.length() && one.charAt(length) == other.charAt(length)) {
                length++;
            }
            return length;
        }
    }
}
