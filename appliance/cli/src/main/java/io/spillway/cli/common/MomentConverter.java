package io.spillway.cli.common;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.spillway.policy.TimeText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a past time, given as a timestamp or as a duration ago. */
public final class MomentConverter implements ITypeConverter<Instant> {
    public static final String FORMATS_HELP = "such as 2026-12-24T18:00:00Z, \"2026-12-24 19:00\" in this machine's"
            + " time zone, or 2h for two hours ago";

    @Override
    public Instant convert(String text) {
        return TimeText.parse(text).or(() -> TimeText.parse(text + " ago"))
                .orElseThrow(() -> new TypeConversionException("\"" + text + "\" is not a time; write one "
                        + FORMATS_HELP))
                .truncatedTo(ChronoUnit.MILLIS);
    }
}
