package io.spillway.tiering.targets;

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
import io.spillway.cluster.api.registry.StateStore;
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
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(TargetBudget.class);

    private static final Duration PEER_REFRESH_INTERVAL = Duration.ofSeconds(1);
    /** How long shutdown waits for the final save to replicate. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
    private static final RowCodec<List<StoredUse>> ROWS = RowLayout.TARGET_BUDGET.ofLines(
            row -> new StoredUse(row.text("target"), LocalDate.parse(row.text("day")), row.number("day-bytes"),
                    row.number("day-calls"), row.number("month-bytes"), row.number("month-calls")),
            use -> List.of(use.target, use.day, use.dayBytes, use.dayCalls, use.monthBytes, use.monthCalls));

    private final StateStore stateStore;
    private final String ownRow;
    private final Clock clock;
    /** This node's usage, with one entry per target. */
    private final Map<String, Usage> targets;
    private List<Map<String, Usage>> others = List.of();
    private long nextPeerRefresh = System.nanoTime();
    private long lastSavedAt = System.nanoTime();

    private record StoredUse(String target, LocalDate day, long dayBytes, long dayCalls, long monthBytes,
            long monthCalls) {}

    private enum Unit {
        BYTES, CALLS
    }

    private enum Period {
        DAY, MONTH
    }

    /** The most that may be used in each day or month. */
    record Limit(Unit unit, long max, Period period, String written) {
        /**
         * Reads limits such as {@code 500GiB/day, 100000 calls/day}.
         *
         * @throws TierException if they cannot be understood
         */
        static List<Limit> parseAll(String written) throws TierException {
            List<Limit> limits = new ArrayList<>();
            for (String each : written.split(",", -1)) {
                limits.add(parse(each.strip()));
            }
            return limits;
        }

        private static Limit parse(String written) throws TierException {
            Matcher parts = LIMIT.matcher(written);
            try {
                if (parts.matches()) {
                    boolean calls = parts.group(2).equals(CALLS);
                    long max = calls
                            ? Long.parseLong(parts.group(1))
                            : DataSize.parse(parts.group(1) + parts.group(2)).bytes();
                    if (max > 0) {
                        return new Limit(calls ? Unit.CALLS : Unit.BYTES, max,
                                Period.valueOf(parts.group(3).toUpperCase(Locale.ROOT)), written);
                    }
                }
            } catch (IllegalArgumentException _) {
                // The error below covers invalid numbers too.
            }
            throw new TierException("\"" + written
                    + "\" is not a valid budget; write it like \"500GiB/day, 10TiB/month, 100000 calls/day\";"
                    + " none lifts it").forOption("budget");
        }
    }

    /** A limit, and how much of it is used now. */
    public record BudgetStatus(String limit, double part, String text) {}

    /** The bytes and calls used on one day and in its month. */
    private static final class Usage {
        private LocalDate day = LocalDate.EPOCH;
        private final long[][] amounts = new long[Period.values().length][Unit.values().length];

        /**
         * Starts a new day, also after the clock was set far back, so that a future date cannot stay open for years.
         */
        void rollOver(LocalDate today) {
            if (today.isAfter(day) || today.isBefore(day.minusDays(1))) {
                if (!today.withDayOfMonth(1).equals(day.withDayOfMonth(1))) {
                    amounts[Period.MONTH.ordinal()] = new long[Unit.values().length];
                }
                amounts[Period.DAY.ordinal()] = new long[Unit.values().length];
                day = today;
            }
        }

        void add(Usage other) {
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
    public TargetBudget(StateStore stateStore, NodeId node, Clock clock) {
        this.stateStore = stateStore;
        this.ownRow = node.toString();
        this.clock = clock;
        this.targets = ROWS.in(stateStore).find(ownRow).map(TargetBudget::read).orElseGet(TreeMap::new);
    }

    private static Map<String, Usage> read(List<StoredUse> stored) {
        Map<String, Usage> targets = new TreeMap<>();
        stored.forEach(line -> {
            Usage used = new Usage();
            used.day = line.day;
            used.amounts[Period.DAY.ordinal()] = new long[]{line.dayBytes, line.dayCalls};
            used.amounts[Period.MONTH.ordinal()] = new long[]{line.monthBytes, line.monthCalls};
            targets.put(line.target, used);
        });
        return targets;
    }

    /** Records calls, and bytes in either direction. */
    public void recordUsage(String target, ZoneId zone, long bytes, long calls) {
        Optional<List<StoredUse>> due = count(target, zone, bytes, calls);
        // Saving waits for other nodes, so it happens outside the lock.
        due.ifPresent(this::save);
    }

    private synchronized Optional<List<StoredUse>> count(String target, ZoneId zone, long bytes, long calls) {
        Usage used = targets.computeIfAbsent(target, _ -> new Usage());
        used.rollOver(today(zone));
        for (long[] period : used.amounts) {
            period[Unit.BYTES.ordinal()] += bytes;
            period[Unit.CALLS.ordinal()] += calls;
        }
        if (System.nanoTime() - lastSavedAt <= SAVE_INTERVAL.toNanos()) {
            return Optional.empty();
        }
        lastSavedAt = System.nanoTime();
        return Optional.of(snapshot());
    }

    private LocalDate today(ZoneId zone) {
        return LocalDate.ofInstant(clock.instant(), zone);
    }

    /** Sums the usage of all nodes. */
    private Usage clusterUsage(String target, ZoneId zone) {
        if (System.nanoTime() - nextPeerRefresh >= 0) {
            others = ROWS.in(stateStore).all().entrySet().stream().filter(node -> !node.getKey().equals(ownRow))
                    .map(node -> read(node.getValue())).toList();
            nextPeerRefresh = System.nanoTime() + PEER_REFRESH_INTERVAL.toNanos();
        }
        Usage all = new Usage();
        all.day = today(zone);
        Stream.concat(Stream.of(targets), others.stream()).flatMap(node -> Stream.ofNullable(node.get(target)))
                .forEach(used -> {
                    used.rollOver(all.day);
                    all.add(used);
                });
        return all;
    }

    /** Returns the usage of each of a target's budgets. */
    public synchronized List<BudgetStatus> status(String target, TargetRateLimit rateLimit) {
        Usage used = clusterUsage(target, rateLimit.zone());
        return rateLimit.budget().stream().map(limit -> new BudgetStatus(limit.written(),
                (double) used.of(limit) / limit.max(),
                (limit.unit() == Unit.CALLS ? "%,d calls".formatted(used.of(limit)) : new DataSize(used.of(limit)))
                        + " of " + limit.written()))
                .toList();
    }

    synchronized Map<Budget.Limit, Double> spentBytes(String target, TargetRateLimit rateLimit) {
        Usage used = clusterUsage(target, rateLimit.zone());
        return rateLimit.budget().stream().filter(limit -> limit.unit() == Unit.BYTES).distinct()
                .collect(Collectors.toMap(
                        limit -> new Budget.Limit(Budget.Period.valueOf(limit.period().name()), (double) limit.max(),
                                Optional.empty(), limit.written()),
                        limit -> (double) used.of(limit)));
    }

    /** Whether a limit has less left than a full line has in flight. */
    public synchronized boolean isNearlyUsedUp(String target, TargetRateLimit rateLimit) {
        return rateLimit.budget().stream().anyMatch(limit -> limit.max() - clusterUsage(target, rateLimit.zone())
                .of(limit) < (limit.unit() == Unit.CALLS ? CALLS_IN_FLIGHT : BYTES_IN_FLIGHT));
    }

    /** Returns when the last exhausted budget resets; empty if none is exhausted. */
    public synchronized Optional<Instant> usedUpUntil(String target, TargetRateLimit rateLimit) {
        if (rateLimit.budget().isEmpty()) {
            return Optional.empty();
        }
        Usage used = clusterUsage(target, rateLimit.zone());
        return rateLimit.budget().stream().filter(limit -> used.of(limit) >= limit.max())
                .flatMap(limit -> Stream.of(switch (limit.period()) {
                    case DAY -> used.day.plusDays(1);
                    case MONTH -> used.day.withDayOfMonth(1).plusMonths(1);
                })).max(LocalDate::compareTo).map(day -> day.atStartOfDay(rateLimit.zone()).toInstant());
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
        if (!ROWS.in(stateStore).find(ownRow).orElse(List.of()).equals(usage)) {
            save(usage);
        }
    }

    private void save(List<StoredUse> usage) {
        try {
            ROWS.in(stateStore).put(ownRow, usage);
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
            Waits.join(Thread.ofVirtual().start(() -> save(usage)), SHUTDOWN_TIMEOUT);
        }
    }
}
