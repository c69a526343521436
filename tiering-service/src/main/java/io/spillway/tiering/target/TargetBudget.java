package io.spillway.tiering.target;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.Budget;
import io.spillway.tiering.TierException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks each target's daily and monthly usage against its budget. Client reads are neither counted nor limited. Each
 * node records its own usage, and the budget applies to the sum. A kill may lose the last few seconds.
 */
public final class TargetBudget implements AutoCloseable {
    private static final long CALLS_IN_FLIGHT = 500;
    private static final long BYTES_IN_FLIGHT = 4L << 30;
    private static final Pattern LIMIT = Pattern.compile("(\\S+?) ?([A-Za-z]*)/(day|month)");
    private static final String CALLS = "calls";
    private static final Duration KEPT_EVERY = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(TargetBudget.class);

    private static final Duration OTHERS_EVERY = Duration.ofSeconds(1);
    /** How long shutdown waits for the final save to replicate. */
    private static final Duration CLOSING = Duration.ofSeconds(2);
    private static final RowCodec<List<StoredUse>> ROWS = RowLayout.TARGET_BUDGET.ofLines(
            row -> new StoredUse(row.text("target"), LocalDate.parse(row.text("day")), row.number("day-bytes"),
                    row.number("day-calls"), row.number("month-bytes"), row.number("month-calls")),
            use -> List.of(use.target, use.day, use.dayBytes, use.dayCalls, use.monthBytes, use.monthCalls));

    private final KeptTexts texts;
    private final String own;
    private final Clock clock;
    /** This node's usage, with one entry per target. */
    private final Map<String, Used> targets;
    private List<Map<String, Used>> others = List.of();
    private long readOthers = System.nanoTime();
    private long kept = System.nanoTime();

    private record StoredUse(String target, LocalDate day, long dayBytes, long dayCalls, long monthBytes,
            long monthCalls) {}

    private enum Unit {
        BYTES, CALLS
    }

    private enum Period {
        DAY, MONTH
    }

    /** The most that may be used in each day or month. */
    record Limit(Unit unit, long most, Period period, String written) {
        /**
         * Reads limits such as {@code 500GiB/day, 100000 calls/day}.
         *
         * @throws TierException if they cannot be understood
         */
        static List<Limit> all(String written) throws TierException {
            List<Limit> limits = new ArrayList<>();
            for (String each : written.split(",", -1)) {
                limits.add(one(each.strip()));
            }
            return limits;
        }

        private static Limit one(String written) throws TierException {
            Matcher parts = LIMIT.matcher(written);
            try {
                if (parts.matches()) {
                    boolean calls = parts.group(2).equals(CALLS);
                    long most = calls
                            ? Long.parseLong(parts.group(1))
                            : DataSize.parse(parts.group(1) + parts.group(2)).bytes();
                    if (most > 0) {
                        return new Limit(calls ? Unit.CALLS : Unit.BYTES, most,
                                Period.valueOf(parts.group(3).toUpperCase(Locale.ROOT)), written);
                    }
                }
            } catch (IllegalArgumentException _) {
                // The error below covers invalid numbers too.
            }
            throw new TierException("\"" + written
                    + "\" is not a valid budget; write it like \"500GiB/day, 10TiB/month, 100000 calls/day\"; none lifts it").forOption("budget");
        }
    }

    /** A limit, and how much of it is used now. */
    public record Standing(String limit, double part, String text) {}

    /** The bytes and calls used on one day and in its month. */
    private static final class Used {
        private LocalDate day = LocalDate.EPOCH;
        private final long[][] amounts = new long[Period.values().length][Unit.values().length];

        /**
         * Starts a new day, also after the clock was set far back, so that a future date cannot stay open for years.
         */
        void turn(LocalDate today) {
            if (today.isAfter(day) || today.isBefore(day.minusDays(1))) {
                if (!today.withDayOfMonth(1).equals(day.withDayOfMonth(1))) {
                    amounts[Period.MONTH.ordinal()] = new long[Unit.values().length];
                }
                amounts[Period.DAY.ordinal()] = new long[Unit.values().length];
                day = today;
            }
        }

        void add(Used other) {
            for (int period = 0; period < amounts.length; period++) {
                for (int unit = 0; unit < amounts[period].length; unit++) {
                    amounts[period][unit] += other.amounts[period][unit];
                }
            }
        }

        long of(Limit limit) {
            return amounts[limit.period().ordinal()][limit.unit().ordinal()];
        }
    }

    /** Loads this node's saved usage. */
    public TargetBudget(KeptTexts texts, NodeId node, Clock clock) {
        this.texts = texts;
        this.own = node.toString();
        this.clock = clock;
        this.targets = ROWS.in(texts).find(own).map(TargetBudget::read).orElseGet(TreeMap::new);
    }

    private static Map<String, Used> read(List<StoredUse> stored) {
        Map<String, Used> targets = new TreeMap<>();
        stored.forEach(line -> {
            Used used = new Used();
            used.day = line.day;
            used.amounts[Period.DAY.ordinal()] = new long[]{line.dayBytes, line.dayCalls};
            used.amounts[Period.MONTH.ordinal()] = new long[]{line.monthBytes, line.monthCalls};
            targets.put(line.target, used);
        });
        return targets;
    }

