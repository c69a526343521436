package io.spillway.policy;

import java.time.Duration;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({"0s, PT0S, 0 seconds", "90s, PT90S, 1 minute 30 seconds", "30m, PT30M, 30 minutes",
            "25h, PT25H, 1 day 1 hour", "7d, PT168H, 7 days", "1y, P365D, 365 days", "100y, P36500D, 36500 days"})
    void aDurationIsReadAndWrittenAsPeopleDo(String text, Duration duration, String written) {
        assertThat(DurationText.parse(text)).contains(duration);
        assertThat(DurationText.format(duration)).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7", "d", "-1d", "7 d", "7D", "1.5h", "101y", "36501d", "9999999999s", "٣d", "PT7H"})
    void whatIsNoDurationIsRefused(String text) {
        assertThat(DurationText.parse(text)).isEmpty();
    }
}
