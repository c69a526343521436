package io.spillway.cli.common;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.Optional;

import io.spillway.policy.DurationText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A moment in the past: a time, or how long ago it was. */
public final class MomentConverter implements ITypeConverter<Instant> {
    public static final String FORMS = "such as 2026-12-24T18:00:00Z, \"2026-12-24 19:00\" in this machine's time zone, or 2h for two hours ago";

    @Override
    public Instant convert(String text) {
        String written = text.strip();
        Optional<Duration> ago = DurationText.parse(written.replaceFirst("\\s*ago$", ""));
        if (ago.isPresent()) {
            return Instant.now().minus(ago.get()).truncatedTo(ChronoUnit.MILLIS);
        }
        try {
            if (written.length() == "2026-12-24".length()) {
                return LocalDate.parse(written).atStartOfDay(ZoneId.systemDefault()).toInstant();
            }
            TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(written.replaceFirst(" ", "T"),
                    OffsetDateTime::from, LocalDateTime::from);
            return (time instanceof LocalDateTime local
                    ? local.atZone(ZoneId.systemDefault()).toInstant()
                    : Instant.from(time))
                    .truncatedTo(ChronoUnit.MILLIS);
        } catch (DateTimeException _) {
            throw new TypeConversionException("\"" + text + "\" is not a time; write one " + FORMS);
        }
    }
}
