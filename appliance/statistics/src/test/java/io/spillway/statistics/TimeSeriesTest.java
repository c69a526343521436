package io.spillway.statistics;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.cluster.api.registry.StateStore;
import io.spillway.policy.price.Money;
import io.spillway.statistics.TimeSeries.Range;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

class TimeSeriesTest {
    private static final long START = Instant.parse("2027-04-01T00:00:00Z").getEpochSecond();
    private final StateStore rows = new StateStore.InMemoryStateStore();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyRangeAgreesWithTheRawSamplesAcrossOutagesAndRestarts(long seed) throws Exception {
        Random random = new Random(seed);
        List<Sample> raw = new ArrayList<>();
        long now = START;
        for (int run = 0; run < 400; run++) {
            TimeSeries series = new TimeSeries(rows);
            now += random.nextLong(1L << random.nextInt(23));
            for (int i = random.nextInt(12); i >= 0; i--) {
                now += 10;
                raw.add(new Sample(now, Map.of(Traffic.READS, (double) random.nextInt(99), Sample.LAG,
                        random.nextDouble(), Sample.LOCAL, (double) now)));
                if (series.add(raw.getLast())) {
                    series.save(now);
                }
            }
            Range range = Range.values()[run % 4];
            long since = range.oldest(now);
            assertThat(series.read(range, since, now)).isEqualTo(raw.stream().filter(sample -> sample.at() >= since)
                    .collect(Collectors.groupingBy(sample -> range.floor(sample.at()), TreeMap::new,
                            Collectors.toList()))
                    .entrySet().stream().map(slot -> expected(slot.getKey(), slot.getValue())).toList());
            series.save(now);
        }
        assertThat(now - START).isGreaterThan(Duration.ofDays(400).toSeconds());
        assertThat(rows.list("")).hasSizeLessThanOrEqualTo(235);
    }

    private static Sample expected(long at, List<Sample> raw) {
        return new Sample(at, Map.of(Traffic.READS, raw.stream().mapToDouble(one -> one.get(Traffic.READS)).sum(),
                Sample.LAG, raw.stream().mapToDouble(one -> one.get(Sample.LAG)).max().orElseThrow(), Sample.LOCAL,
                raw.getLast().get(Sample.LOCAL)));
    }

    @Test
    void recordingContinuesAfterTheClockWasAhead() throws Exception {
        TimeSeries series = new TimeSeries(rows);
        for (long now : List.of(START + 9_000_000, START + 9_900_000, START, START + 90_000)) {
            series.add(new Sample(now, Map.of(Traffic.READS, 1.0)));
            series.save(now);
        }
        assertThat(series.read(Range.YEAR, 0, START + 90_000)).extracting(Sample::at).containsExactly(START,
                START + 86_400);
    }

    @Test
    void theMonthAccruesWhatWasStoredOnEachDay() {
        var cost = new StorageCost("USD", Money.of(60), Optional.empty()).inMonth(
                List.of(new Sample(START - 86_400, Map.of(Sample.COST, 30.0)),
                        new Sample(START + 864_000, Map.of(Sample.COST, 60.0))),
                Instant.parse("2027-04-16T00:00:00Z"));
        assertThat(cost.soFar()).isEqualTo(20);
        assertThat(cost.thisMonth()).isEqualTo(50);
    }

    @Test
    void quantilesFallIntoTheirBins() {
        Sample sample = Sample.parse("0 +t10=98 +t20=2");
        assertThat(Traffic.quantile(sample, 0.5).orElseThrow()).isBetween(512e-6, 1024e-6);
        assertThat(Traffic.quantile(sample, 0.99).orElseThrow()).isCloseTo(0.74, within(0.01));
        assertThat(Traffic.quantile(Sample.parse("0"), 0.5)).isEmpty();
    }
}
