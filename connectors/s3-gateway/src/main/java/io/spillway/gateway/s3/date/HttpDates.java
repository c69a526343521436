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
import java.util.regex.Pattern;

import io.netty.handler.codec.DateFormatter;

/** Formats and parses the timestamps of headers and XML. */
public final class HttpDates {
    private static final DateTimeFormatter HEADER = DateTimeFormatter
            .ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter XML = new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.US);

    private static final Pattern TIME_OF_DAY = Pattern.compile("\\d:\\d\\d:\\d");

    private HttpDates() {}

    public static String formatForHeader(Instant instant) {
        return HEADER.format(instant);
    }

    public static String formatForXml(Instant instant) {
        return XML.format(instant);
    }

    /** Parses a date in the format of RFC 1123, or returns empty. */
    public static Optional<Instant> parse(String text) {
        try {
            return Optional.of(ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /**
     * Parses the date of a conditional header, including the obsolete RFC 850 and asctime formats. Returns empty unless
     * the text is one date, since HTTP says to ignore the header then.
     */
    public static Optional<Instant> parseAnyFormat(String text) {
        // Netty ignores a zone offset, and everything after the first date.
        return parse(text).or(() -> Optional.of(text).filter(_ -> TIME_OF_DAY.matcher(text).results().count() == 1)
                .map(DateFormatter::parseHttpDate).map(Date::toInstant));
    }
}
