package io.spillway.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.transfer.ShareNames;

/**
 * The files that a demo takes in, and what it leaves out.
 *
 * @param limitReached whether the limits were reached, so that the rest of the tree was not looked at
 */
record SourceFiles(List<SourceFile> files, Map<Reason, Integer> leftOut, boolean limitReached) {
    /** What a build leaves behind, in Maven's name for it. */
    private static final String BUILD_FOLDER = "target";
    /** The project's own libraries: real files of some size, which a source tree lacks. */
    static final Path LIBRARIES = Path.of("appliance", "target", "spillway", "lib");
    private static final String LIBRARIES_PREFIX = "libraries/";

    SourceFiles {
        files = List.copyOf(files);
        leftOut = Map.copyOf(leftOut);
    }

    /** Why a file or folder is left out. */
    enum Reason {
        HIDDEN("hidden"),
        BUILT("build folders"),
        DATA("data directories"),
        LINK("links and special files"),
        LARGE("too large"),
        LONG("with overlong names"),
        UNREADABLE("unreadable");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    /**
     * How much is taken. A demo is to be over in minutes on a laptop, and needs twice the bytes on its disk.
     *
     * @param largest single file
     */
    record Limits(int files, long bytes, long largest) {
        static final Limits DEFAULT = new Limits(2_000, 256L << 20, 64L << 20);

        @Override
        public String toString() {
            return "%,d files, %s in total, %s per file".formatted(files, new DataSize(bytes), new DataSize(largest));
        }
    }

    /** The files under a folder, in the order of their names, as far as the limits go. */
    static SourceFiles scanFolder(Path root, Limits limits) throws DemoException {
        if (!Files.isDirectory(root)) {
            throw new DemoException(root + " is not a folder; name another with --from");
        }
        Walk walk = new Walk(limits);
        walk.visitFolder(root, "");
        if (Files.isDirectory(root.resolve(LIBRARIES))) {
            walk.visitFolder(root.resolve(LIBRARIES), LIBRARIES_PREFIX);
        }
        return new SourceFiles(walk.files, walk.leftOut, walk.limitReached);
    }

    /** Describes the skipped files in a phrase. */
    String describeSkipped(Limits limits) {
        String reasons = leftOut.entrySet().stream().sorted(Map.Entry.comparingByKey())
                .map(entry -> entry.getValue() + " " + entry.getKey().text).collect(Collectors.joining(", "));
        String rest = limitReached ? "the remaining files (the limit is " + limits + ")" : "";
        String both = reasons.isEmpty() || rest.isEmpty() ? reasons + rest : reasons + ", " + rest;
        return both.isEmpty() ? "nothing" : both;
    }

    /** Returns up to so many files and bytes, smallest first. Files repeat under other keys if there are too few. */
    List<SourceFile> selectBatch(int objects, long maxBytes) {
        List<SourceFile> sorted = files.stream().sorted(Comparator.comparingLong(SourceFile::size)).toList();
        List<SourceFile> batch = new ArrayList<>();
        long sum = 0;
        for (int i = 0; i < objects; i++) {
            SourceFile file = sorted.get(i % sorted.size());
            sum += file.size();
            // Take at least two files, so that the batch can be interrupted midway.
            if (sum > maxBytes && i >= 2) {
                break;
            }
            batch.add(i < sorted.size() ? file : file.withKeyPrefix("copy-" + i / sorted.size() + "/"));
        }
        return batch;
    }

    private static final class Walk {
        /** This is S3's limit. */
        private static final int MAX_KEY_BYTES = 1024;

        private final Limits limits;
        private final List<SourceFile> files = new ArrayList<>();
        private final Map<Reason, Integer> leftOut = new EnumMap<>(Reason.class);
        private long bytes;
        private boolean limitReached;

        Walk(Limits limits) {
            this.limits = limits;
        }

        void visitFolder(Path folder, String prefix) {
            List<Path> entries;
            try (Stream<Path> listed = Files.list(folder)) {
                entries = listed.sorted().toList();
            } catch (IOException _) {
                countSkipped(Reason.UNREADABLE);
                return;
            }
            for (Path entry : entries) {
                if (limitReached) {
                    return;
                }
                visitEntry(entry, prefix + entry.getFileName());
            }
        }

        private void visitEntry(Path entry, String key) {
            String name = entry.getFileName().toString();
            if (name.startsWith(".") || ShareNames.isSnapshotOrRecycleBin(name)
                    || ShareNames.isWrittenBySpillway(name)) {
                countSkipped(Reason.HIDDEN);
            } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                if (name.equals(BUILD_FOLDER)) {
                    countSkipped(Reason.BUILT);
                } else if (DemoFolder.isDemoFolder(entry) || DataDirectory.isComplete(entry)) {
                    countSkipped(Reason.DATA);
                } else {
                    visitFolder(entry, key + "/");
                }
            } else if (!Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                countSkipped(Reason.LINK);
            } else {
                visitFile(entry, key);
            }
        }

        private void visitFile(Path file, String key) {
            long size;
            try {
                size = Files.size(file);
            } catch (IOException _) {
                countSkipped(Reason.UNREADABLE);
                return;
            }
            if (!Files.isReadable(file)) {
                countSkipped(Reason.UNREADABLE);
            } else if (size > limits.largest()) {
                countSkipped(Reason.LARGE);
            } else if (key.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES) {
                countSkipped(Reason.LONG);
            } else if (files.size() == limits.files() || bytes + size > limits.bytes()) {
                limitReached = true;
            } else {
                files.add(new SourceFile(file, key, size));
                bytes += size;
            }
        }

        private void countSkipped(Reason reason) {
            leftOut.merge(reason, 1, Integer::sum);
        }
    }

    /** A file that the demo takes in, and the key that it gets. */
    record SourceFile(Path path, String key, long size) {
        SourceFile withKeyPrefix(String prefix) {
            return new SourceFile(path, prefix + key, size);
        }
    }
}
