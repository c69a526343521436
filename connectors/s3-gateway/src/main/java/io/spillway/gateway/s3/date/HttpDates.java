package io.spillway.gateway.s3.date;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Date;
import java.util.Locale;
import java.util.Optional;

import io.netty.handler.codec.DateFormatter;

/** Formats and parses the timestamps of headers and XML. */
public final class HttpDates {
    private static final DateTimeFormatter HEADER = DateTimeFormatter
            .ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter XML = new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.US);

    private HttpDates() {}

    public static String formatForHeader(Instant instant) {
        return HEADER.format(instant);
    }

    public static String formatForXml(Instant instant) {
        return XML.format(instant);
    }

    /**
     * Parses the date of a conditional header. Returns empty if it is invalid, since HTTP says to ignore the header
     * then.
     */
    public static Optional<Instant> parse(String text) {
        try {
            return Optional.of(ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /** Parses an HTTP date, including the obsolete RFC 850 and asctime formats. */
    public static Optional<Instant> parseAnyFormat(String text) {
        return Optional.ofNullable(DateFormatter.parseHttpDate(text)).map(Date::toInstant);
    }
}
