package io.spillway.gateway.s3.lock;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.DefaultRetention;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.xml.XmlInput;

/** Parses and formats object lock headers and documents, with S3's error codes and messages. */
public final class LockRules {
    private static final String MODE = "x-amz-object-lock-mode";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date";
    private static final String HOLD = "x-amz-object-lock-legal-hold";
    private static final String BYPASS = "x-amz-bypass-governance-retention";
    private static final String LOCK_ENABLED_HEADER = "x-amz-bucket-object-lock-enabled";
    /** Dates must have a four-digit year. */
    private static final Instant MAX_RETAIN_UNTIL = Instant.parse("9999-12-31T23:59:59Z");
    private static final int MAX_YEARS = 100;
    private static final int MAX_DAYS = 36_500;

    private LockRules() {}

    /** Returns the lock requested for a new object. */
    public static ObjectLock ofNewObject(Headers headers) throws S3Exception {
        Optional<String> mode = headers.getSingleValue(MODE);
        Optional<String> until = headers.getSingleValue(UNTIL);
        Optional<String> hold = headers.getSingleValue(HOLD);
        if (mode.isPresent() != until.isPresent()) {
            throw S3Exception.invalidArgument(mode.isPresent() ? UNTIL : MODE, "",
                    UNTIL + " and " + MODE + " must both be supplied");
        }
        Optional<Retention> retention = Optional.empty();
        if (mode.isPresent()) {
            retention = Optional.of(new Retention(
                    parseEnum(Mode.values(), mode.get(),
                            () -> S3Exception.invalidArgument(MODE, mode.get(), "Unknown wormMode directive.")),
                    parseDate(until.get(), () -> S3Exception.invalidArgument(UNTIL, until.get(),
                            "The retain until date must be provided in ISO 8601 format"))));
        }
        return new ObjectLock(retention, hold.isEmpty()
                ? Optional.empty()
                : Optional.of(parseEnum(LegalHold.values(), hold.get(), () -> S3Exception.invalidArgument(HOLD,
                        hold.get(),
                        "Legal Hold must be either of 'ON' or 'OFF'"))));
    }

    /** Returns whether a CreateBucket request enables object lock. */
    public static boolean isLockRequested(Headers headers) throws S3Exception {
        return parseBoolean(headers, LOCK_ENABLED_HEADER);
    }

    public static Bypass parseBypassHeader(Headers headers) throws S3Exception {
        return parseBoolean(headers, BYPASS) ? Bypass.GOVERNANCE : Bypass.NONE;
    }

