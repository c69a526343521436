package io.spillway.appliance.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AuditAnswer.Change;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.datadirectory.PrivateFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's copy of the newest audit entries of all nodes. It is a set of lines that merges by union, so copies
 * converge without a leader or a quorum. A line holds time, node, who, what, on, result, client and a CRC-32C,
 * separated by tabs.
 */
public final class AuditReplica {
    /** About 20,000 entries. They are held in memory, and fit one call between nodes. */
    public static final int MAX_CHARACTERS = 4 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(AuditReplica.class);

    private final Path file;
    private final int limit;
    private final NavigableSet<String> lines = new TreeSet<>();
    private long totalCharacters;
    /** Characters that may be appended before the file is rewritten. None while its end may be torn. */
    private long charactersUntilRewrite;

    /** @param limit in characters; the file takes up to twice as many */
    public AuditReplica(Path file, int limit) {
        this.file = file;
        this.limit = limit;
        try {
            if (Files.exists(file)) {
                var _ = insert(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be read, and is refilled from the other nodes: {}", file, e.toString());
        }
    }

    /** The line of an entry, whose control characters the audit log has escaped. */
    public static String formatEntry(Change change, String node) {
        // Lines sort by time only if whole seconds have a fraction too.
        String time = change.time().contains(".") ? change.time() : change.time().replace("Z", ".000Z");
        return withChecksum(String.join("\t", time, node, change.who(), change.what(), change.on(), change.result(),
                change.client()) + "\t") + "\n";
    }

    private static String withChecksum(String fields) {
        return fields + Integer.toHexString(Digests.crc32c(StandardCharsets.UTF_8.encode(fields)));
    }

    /**
     * Adds lines durably, and skips damaged ones. After a failure they stay in memory, and the next call stores them.
     */
    public synchronized void merge(String text) throws IOException {
        String added = insert(text);
        long left = charactersUntilRewrite - added.length();
        charactersUntilRewrite = 0;
        if (left <= 0) {
            PrivateFile.write(file, text());
            left = limit;
        } else if (!added.isEmpty()) {
            Files.write(file, added.getBytes(StandardCharsets.UTF_8), StandardOpenOption.APPEND,
                    StandardOpenOption.DSYNC);
        }
        charactersUntilRewrite = left;
    }

    private String insert(String text) {
        var added = new StringBuilder();
        for (String line : text.lines().toList()) {
            if (line.contains("\t") && withChecksum(line.substring(0, line.lastIndexOf('\t') + 1)).equals(line)
                    && lines.add(line)) {
                totalCharacters += line.length() + 1;
                added.append(line).append('\n');
            }
        }
        // The line that crosses the limit stays. Otherwise a shorter, older one would fit in its place, and copies
        // would differ.
        while (!lines.isEmpty() && totalCharacters - lines.getFirst().length() - 1 >= limit) {
            totalCharacters -= lines.removeFirst().length() + 1;
        }
        return added.toString();
    }

    public synchronized String text() {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    /** Equal for copies with the same lines. */
    public synchronized String fingerprint() {
        return totalCharacters + "/" + lines.hashCode();
    }

    public synchronized Stream<Change> newestFirst() {
        return List.copyOf(lines.reversed()).stream().map(line -> line.split("\t", -1))
                .map(field -> new Change(field[0], field[2], field[3], field[4], field[5], field[6], field[1]));
    }
}
