package io.spillway.tiering.targets;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.zone.ZoneRulesException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cloud.api.PacedCloudStore.Pace;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.Weekdays;
import io.spillway.policy.Window;
import io.spillway.tiering.TierException;

/** The bandwidth and request limits of moves, recalls and backups on a target. Client reads are never throttled. */
public final class TargetRateLimit {
    private static final String BANDWIDTH = "bandwidth";
    private static final String ZONE = "zone";
    private static final String CALLS = "calls";
    private static final String BUDGET = "budget";
    private static final String NONE = "none";
    private static final List<String> NAMES = List.of(BANDWIDTH, ZONE, CALLS, BUDGET);
    private static final Pattern RATE = Pattern
            .compile("(\\S+?) ?([A-Za-z]*)/s(?: +([a-z]{3}(?:-[a-z]{3})?))?(?: +(\\d\\d:\\d\\d)-(\\d\\d:\\d\\d))?");
    /** Below this rate a request takes minutes, and targets time it out. */
    private static final DataSize MIN_BANDWIDTH = new DataSize(512 << 10);
    /** Seconds after which the rates repeat. */
    private static final long WEEK_SECONDS = 7 * 24 * 3600;
    /** An estimate assumes a constant rate within each step. */
    private static final long STEP_SECONDS = 15 * 60;
    private static final String REMEDY = "write it like 20MiB/s, or with other rates for some hours: \"20MiB/s,"
            + " 5MiB/s mon-fri 08:00-18:00\"; none lifts it";

    private final Map<String, String> settings;
    private final List<Rate> rates;
    private final List<TargetBudget.Limit> budget;

    private record Rate(double bytes, Optional<Window> when) {}

    private TargetRateLimit(Map<String, String> settings) throws TierException {
        this.settings = Map.copyOf(settings);
        this.rates = List.copyOf(rates(settings));
        this.budget = settings.containsKey(BUDGET)
                ? TargetBudget.Limit.parseAll(settings.getOrDefault(BUDGET, ""))
                : List.of();
    }

    /** Extracts the rate limit settings from a target's settings. */
    public static Map<String, String> extractSettings(Map<String, String> all) {
        Map<String, String> own = new HashMap<>(all);
        own.keySet().retainAll(NAMES);
        return own;
    }

