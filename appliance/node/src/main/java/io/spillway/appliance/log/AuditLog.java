package io.spillway.appliance.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import io.spillway.admin.AuditAnswer;
import io.spillway.appliance.log.LineEncoder.StructuredEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the change requests of known callers to the admin API, whether or not they succeeded. */
public final class AuditLog {
    static final String LOGGER_NAME = "spillway.audit";
    static final String FILE_NAME = "audit.log";
    private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);
    private static final int TAIL_BYTES = AuditReplica.MAX_CHARACTERS;
    private static final AtomicLong LAST_MILLIS = new AtomicLong();
    /** A named value: {@code who=anna} in text, {@code "who":"anna"} in JSON. */
    private static final Pattern NAMED_VALUE_PATTERN = Pattern
            .compile("\"?([a-zA-Z][a-zA-Z0-9.]*)\"?[=:](\"(?:[^\"\\\\]|\\\\.)*+\"|(?<==)\\S+|[^\\s,}]+)");

    private AuditLog() {}

    /**
     * Returns whether the queue can accept another entry. If not, the change must be refused, so that none goes
     * unrecorded.
     */
    public static boolean hasCapacity() {
        Iterator<Appender<ILoggingEvent>> appenders = ((ch.qos.logback.classic.Logger) LOG).iteratorForAppenders();
        while (appenders.hasNext()) {
            if (appenders.next() instanceof QueuedAppender queue && !queue.hasCapacity()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Writes a line, and returns it as {@link #readLatest} will read it.
     *
     * @param who the name of the administration key
     * @param what method and route
     * @param on what was changed, by name, and its new limits; never a secret
     * @param status of the answer
     */
    public static AuditAnswer.Change write(String who, String what, Map<String, String> on, int status, String client) {
        var logger = (ch.qos.logback.classic.Logger) LOG;
        var event = new LoggingEvent(LOGGER_NAME, logger, Level.INFO, "change", null,
                new Object[]{new Change(who, what, on, status, client)});
        // Replicas deduplicate equal lines, so each gets a unique millisecond. Timestamps follow a clock that was set
        // back.
        event.setTimeStamp(LAST_MILLIS.accumulateAndGet(event.getTimeStamp(),
                (last, now) -> now > last || now < last - 1000 ? now : last + 1));
        if (logger.isInfoEnabled()) {
            logger.callAppenders(event);
        }
        return read(new String(new LineEncoder(false).encode(event), StandardCharsets.UTF_8)).orElseThrow();
    }

    /**
     * The newest lines of the log in this folder, newest first, at most so many; none if there is no log yet. They are
     * read back from either form, and what {@link LineEncoder} escapes stays escaped but for quotes.
     */
    public static List<AuditAnswer.Change> readLatest(Path folder, int limit) throws IOException {
        List<AuditAnswer.Change> changes = new ArrayList<>();
        for (String file : List.of(FILE_NAME, FILE_NAME + ".1")) {
            if (changes.size() < limit && Files.isRegularFile(folder.resolve(file))) {
                tail(folder.resolve(file)).lines().toList().reversed().stream().map(AuditLog::read)
                        .flatMap(Optional::stream).limit(limit - changes.size()).forEach(changes::add);
            }
        }
        return changes;
    }

    /** The last complete lines of a file. */
    private static String tail(Path file) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            long begin = Math.max(0, channel.size() - TAIL_BYTES);
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(TAIL_BYTES, channel.size()));
            channel.position(begin);
            while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
                // One read may bring less than there is.
            }
            String text = StandardCharsets.UTF_8.decode(bytes.flip()).toString();
            return text.substring(begin == 0 ? 0 : text.indexOf('\n') + 1, text.lastIndexOf('\n') + 1);
        }
    }

    private static Optional<AuditAnswer.Change> read(String line) {
        Map<String, String> values = new LinkedHashMap<>();
        Matcher value = NAMED_VALUE_PATTERN.matcher(line);
        while (value.find()) {
            String text = value.group(2);
            values.put(value.group(1), text.startsWith("\"")
                    ? text.substring(1, text.length() - 1).replace("\\\"", "\"").replace("\\\\", "\\")
                    : text);
        }
        if (!values.containsKey("who")) {
            return Optional.empty();
        }
        String on = values.entrySet().stream().filter(entry -> entry.getKey().startsWith("on."))
                .map(entry -> entry.getKey().substring("on.".length()) + " " + entry.getValue())
                .collect(Collectors.joining(", "));
        return Optional.of(new AuditAnswer.Change(values.getOrDefault("time", line.split(" ", 2)[0]),
                values.getOrDefault("who", ""), values.getOrDefault("what", ""), on,
                values.getOrDefault("result", "") + " (" + values.getOrDefault("status", "") + ")",
                values.getOrDefault("client", ""), null));
    }

    private record Change(String who, String what, Map<String, String> on, int status, String client)
            implements
                StructuredEntry {
        @Override
        public Map<String, Object> values() {
            Map<String, Object> values = new LinkedHashMap<>();
            values.put("who", who);
            values.put("what", what);
            on.forEach((name, value) -> values.put("on." + name, value));
            values.put("result", status < 400 ? "done" : "refused");
            values.put("status", status);
            values.put("client", client);
            return values;
        }
    }
}
