package io.spillway.tier.audit;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

import io.spillway.cluster.api.change.ContainerRef;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the directory's references to a target into listing order. It uses an external merge sort, because there may be
 * ten million.
 */
final class ReferenceSorter implements AutoCloseable {
    /** One run takes about 20 MB of memory. */
    private static final int DEFAULT_RUN_SIZE = 50_000;

    private final Path folder;
    private final int runSize;
    private final List<String> lines = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();
    private final List<Run> openRuns = new ArrayList<>();
    private final PriorityQueue<Run> runs = new PriorityQueue<>(Comparator.comparing(Run::line,
            ReferenceSorter::compare));

    /**
     * A reference to a remote object, which must exist if versions point to it.
     *
     * @param key the key below the target's prefix
     * @param generation its string form; empty matches any generation
     */
    record Reference(String key, String generation, Optional<Required> required) {
        /**
         * A remote object that versions point to.
         *
         * @param id its row ID in the container
         * @param day the day of its last verification
         * @param doubtful whether a verification has failed since
         */
        record Required(ContainerRef container, long id, long length, long day, boolean doubtful) {}

        /** Encodes the reference so that lines sort by key: the tab sorts below every key character. */
        private String line() {
            return key + required.map(what -> "\t" + String.join("\t", what.container.value(), Long.toString(what.id),
                    Long.toString(what.length), Long.toString(what.day), Boolean.toString(what.doubtful))).orElse("")
                    + "\t" + generation;
        }

        private static Reference of(String currentLine) {
            String[] fields = currentLine.split("\t", 7);
            return new Reference(fields[0], fields[fields.length - 1], fields.length == 2
                    ? Optional.empty()
                    : Optional.of(new Required(new ContainerRef(fields[1]), Long.parseLong(fields[2]),
                            Long.parseLong(fields[3]), Long.parseLong(fields[4]),
                            Boolean.parseBoolean(fields[5]))));
        }
    }

    /** A sorted run of lines. */
    private static final class Run implements AutoCloseable {
        private final BufferedReader reader;
        private @Nullable String currentLine;

        Run(BufferedReader reader) throws IOException {
            this.reader = reader;
            this.currentLine = reader.readLine();
        }

        String line() {
            return String.valueOf(currentLine);
        }

        boolean next() throws IOException {
            currentLine = reader.readLine();
            return currentLine != null;
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }
    }

    ReferenceSorter(Path folder) {
        this(folder, DEFAULT_RUN_SIZE);
    }

    ReferenceSorter(Path folder, int runSize) {
        this.folder = folder;
        this.runSize = runSize;
    }

    /** Compares in UTF-8 order, as listings do. Java's string order differs from U+D800 on. */
    static int compare(String one, String other) {
        for (int i = 0; i < Math.min(one.length(), other.length()); i++) {
            char first = one.charAt(i);
            char second = other.charAt(i);
            if (first != second) {
                return Character.isSurrogate(first) == Character.isSurrogate(second)
                        ? Character.compare(first, second)
                        : Integer.compare(one.codePointAt(i), other.codePointAt(i));
            }
        }
        return Integer.compare(one.length(), other.length());
    }

    void add(Reference reference) throws IOException {
        lines.add(reference.line());
        if (lines.size() == runSize) {
            spillRun();
        }
    }

    private void spillRun() throws IOException {
        lines.sort(ReferenceSorter::compare);
        Files.createDirectories(folder);
        Path file = folder.resolve("audit-" + files.size());
        files.add(file);
        Files.write(file, lines);
        lines.clear();
    }

    /** Ends the collection; {@link #next} then gives what was added. */
    void sort() throws IOException {
        if (!lines.isEmpty()) {
            spillRun();
        }
        for (Path file : files) {
            Run run = new Run(Files.newBufferedReader(file));
            openRuns.add(run);
            runs.add(run);
        }
    }

    /** Returns all references to the next key, or an empty list at the end. */
    List<Reference> next() throws IOException {
        List<Reference> same = new ArrayList<>();
        while (!runs.isEmpty()) {
            Reference reference = Reference.of(runs.element().line());
            if (!same.isEmpty() && !same.getFirst().key().equals(reference.key())) {
                break;
            }
            same.add(reference);
            Run run = runs.remove();
            if (run.next()) {
                runs.add(run);
            }
        }
        return same;
    }

    @Override
    public void close() throws IOException {
        for (Run run : openRuns) {
            run.close();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
