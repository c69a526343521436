package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.bill.Bill.Week;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Four weeks brought 400 bytes, so each brings 100. */
class RoomTest {
    private static final Instant NOW = Instant.parse("2026-12-21T00:00:00Z");

    private static Room room(long free, Week... weeks) {
        return Room.of(
                new Bill(9, 900, 400, Bill.Sum.of(List.of()), List.of(), List.of(weeks), List.of(), List.of(),
                        List.of(), Prognosis.NONE),
                NOW, free);
    }

    private static Week out(int week, long bytes, long expected) {
        return new Week("p", "r", new Action.Tier("cold", Duration.ZERO), "cold", week, 1, bytes, expected);
    }

    @Test
    void withoutMovesTheDisksAreFullWhenWhatComesHasTakenTheRoom() {
        Room room = room(250);

        assertThat(room.weekly()).isEqualTo(100);
        assertThat(room.staying()).hasValue(NOW.plus(Duration.ofHours(420)));
        assertThat(room.moving()).isEqualTo(room.staying());
    }

    @Test
    void whatLeavesMakesRoom() {
        assertThat(room(250, out(0, 300, 0)).moving()).hasValue(NOW.plus(Duration.ofHours(924)));
        assertThat(room(250, out(2, 900, 900)).moving()).isEmpty();
        assertThat(room(250, out(2, 900, 900)).staying()).isPresent();
    }

    @Test
    void whatComesBackTakesRoom() {
        Week back = new Week("p", "r", new Action.Recall(), "cold", 1, 1, 200, 0);

        assertThat(room(250, back).moving().orElseThrow()).isBefore(room(250).moving().orElseThrow());
    }

    @Test
    void nothingIsFullWhereNothingComes() {
        Room room = Room.of(
                new Bill(0, 0, 0, Bill.Sum.of(List.of()), List.of(), List.of(), List.of(), List.of(), List.of(),
                        Prognosis.NONE),
                NOW,
                1);

        assertThat(room.staying()).isEmpty();
        assertThat(room.moving()).isEmpty();
    }
}