    /** Parses the rate limit in a target's settings. */
    public static TargetRateLimit of(Map<String, String> all) {
        try {
            return new TargetRateLimit(extractSettings(all));
        } catch (TierException e) {
            throw new IllegalStateException("the stored rate limit is invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Returns this limit with the given settings changed.
     *
     * @throws TierException if a setting is invalid
     */
    public TargetRateLimit withSettings(Map<String, String> given) throws TierException {
        Map<String, String> own = new HashMap<>(settings);
        given.forEach((name, value) -> {
            if (value.strip().equals(NONE)) {
                own.remove(name);
            } else {
                own.put(name, value.strip());
            }
        });
        if (own.containsKey(CALLS) && !own.getOrDefault(CALLS, "").matches("[1-9]\\d{0,5}")) {
            throw new TierException(
                    "\"" + own.get(CALLS) + "\" is not a valid number of calls a second; write 1 to 999999, or none")
                    .forOption(CALLS);
        }
        return new TargetRateLimit(own);
    }

    private static List<Rate> rates(Map<String, String> own) throws TierException {
        ZoneId zone = zone(own.getOrDefault(ZONE, "UTC"));
        List<Rate> rates = new ArrayList<>();
        for (String written : own.containsKey(BANDWIDTH)
                ? own.getOrDefault(BANDWIDTH, "").split(",", -1)
                : new String[0]) {
            rates.add(rate(written.strip(), zone));
        }
        if (rates.stream().filter(rate -> rate.when().isEmpty()).count() > 1) {
            throw new TierException("two rates of \"" + own.get(BANDWIDTH) + "\" hold at all times; " + REMEDY)
                    .forOption(BANDWIDTH);
        }
        return rates;
    }

    private static ZoneId zone(String written) throws TierException {
        try {
            return ZoneId.of(written);
        } catch (ZoneRulesException e) {
            throw new TierException("there is no time zone \"" + written + "\"; write one like Europe/Paris",
                    e).forOption("zone");
        } catch (DateTimeException e) {
            throw new TierException("\"" + written + "\" is not a valid time zone; write one like Europe/Paris",
                    e).forOption("zone");
        }
    }

    private static Rate rate(String written, ZoneId zone) throws TierException {
        Matcher parts = RATE.matcher(written);
        if (!parts.matches()) {
            throw new TierException("\"" + written + "\" is not a valid bandwidth; " + REMEDY).forOption(BANDWIDTH);
        }
        try {
            DataSize bytes = DataSize.parse(parts.group(1) + parts.group(2));
            if (bytes.bytes() < MIN_BANDWIDTH.bytes()) {
                throw new TierException(
                        "a bandwidth of " + bytes + " a second is too little to move large objects; write "
                                + MIN_BANDWIDTH + "/s or more");
            }
            return new Rate(bytes.bytes(), parseWindow(parts, zone));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new TierException("\"" + written + "\" is not a valid bandwidth: " + e.getMessage() + "; " + REMEDY,
                    e).forOption(BANDWIDTH);
        }
    }

    private static Optional<Window> parseWindow(Matcher parts, ZoneId zone) {
        String days = parts.group(3);
        String from = parts.group(4);
        if (days == null && from == null) {
            return Optional.empty();
        }
        Weekdays on = days == null
                ? Weekdays.ALL
                : Weekdays.parse(days).orElseThrow(() -> new IllegalArgumentException(days + " are no days"));
        return Optional.of(new Window(on, from == null ? LocalTime.MIDNIGHT : LocalTime.parse(from),
                from == null ? LocalTime.MIDNIGHT : LocalTime.parse(parts.group(5)), zone));
    }

    /** Returns the daily and monthly budgets. */
    List<TargetBudget.Limit> budget() {
        return budget;
    }

    /** Returns the time zone of schedules and budget periods. */
    ZoneId zone() {
        return ZoneId.of(settings.getOrDefault(ZONE, "UTC"));
    }

    /** Returns the settings to store with the target. */
    public Map<String, String> settings() {
        return settings;
    }

    /** Returns the limit at an instant: the first rate whose window is open, or else the default rate. */
    public Pace at(Instant instant) {
        double bytes = rates.stream().filter(rate -> rate.when().filter(when -> when.isOpen(instant)).isPresent())
                .findFirst().or(() -> rates.stream().filter(rate -> rate.when().isEmpty()).findFirst())
                .map(Rate::bytes).orElse(Double.POSITIVE_INFINITY);
        String calls = settings.get(CALLS);
        return new Pace(bytes, calls == null ? Double.POSITIVE_INFINITY : Double.parseDouble(calls));
    }

    /**
     * Estimates a transfer's duration under the schedule.
     *
     * @param otherwise bytes per second while no limit applies
     * @param line the network's capacity in bytes per second
     */
    public double estimateSeconds(long bytes, Instant now, double otherwise, double line) {
        double left = bytes;
        for (long second = 0; second < WEEK_SECONDS; second += STEP_SECONDS) {
            double limit = at(now.plusSeconds(second)).bytes();
            double rate = Double.isFinite(limit) ? Math.min(limit, line) : otherwise;
            if (left <= rate * STEP_SECONDS) {
                return second + left / rate;
            }
            left -= rate * STEP_SECONDS;
        }
        // Each week is like the first.
        return WEEK_SECONDS * (bytes / (bytes - left));
    }

    /** Whether there is a rate for all times. */
    public boolean limitsBytesAlways() {
        return rates.stream().anyMatch(rate -> rate.when().isEmpty());
    }

    /** Describes the rate limits and budgets; empty if there are none. */
    public Optional<String> text() {
        return Stream.concat(describeLimits().stream(), Stream.ofNullable(settings.get(BUDGET)))
                .reduce((limits, budgets) -> limits + "; " + budgets);
    }

    /** Describes the rate limits without the budgets, which do not delay recalls. */
    public Optional<String> describeLimits() {
        List<String> parts = new ArrayList<>();
        if (settings.containsKey(BANDWIDTH)) {
            parts.add(settings.get(BANDWIDTH) + (rates.stream().anyMatch(rate -> rate.when().isPresent())
                    ? " " + settings.getOrDefault(ZONE, "UTC")
                    : ""));
        }
        if (settings.containsKey(CALLS)) {
            parts.add(settings.get(CALLS) + " calls a second");
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
    }
}