    private static boolean parseBoolean(Headers headers, String name) throws S3Exception {
        String value = headers.getSingleValue(name).orElse("false");
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw S3Exception.invalidArgument(name, value, name + " is true or false, not " + value);
        }
        return value.equalsIgnoreCase("true");
    }

    /** Returns the response headers for an object's lock. */
    public static Map<String, String> toResponseHeaders(ObjectLock lock) {
        Map<String, String> headers = new LinkedHashMap<>();
        lock.retention().ifPresent(retention -> {
            headers.put(MODE, retention.mode().name());
            headers.put(UNTIL, HttpDates.formatForXml(retention.until()));
        });
        lock.hold().ifPresent(hold -> headers.put(HOLD, hold.name()));
        return headers;
    }

    static LegalHold legalHold(byte[] document) throws S3Exception {
        String status = readChildTexts(XmlInput.open(document, "LegalHold"), "Status").getOrDefault("Status", "");
        return parseEnum(LegalHold.values(), status, () -> XmlInput.malformed("Status is ON or OFF, not " + status));
    }

    /** An empty document ends the retention. */
    static Optional<Retention> parseRetention(byte[] document) throws S3Exception {
        Map<String, String> parts = readChildTexts(XmlInput.open(document, "Retention"), "Mode", "RetainUntilDate");
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        String until = parts.getOrDefault("RetainUntilDate", "");
        return Optional.of(new Retention(parseMode(parts), parseDate(until,
                () -> XmlInput.malformed("RetainUntilDate is a date such as 2030-01-01T00:00:00Z, not " + until))));
    }

    static ObjectLock.Settings parseLockConfiguration(byte[] document) throws S3Exception {
        boolean enabled = false;
        Optional<DefaultRetention> retention = Optional.empty();
        XmlInput xml = XmlInput.open(document, "ObjectLockConfiguration");
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "ObjectLockEnabled" -> enabled = xml.text().strip().equals("Enabled");
                case "Rule" -> {
                    while (xml.nextChild()) {
                        if (!xml.name().equals("DefaultRetention") || retention.isPresent()) {
                            throw XmlInput.malformed("a Rule holds one DefaultRetention and nothing else");
                        }
                        retention = Optional.of(defaultRetention(readChildTexts(xml, "Mode", "Days", "Years")));
                    }
                }
                case String other -> throw XmlInput.malformed("unknown element " + other);
            }
        }
        if (!enabled) {
            throw XmlInput.malformed("ObjectLockEnabled must be Enabled");
        }
        return new ObjectLock.Settings(retention);
    }

    private static DefaultRetention defaultRetention(Map<String, String> parts) throws S3Exception {
        Mode mode = parseMode(parts);
        if (parts.containsKey("Days") == parts.containsKey("Years")) {
            throw XmlInput.malformed("a DefaultRetention needs either Days or Years, and not both");
        }
        boolean years = parts.containsKey("Years");
        String text = parts.getOrDefault(years ? "Years" : "Days", "");
        if (!text.matches("-?[0-9]{1,9}")) {
            throw XmlInput.malformed("a period is a number, not " + text);
        }
        int length = Integer.parseInt(text);
        if (length < 1) {
            throw new S3Exception(S3ErrorCode.INVALID_RETENTION_PERIOD,
                    "Default retention period must be a positive integer value.");
        }
        if (length > (years ? MAX_YEARS : MAX_DAYS)) {
            throw new S3Exception(S3ErrorCode.INVALID_RETENTION_PERIOD,
                    "Default retention period is too large: at most "
                            + MAX_YEARS + " years or " + MAX_DAYS + " days.");
        }
        return new DefaultRetention(mode, years ? Period.ofYears(length) : Period.ofDays(length));
    }

    private static Mode parseMode(Map<String, String> parts) throws S3Exception {
        String mode = parts.getOrDefault("Mode", "");
        return parseEnum(Mode.values(), mode, () -> XmlInput.malformed("Mode is GOVERNANCE or COMPLIANCE, not "
                + mode));
    }

    /** Reads the current element's children, each of which may appear once. */
    private static Map<String, String> readChildTexts(XmlInput xml, String... allowed) throws S3Exception {
        Map<String, String> found = new LinkedHashMap<>();
        while (xml.nextChild()) {
            String name = xml.name();
            if (!Arrays.asList(allowed).contains(name) || found.put(name, xml.text().strip()) != null) {
                throw XmlInput.malformed("one each of " + String.join(", ", allowed) + " is expected, not " + name);
            }
        }
        return found;
    }

    /** Parses a constant case-sensitively, as S3 does. */
    private static <E extends Enum<E>> E parseEnum(E[] values, String name, Supplier<S3Exception> otherwise)
            throws S3Exception {
        return Arrays.stream(values).filter(value -> value.name().equals(name)).findFirst().orElseThrow(otherwise);
    }

    private static Instant parseDate(String text, Supplier<S3Exception> otherwise) throws S3Exception {
        try {
            Instant date = OffsetDateTime.parse(text).toInstant().truncatedTo(ChronoUnit.MILLIS);
            if (!date.isAfter(MAX_RETAIN_UNTIL)) {
                return date;
            }
        } catch (DateTimeException _) {
            // A malformed date gets the same error below as one too far ahead.
        }
        throw otherwise.get();
    }
}
