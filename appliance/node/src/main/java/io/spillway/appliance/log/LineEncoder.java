package io.spillway.appliance.log;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;

/**
 * One line for each event, as text or as a flat JSON object. Control characters are escaped, so that nobody can forge a
 * line with a chosen name.
 * Logback's {@code JsonEncoder} cannot write the documented flat fields, and its patterns do not escape text.
 */
final class LineEncoder extends EncoderBase<ILoggingEvent> {
    private static final byte[] NOTHING = new byte[0];

    private final boolean json;

    LineEncoder(boolean json) {
        this.json = json;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(256);
        Object[] arguments = event.getArgumentArray();
        Map<String, Object> values = arguments != null && arguments.length == 1
                && arguments[0] instanceof StructuredEntry made
                        ? made.values()
                        : Map.of();
        if (json) {
            appendAsJson(event, values, line);
        } else {
            appendAsText(event, values, line);
        }
        return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }

    private static void appendAsText(ILoggingEvent event, Map<String, Object> values, StringBuilder line) {
        line.append(time(event));
        if (values.isEmpty()) {
            line.append(' ').append(event.getLevel()).append(' ').append(shortName(event.getLoggerName())).append(": ");
            escape(event.getFormattedMessage(), line);
            if (event.getThrowableProxy() != null) {
                // Its message may hold anything, so each line is indented: none can begin like that of another event.
                ThrowableProxyUtil.asString(event.getThrowableProxy()).lines().map(String::strip)
                        .filter(text -> !text.isEmpty()).forEach(text -> escape(text, line.append("\n\t")));
            }
        }
        values.forEach((name, value) -> {
            line.append(' ').append(name).append('=');
            String text = value.toString();
            if (isOneWord(text)) {
                line.append(text);
            } else {
                quote(text, line);
            }
        });
    }

    /** Returns whether the text is safe to log without quotes. */
    private static boolean isOneWord(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c >= 0x7f || c == '=' || c == '"' || c == '\\') {
                return false;
            }
        }
        return !text.isEmpty();
    }

    private static void appendAsJson(ILoggingEvent event, Map<String, Object> values, StringBuilder line) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("time", time(event));
        if (values.isEmpty()) {
            all.put("level", event.getLevel());
            all.put("logger", event.getLoggerName());
            all.put("message", event.getFormattedMessage());
            if (event.getThrowableProxy() != null) {
                all.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        }
        all.putAll(values);
        char before = '{';
        for (Map.Entry<String, Object> entry : all.entrySet()) {
            line.append(before).append('"').append(entry.getKey()).append("\":");
            if (entry.getValue() instanceof Number) {
                line.append(entry.getValue());
            } else {
                quote(entry.getValue().toString(), line);
            }
            before = ',';
        }
        line.append('}');
    }

    private static Instant time(ILoggingEvent event) {
        return Instant.ofEpochMilli(event.getTimeStamp());
    }

    private static String shortName(String logger) {
        return logger.substring(logger.lastIndexOf('.') + 1);
    }

    private static void quote(String text, StringBuilder line) {
        line.append('"');
        escape(text, line);
        line.append('"');
    }

    private static void escape(String text, StringBuilder line) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> line.append('\\').append(c);
                case '\n' -> line.append("\\n");
                case '\t' -> line.append("\\t");
                default -> {
                    if (c < ' ' || (c >= 0x7f && c < 0xa0) || c == 0x2028 || c == 0x2029) {
                        line.append("\\u%04x".formatted((int) c));
                    } else {
                        line.append(c);
                    }
                }
            }
        }
    }

    /** A structured log entry. The writer thread builds its fields, so they add no request latency. */
    interface StructuredEntry {
        /** Returns the fields in output order, as strings or numbers. */
        Map<String, Object> values();
    }
}
