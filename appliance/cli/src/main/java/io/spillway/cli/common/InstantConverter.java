package io.spillway.cli.common;

import java.time.Instant;

import io.spillway.policy.TimeText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a date, a relative time or an ISO instant. */
public final class InstantConverter implements ITypeConverter<Instant> {
    public static final String FORMATS_HELP = "a day (2027-08-01, from midnight UTC), a time from now (+90d)"
            + " or an instant"
            + " (2027-08-01T18:00:00Z)";

    @Override
    public Instant convert(String text) {
        return TimeText.parseWithUtcDays(text)
                .orElseThrow(() -> new TypeConversionException("\"" + text + "\" is not a time; write "
                        + FORMATS_HELP));
    }
}
