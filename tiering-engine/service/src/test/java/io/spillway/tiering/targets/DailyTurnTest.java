package io.spillway.tiering.targets;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DailyTurnTest {
    private static final Instant START = Instant.parse("2027-01-05T10:00:00Z");

    @ParameterizedTest
    @CsvSource({"1,1,1", "5,5,1", "5,3,1", "14,14,7", "12,7,7"})
    void repeatedRehearsalsReachEveryPackOfAGroup(long budgets, int packs, long daysApart) {
        int runs = DailyTurn.of(budgets * 100, 100, START).groupSize();

        assertThat(IntStream.range(0, runs).map(run -> DailyTurn
                .of(budgets * 100, 100, START.plus(Duration.ofDays(run * daysApart))).positionAmong(packs)).distinct())
                .hasSize(packs);
        assertThat((long) runs).isBetween(budgets, budgets + 1);
    }
}
