package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.policy.TestPolicies;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.fact.Facts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What a bill expects and what it counts besides moves. */
class SimulationCountsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private static Simulation simulation(String... rules) {
        return new Simulation(TestPolicies.of(rules).policy(),
                new BillingTerms(NOW, Map.of(), Map.of(), Optional.empty(), Map.of(), 0,
                        new Growth.RecentTrend(), Optional.empty(), RemoteLayout.unpacked(Long.MAX_VALUE, 1), 0));
    }

    private static Facts written(int daysAgo, long size) {
        return Facts.of("media", "b", "k").withSize(size).withCreated(NOW.minus(Duration.ofDays(daysAgo)));
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 0", "0, 7, 0", "100, 1, 2800", "100, 7, 2800"})
    void aBulkImportIsNoTrend(long daily, int bulkDaysAgo, long in28Days) {
        Simulation steady = simulation("object.age > days(3) => { tier: warm }");
        Simulation bulk = simulation("object.age > days(3) => { tier: warm }");
        IntStream.range(0, 28).forEach(day -> steady.add(written(day, daily), Optional.empty(), Optional.empty()));
        bulk.add(written(bulkDaysAgo, 1_000_000), Optional.empty(), Optional.empty());
        bulk.add(written(bulkDaysAgo - 1, 1_000_000), Optional.empty(), Optional.empty());

        Bill bill = Simulation.bill(List.of(steady, bulk));

        assertThat(bill.recentIngestBytes()).isEqualTo(in28Days);
        assertThat(bill.weeks().stream().filter(week -> week.week() == 5).mapToLong(Bill.WeeklyMoves::expected).sum())
                .isEqualTo(7 * daily);
    }

    @Test
    void emptyObjectsAreDeletedToo() {
        Simulation simulation = simulation("object.age > days(3) => { expire: {} }");
        simulation.add(written(100, 0), Optional.empty(), Optional.empty());
        simulation.add(written(100, 5), Optional.empty(), Optional.empty());

        assertThat(Simulation.bill(List.of(simulation)).total().objects()).isEqualTo(2);
    }

    @Test
    void eachObjectIsDueByItsOwnMtime() {
        Simulation simulation = simulation("object.fileAge > days(730) => { tier: warm }");
        for (int days : new int[]{3000, 720, 10}) {
            simulation.add(written(100, 5).withMtime(NOW.minus(Duration.ofDays(days))), Optional.empty(),
                    Optional.empty());
        }
        simulation.add(written(100, 5), Optional.empty(), Optional.empty());

        Bill bill = Simulation.bill(List.of(simulation));

        assertThat(bill.weeks()).extracting(week -> week.week() + ": " + week.objects()).containsExactly("0: 1",
                "2: 1");
        assertThat(bill.warnings()).anyMatch(warning -> warning.contains("would match 0 by object.age"));
    }
}
