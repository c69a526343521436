package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.WeeklyMoves;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Four weeks brought 400 bytes, so each brings 100. */
class RoomTest {
    private static final Instant NOW = Instant.parse("2026-12-21T00:00:00Z");

    private static DiskFullForecast room(long free, WeeklyMoves... weeks) {
        return DiskFullForecast.of(
                new Bill(9, 900, 400, Bill.CostSummary.of(List.of()), List.of(), List.of(weeks), List.of(), List.of(),
                        List.of(), Prognosis.NONE),
                NOW, free);
    }

    private static WeeklyMoves out(int week, long bytes, long expected) {
        return new WeeklyMoves("p", "r", new Action.Tier("cold", Duration.ZERO), "cold", week, 1, bytes, expected);
    }

    @Test
    void withoutMovesTheDisksAreFullWhenWhatComesHasTakenTheRoom() {
        DiskFullForecast room = room(250);

        assertThat(room.weeklyIngestBytes()).isEqualTo(100);
        assertThat(room.fullWithoutMoves()).hasValue(NOW.plus(Duration.ofHours(420)));
        assertThat(room.fullWithMoves()).isEqualTo(room.fullWithoutMoves());
    }

    @Test
    void whatLeavesMakesRoom() {
        assertThat(room(250, out(0, 300, 0)).fullWithMoves()).hasValue(NOW.plus(Duration.ofHours(924)));
        assertThat(room(250, out(2, 900, 900)).fullWithMoves()).isEmpty();
        assertThat(room(250, out(2, 900, 900)).fullWithoutMoves()).isPresent();
    }

    @Test
    void whatComesBackTakesRoom() {
        WeeklyMoves back = new WeeklyMoves("p", "r", new Action.Recall(), "cold", 1, 1, 200, 0);

        assertThat(room(250, back).fullWithMoves().orElseThrow()).isBefore(room(250).fullWithMoves().orElseThrow());
    }

    @Test
    void nothingIsFullWhereNothingComes() {
        DiskFullForecast room = DiskFullForecast.of(
                new Bill(0, 0, 0, Bill.CostSummary.of(List.of()), List.of(), List.of(), List.of(), List.of(), List.of(),
                        Prognosis.NONE),
                NOW,
                1);

        assertThat(room.fullWithoutMoves()).isEmpty();
        assertThat(room.fullWithMoves()).isEmpty();
    }
}