    /** Records calls, and bytes in either direction. */
    public void use(String target, ZoneId zone, long bytes, long calls) {
        Optional<List<StoredUse>> due = count(target, zone, bytes, calls);
        // Saving waits for other nodes, so it happens outside the lock.
        due.ifPresent(this::keep);
    }

    private synchronized Optional<List<StoredUse>> count(String target, ZoneId zone, long bytes, long calls) {
        Used used = targets.computeIfAbsent(target, _ -> new Used());
        used.turn(today(zone));
        for (long[] period : used.amounts) {
            period[Unit.BYTES.ordinal()] += bytes;
            period[Unit.CALLS.ordinal()] += calls;
        }
        if (System.nanoTime() - kept <= KEPT_EVERY.toNanos()) {
            return Optional.empty();
        }
        kept = System.nanoTime();
        return Optional.of(snapshot());
    }

    private LocalDate today(ZoneId zone) {
        return LocalDate.ofInstant(clock.instant(), zone);
    }

    /** Sums the usage of all nodes. */
    private Used used(String target, ZoneId zone) {
        if (System.nanoTime() - readOthers >= 0) {
            others = ROWS.in(texts).all().entrySet().stream().filter(node -> !node.getKey().equals(own))
                    .map(node -> read(node.getValue())).toList();
            readOthers = System.nanoTime() + OTHERS_EVERY.toNanos();
        }
        Used all = new Used();
        all.day = today(zone);
        Stream.concat(Stream.of(targets), others.stream()).flatMap(node -> Stream.ofNullable(node.get(target)))
                .forEach(used -> {
                    used.turn(all.day);
                    all.add(used);
                });
        return all;
    }

    /** Returns the usage of each of a target's budgets. */
    public synchronized List<Standing> standing(String target, TargetRateLimit pace) {
        Used used = used(target, pace.zone());
        return pace.budget().stream().map(limit -> new Standing(limit.written(),
                (double) used.of(limit) / limit.most(),
                (limit.unit() == Unit.CALLS ? "%,d calls".formatted(used.of(limit)) : new DataSize(used.of(limit)))
                        + " of " + limit.written()))
                .toList();
    }

    synchronized Map<Budget.Limit, Double> spentBytes(String target, TargetRateLimit pace) {
        Used used = used(target, pace.zone());
        return pace.budget().stream().filter(limit -> limit.unit() == Unit.BYTES).distinct().collect(Collectors.toMap(
                limit -> new Budget.Limit(Budget.Period.valueOf(limit.period().name()), (double) limit.most(),
                        Optional.empty(), limit.written()),
                limit -> (double) used.of(limit)));
    }

    /** Whether a limit has less left than a full line has in flight. */
    public synchronized boolean isNearlyUsedUp(String target, TargetRateLimit pace) {
        return pace.budget().stream().anyMatch(limit -> limit.most() - used(target, pace.zone())
                .of(limit) < (limit.unit() == Unit.CALLS ? CALLS_IN_FLIGHT : BYTES_IN_FLIGHT));
    }

    /** Returns when the last exhausted budget resets; empty if none is exhausted. */
    public synchronized Optional<Instant> usedUpUntil(String target, TargetRateLimit pace) {
        if (pace.budget().isEmpty()) {
            return Optional.empty();
        }
        Used used = used(target, pace.zone());
        return pace.budget().stream().filter(limit -> used.of(limit) >= limit.most())
                .flatMap(limit -> Stream.of(switch (limit.period()) {
                    case DAY -> used.day.plusDays(1);
                    case MONTH -> used.day.withDayOfMonth(1).plusMonths(1);
                })).max(LocalDate::compareTo).map(day -> day.atStartOfDay(pace.zone()).toInstant());
    }

    private List<StoredUse> snapshot() {
        return targets.entrySet().stream().map(target -> {
            long[][] amounts = target.getValue().amounts;
            return new StoredUse(target.getKey(), target.getValue().day, amounts[0][0], amounts[0][1],
                    amounts[1][0], amounts[1][1]);
        }).toList();
    }

    /** Lets the other nodes see what this one has used, also when it then goes idle. */
    public void publish() {
        List<StoredUse> usage;
        synchronized (this) {
            usage = snapshot();
        }
        if (!ROWS.in(texts).find(own).orElse(List.of()).equals(usage)) {
            keep(usage);
        }
    }

    private void keep(List<StoredUse> usage) {
        try {
            ROWS.in(texts).put(own, usage);
        } catch (ObjectStoreException e) {
            LOG.warn("Cannot save the targets' budget usage: {}", e.toString());
        }
    }

    @Override
    public void close() {
        List<StoredUse> usage;
        synchronized (this) {
            usage = snapshot();
        }
        if (!usage.isEmpty()) {
            Waits.join(Thread.ofVirtual().start(() -> keep(usage)), CLOSING);
        }
    }
}
