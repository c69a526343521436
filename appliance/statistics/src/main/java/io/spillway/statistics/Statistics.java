package io.spillway.statistics;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.spillway.admin.StatisticsAnswer;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.functions.api.UsageSource;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.statistics.TimeSeries.Range;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.status.TierStatistics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples the cluster while this node is the leader, and reads the history. */
public final class Statistics implements UsageSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Statistics.class);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(Range.HOUR.step);
    /** A secondary that has never been complete is behind since 1970. */
    private static final Duration NEVER_COMPLETE = Duration.ofDays(3650);
    /** Without a quorum, the last write would delay the shutdown. */
    private static final Duration FINAL_SAVE_TIMEOUT = Duration.ofSeconds(1);

    private final BooleanSupplier leader;
    private final Supplier<List<String>> nodes;
    private final ClusterView view;
    private final TierStatistics census;
    private final PriceCatalog prices;
    private final Supplier<Optional<ReplicationLag>> replicationLag;
    private final Duration recoveryPointObjective;
    private final Clock clock;
    private final TimeSeries series;
    private final UsageLedger ledger;
    private final List<PeriodicTask> tasks;
    private volatile Optional<TierStatistics.Count> tiered = Optional.empty();
    private long sampled = System.nanoTime();

    /** @param nodes collects the {@link Traffic} of each node */
    public Statistics(StateStore rows, UsageLedger ledger, BooleanSupplier leader, Supplier<List<String>> nodes,
            ClusterView view,
            TierStatistics census, PriceCatalog prices,
            Supplier<Optional<ReplicationLag>> replicationLag, Duration recoveryPointObjective, Clock clock) {
        this.leader = leader;
        this.recoveryPointObjective = recoveryPointObjective;
        this.nodes = nodes;
        this.view = view;
        this.census = census;
        this.prices = prices;
        this.replicationLag = replicationLag;
        this.clock = clock;
        series = new TimeSeries(rows);
        this.ledger = ledger;
        // Counting can take minutes, and must not hold up the samples.
        tasks = List.of(PeriodicTask.diskBound("statistics-count", SAMPLE_INTERVAL.dividedBy(2), this::countTiered)
                .start(),
                PeriodicTask.of("statistics", SAMPLE_INTERVAL, this::sample).start());
    }

    private void countTiered() throws InterruptedException {
        try {
            tiered = leader.getAsBoolean() && !prices.places().isEmpty()
                    ? Optional.of(census.recent(tiered))
                    : Optional.empty();
        } catch (ObjectStoreException e) {
            LOG.debug("the objects in targets cannot be counted now", e);
        }
    }

    private void sample() {
        long before = sampled;
        sampled = System.nanoTime();
        if (!leader.getAsBoolean()) {
            series.dropUnsaved();
            return;
        }
        try {
            Sample traffic = nodes.get().stream().map(Sample::parse).reduce(
                    new Sample(clock.instant().getEpochSecond(), Map.of(Sample.SECONDS, (sampled - before) / 1e9)),
                    Sample::merge);
            if (series.add(ledger.extract(traffic).merge(new Sample(0, readGauges())))) {
                save();
            }
        } catch (ObjectStoreException e) {
            LOG.debug("the cluster cannot be sampled now", e);
        }
    }

    private Map<String, Double> readGauges() throws ObjectStoreException {
        Map<String, Double> values = new HashMap<>();
        Optional<TierStatistics.Count> count = tiered;
        count.ifPresent(counted -> counted.targets().forEach((target, held) -> {
            if (held.bytesOnlyThere() > 0) {
                values.put(Sample.TARGET + target, (double) held.bytesOnlyThere());
            }
        }));
        double away = values.values().stream().mapToDouble(Double::doubleValue).sum()
                + count.map(TierStatistics.Count::lostBytes).orElse(0L);
        // Until the first count, the tiered objects would appear to be local.
        if (count.isPresent() || prices.places().isEmpty()) {
            values.put(Sample.LOCAL,
                    Math.max(0, view.status().accounts().stream().mapToLong(AccountUsage::bytes).sum() - away));
        }
        count.flatMap(counted -> StorageCost.of(counted, prices))
                .filter(cost -> cost.monthly().complete() || cost.monthly().amount() > 0)
                .ifPresent(cost -> values.put(Sample.COST, cost.monthly().amount()));
        lag().ifPresent(seconds -> values.put(Sample.LAG, seconds));
        return values;
    }

    private Optional<Double> lag() {
        return replicationLag.get().map(ReplicationLag::behind).filter(lag -> lag.compareTo(NEVER_COMPLETE) < 0)
                .map(lag -> lag.toMillis() / 1000.0);
    }

    private void save() {
        try {
            series.save(clock.instant().getEpochSecond());
            ledger.save(clock.instant(), stored(tiered));
        } catch (ObjectStoreException e) {
            LOG.debug("the statistics cannot be saved now", e);
        }
    }

    private Optional<Map<UsageLedger.Item, Sample>> stored(Optional<TierStatistics.Count> count)
            throws ObjectStoreException {
        return count.isPresent() || prices.places().isEmpty()
                ? Optional.of(StorageCost.byAccount(view.status().accounts(), count, prices))
                : Optional.empty();
    }

    @Override
    public List<UsageEntry> of(YearMonth month) throws ObjectStoreException {
        return ledger.read(month, clock.instant(), stored(census.latest()));
    }

    public StatisticsAnswer read(Range range) {
        Instant now = clock.instant();
        long second = now.getEpochSecond();
        return new StatisticsAnswer(range.label(), range.step,
                series.read(range, range.oldest(second), second).stream().map(Statistics::point).toList(),
                census.latest().flatMap(count -> StorageCost.of(count, prices))
                        .map(cost -> cost.inMonth(series.read(Range.MONTH, 0, second), now)).orElse(null),
                replicationLag.get().isPresent(), lag().orElse(null), recoveryPointObjective.toSeconds());
    }

    private static StatisticsAnswer.Point point(Sample sample) {
        double seconds = sample.get(Sample.SECONDS);
        Map<String, Long> targets = new TreeMap<>();
        sample.values().forEach((name, value) -> {
            if (name.startsWith(Sample.TARGET)) {
                targets.put(name.substring(Sample.TARGET.length()), value.longValue());
            }
        });
        return new StatisticsAnswer.Point(Instant.ofEpochSecond(sample.at()), sample.get(Traffic.READS) / seconds,
                sample.get(Traffic.WRITES) / seconds, sample.get(Traffic.CLIENT_ERRORS) / seconds,
                sample.get(Traffic.SERVER_ERRORS) / seconds, sample.get(Traffic.RECEIVED) / seconds,
                sample.get(Traffic.SENT) / seconds, Traffic.quantile(sample, 0.5).orElse(null),
                Traffic.quantile(sample, 0.99).orElse(null),
                Optional.ofNullable(sample.values().get(Sample.LOCAL)).map(Double::longValue).orElse(null), targets,
                sample.values().get(Sample.COST), sample.values().get(Sample.LAG),
                sample.get(Traffic.IMPORTED) / seconds, sample.get(Traffic.TIERED) / seconds);
    }

    @Override
    public void close() {
        PeriodicTask.drain(tasks, FINAL_SAVE_TIMEOUT);
        if (leader.getAsBoolean()) {
            Waits.join(Thread.startVirtualThread(this::save), FINAL_SAVE_TIMEOUT);
        }
    }
}
