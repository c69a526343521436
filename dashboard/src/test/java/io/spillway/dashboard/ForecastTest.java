package io.spillway.dashboard;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.policy.JtebillGenerated;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.BillAnswer.Line;
import io.spillway.admin.BillAnswer.Room;
import io.spillway.admin.BillAnswer.Standing;
import io.spillway.admin.BillAnswer.Week;
import io.spillway.admin.WorkState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ForecastTest {
    private static final Instant NOW = Instant.parse("2026-12-21T12:00:00Z");
    private static final long GIB = 1L << 30;

    private static Forecast forecast(@Nullable Room room, Week... weeks) {
        List<Double> months = Stream.generate(() -> 20.0).limit(12).toList();
        Line total = new Line(null, null, null, null, null, 9, 9, 9, null, 1.5, months, 241.5, true, null, null, null,
                null);
        return new Forecast(
                new BillAnswer("id", WorkState.DONE, null, 9, 9, 9, NOW, "USD", List.of("list, 2026-10-15"), total,
                        List.of(), List.of(weeks), List.of(new Standing("cold", "aws:x:Y", 9, 4.0)), room, List.of(),
                        null,
                        null, List.of(), List.of(), List.of(), null),
                new Places(List.of("cold")));
    }

    private static Week week(int number, String action, long bytes, long expected) {
        return new Week("p", "r", action, "cold", number, 1, bytes, expected);
    }

    @Test
    void theHighestWeekFillsThePicture() {
        List<Forecast.Bar> bars = forecast(null, week(2, "tier to cold", 2 * GIB, GIB), week(5, "tier to cold", GIB, 0))
                .bars();

        assertThat(bars).hasSize(14);
        assertThat(bars.get(2).boxes()).extracting(Forecast.Box::expected).containsExactly(false, true);
        assertThat(bars.get(2).boxes().getLast().y()).isEqualTo("0.0");
        assertThat(bars.get(5).boxes()).singleElement().extracting(Forecast.Box::height).isEqualTo("53.3");
    }

    @Test
    void aBacklogIsTornAndFlattensNothing() {
        List<Forecast.Bar> bars = forecast(null, week(0, "tier to cold", 900 * GIB, 0), week(1, "tier to cold", GIB, 0))
                .bars();

        assertThat(bars.getFirst().torn()).isTrue();
        assertThat(bars.getFirst().boxes().getFirst().height()).isEqualTo("160.0");
        assertThat(bars.get(1).boxes().getFirst().height()).isEqualTo("160.0");
    }

    @Test
    void whatComesBackHasTheColourOfHere() {
        assertThat(forecast(null, week(3, "recall", GIB, 0)).bars().get(3).boxes().getFirst().target()).isNull();
    }

    @Test
    void thePictureIsASentenceToo() {
        assertThat(forecast(null, week(2, "tier to cold", 2 * GIB, GIB), week(3, "recall", GIB, 0)).sentence())
                .contains("2 GiB leave these disks, 1 GiB are recalled and 1 GiB more would follow");
        assertThat(forecast(null).sentence()).isEqualTo("No rule moves anything in the next 13 weeks.");
    }

    @Test
    void moneyIsWhatLiesThereAndWhatComes() {
        assertThat(forecast(new Room(0, null, null), week(2, "tier to cold", GIB, 0)).costs())
                .isEqualTo(
                        "Tiered data costs $4 a month. In a year it is $24 a month, and moving costs $2 until then.");
    }

    @Test
    void fullDisksHaveADay() {
        // The page uses the machine's zone, and omits the current year.
        ZonedDateTime full = ZonedDateTime.now(ZoneId.systemDefault()).plusYears(2).withMonth(3).withDayOfMonth(21);
        assertThat(forecast(new Room(GIB, full.toInstant(), null), week(1, "tier to cold", 1, 0)).room()).isEqualTo(
                "Without moves the disks are full on 21 Mar %s; with them not in these 13 weeks.", full.getYear());
        assertThat(forecast(new Room(0, null, null)).room()).isEmpty();
    }

    @Test
    void whatRulesDeleteIsNoMove() {
        Forecast forecast = forecast(null, week(0, "expire", 3 * GIB, 0), week(2, "tier to cold", GIB, 0));

        assertThat(forecast.sentence()).contains("1 GiB leave these disks and 3 GiB are deleted");
        assertThat(forecast.bars().getFirst().boxes().getFirst().words()).startsWith("3 GiB deleted by rule");
    }

    @Test
    void theEditorNamesDeletions() {
        Line rule = new Line("p", "old logs", "expire", "", null, 7, GIB, 0, null, 0, Collections.nCopies(12, 0.0), 0,
                true, null, null, null, null);
        Forecast forecast = new Forecast(
                new BillAnswer("id", WorkState.DONE, null, 9, 9, 9, NOW, "USD", List.of(), rule,
                        List.of(rule), List.of(), List.of(), null, List.of(), null, null, List.of(), List.of(),
                        List.of(), null),
                new Places(List.of()));

        assertThat(HostileNamesTest.page(out -> JtebillGenerated.render(out, null, HostileNamesTest.VISIT, forecast)))
                .contains("Deleted</dt><dd>1 GiB<", ">7 objects<", "Moved</dt><dd>0 B<");
    }
}
