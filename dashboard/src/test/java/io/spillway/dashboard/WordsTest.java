package io.spillway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;

import io.spillway.dashboard.Places.Part;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Numbers, times and bands. */
class WordsTest {
    private static final ZonedDateTime NOW = ZonedDateTime.of(2026, 12, 17, 14, 2, 0, 0, ZoneId.of("Europe/Paris"));

    @ParameterizedTest
    @CsvSource({"0, 100, 0 %", "1, 1000, under 1 %", "50, 100, 50 %", "999, 1000, over 99 %", "100, 100, 100 %",
            "0, 0, unknown"})
    void aPartIsNeverShownAsNothingNorAsAll(long part, long whole, String text) {
        assertThat(Words.percent(part, whole)).isEqualTo(text);
    }

    @Test
    void countsAreInFullUpToTenMillion() {
        assertThat(Words.count(9_999_999)).isEqualTo("9,999,999");
        assertThat(Words.count(12_400_000)).isEqualTo("12.4 million");
        assertThat(Words.count(1, "object")).isEqualTo("1 object");
        assertThat(Words.count(0, "object")).isEqualTo("0 objects");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-17T08:05:00Z | 09:05 CET
            2026-12-17T23:30:00Z | tomorrow 00:30 CET
            2026-12-16T08:05:00Z | yesterday 09:05 CET
            2026-03-01T08:05:00Z | 1 March, 09:05 CET
            2027-03-01T08:05:00Z | 1 March 2027
            1970-01-01T00:00:00Z | always
            """)
    void timesNameTheDayOnlyIfItIsNotToday(Instant at, String text) {
        assertThat(Words.formatTime(at, NOW)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"0, 0.0 s", "450, 0.5 s", "12000, 12 s", "119000, 119 s", "300000, 5 min", "7200000, 2 h",
            "172800000, 2 days"})
    void lengthsOfTimeAreInTheirLargestUnit(long millis, String text) {
        assertThat(Words.duration(Duration.ofMillis(millis))).isEqualTo(text);
    }

    @Test
    void instantsOfTheApiAreSaidForPeople() {
        // Pages show the day in the node's time zone.
        Instant midday = LocalDateTime.parse("2047-10-18T12:53:06.674").atZone(ZoneId.systemDefault()).toInstant();
        assertThat(Words.formatEmbeddedTimes("legal hold, governance until " + midday))
                .isEqualTo("legal hold, governance until 18 October 2047");
        assertThat(Words.formatEmbeddedTimes("is being restored")).isEqualTo("is being restored");
        assertThat(Words.formatEmbeddedTimes("rollback photos --to 2047-10-18T12:53:06.674Z"))
                .as("a command must still run")
                .endsWith("--to 2047-10-18T12:53:06.674Z");
    }

    @Test
    void aPlaceThatHoldsLittleIsStillSeen() {
        Places places = new Places(List.of("cold", "b2"));
        var band = places.band(List.of(new Part(null, 1L << 40), new Part("b2", 0), new Part("cold", 1)));

        assertThat(band.stripes()).extracting(stripe -> stripe.part().name()).containsExactly("Local", "cold");
        assertThat(band.stripes().getLast().width()).isEqualTo("0.4%");
        assertThat(band.words()).isEqualTo("1 TiB Local, 0 B b2 and 1 B cold");
    }

    @Test
    void coloursComeAgainStriped() {
        Places places = new Places(List.of("a", "b", "c", "d", "e"));
        assertThat(places.cssClass(null)).isEqualTo("place-0");
        assertThat(places.cssClass("d")).isEqualTo("place-4");
        assertThat(places.stripePatternUrl("d")).isNull();
        assertThat(places.cssClass("e")).isEqualTo("striped");
        assertThat(places.stripePatternUrl("e")).isEqualTo("url(#stripes-1)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    give them with --target a=P:R:C --target b=P:R:C, or permanently with: spillway target prices set | give them under "Enter prices"
                    it is elsewhere; add --region eu-west-1 | it is elsewhere; enter the region eu-west-1
                    run: spillway target add cold --region x | run: spillway target add cold --region x
                    """)
    void remediesNameFieldsInsteadOfOptions(String message, String shown) {
        assertThat(Remedies.forPage(message)).isEqualTo(shown);
    }
}
