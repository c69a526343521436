package io.spillway.appliance.admin;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.exceptions.HttpStatusException;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.DurationText;
import io.spillway.policy.TimeText;

/** Parses request parameters into domain types. */
public final class Parameter {
    /** The first instant that has more than four digits in its year. */
    private static final Instant FIRST_FIVE_DIGIT_YEAR = Instant.parse("+10000-01-01T00:00:00Z");

    private Parameter() {}

    /** Parses a required value, and responds with 400 if it is missing or invalid. */
    public static <T> T read(Function<String, T> name, @Nullable String text) {
        if (text == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "the body lacks a field; /v1/openapi.yml has its form");
        }
        try {
            return name.apply(text);
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    static Duration parseDuration(String text) {
        return DurationText.parse(text).orElseThrow(() -> new HttpStatusException(HttpStatus.BAD_REQUEST,
                "\"" + text + "\" is not a valid duration; " + DurationText.SYNTAX_HINT));
    }

    /** Until when rules leave a recalled object here: an instant, or the word {@code forever}. */
    static Optional<Instant> parsePinnedUntil(@Nullable String text) {
        return RecallJobAnswer.FOREVER.equals(text) ? Optional.of(Transitions.FOREVER) : parseInstant(text);
    }

    /** Parses a time and truncates it to milliseconds, the directory's precision. */
    public static Optional<Instant> parseInstant(@Nullable String text) {
        if (text == null) {
            return Optional.empty();
        }
        Optional<Instant> at = TimeText.parseWithUtcDays(text)
                .filter(time -> !time.isBefore(Instant.EPOCH) && time.isBefore(FIRST_FIVE_DIGIT_YEAR));
        if (at.isPresent()) {
            return Optional.of(at.get().truncatedTo(ChronoUnit.MILLIS));
        }
        throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                "\"" + text
                        + "\" is not a valid instant of the years 1970 to 9999; write it like 2026-12-24T18:00:00Z");
    }
}
