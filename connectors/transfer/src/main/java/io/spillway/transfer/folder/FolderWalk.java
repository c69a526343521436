package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;

/**
 * Walks a tree depth first, each folder in the order of its names, so that one name is enough to resume. Follows no symbolic link.
 * A huge folder is read several times, for one batch of names each, which keeps memory flat.
 */
final class FolderWalk {
    /** About 10 MB while a batch is selected. */
    static final int BATCH = 100_000;

    private final Excludes excludes;
    private final Set<Path> own;
    private final int batch;
    private final Deque<Level> levels = new ArrayDeque<>();

    /** The name of an entry is relative to the root, and ends in a slash for a folder. */
    sealed interface Entry {
        String name();

        /** A file, a link or a folder. */
        record Found(String name, Path path, FileStatus status, boolean emptyFolder) implements Entry {}

        record LeftOut(String name, Kind kind, String detail) implements Entry {}
    }

    /**
     * Starts a walk.
     *
     * @param after the name of an entry of an earlier walk; empty for the beginning
     * @param own folders not to enter
     */
    FolderWalk(Path root, String after, Excludes excludes, Set<Path> own, int batch) throws IOException {
        this.excludes = excludes;
        this.own = own;
        this.batch = batch;
        levels.push(new Level(root, "", after));
    }

    Optional<Entry> next() {
        while (!levels.isEmpty()) {
            Level level = levels.element();
            try {
                Optional<String> name = level.next();
                if (name.isEmpty()) {
                    levels.pop();
                    continue;
                }
                Optional<Entry> entry = visit(level, name.get());
                if (entry.isPresent()) {
                    return entry;
                }
            } catch (IOException e) {
                levels.pop();
                return Optional.of(failure(level.prefix + level.last, new IOException(
                        "the folder could not be read past this name: " + Posix.reason(e), e)));
            }
        }
        return Optional.empty();
    }

    private Optional<Entry> visit(Level level, String segment) {
        String name = level.prefix + segment;
        boolean seen = segment.equals(level.resumeAt);
        if (excludes.matches(name) || seen && !level.resumeInside) {
            return Optional.empty();
        }
        Path path = FileNames.resolve(level.folder, segment);
        try {
            FileStatus status = FileStatus.of(path);
            Entry entry = switch (status.type()) {
                case FileStatus.FOLDER -> enter(path, name + "/", status, seen ? level.resumeBelow : "");
                case FileStatus.FILE, FileStatus.LINK -> new Entry.Found(name, path, status, false);
                default -> new Entry.LeftOut(name, Kind.SPECIAL_FILE, "");
            };
            return seen ? Optional.empty() : Optional.of(entry);
        } catch (IOException e) {
            return seen && level.resumeBelow.isEmpty() ? Optional.empty() : Optional.of(failure(name, e));
        }
    }

    private Entry enter(Path path, String name, FileStatus status, String after) throws IOException {
        if (own.contains(path)) {
            return new Entry.LeftOut(name, Kind.OWN_FOLDER, "");
        }
        if (name.length() > ObjectKey.MAX_BYTES) {
            return new Entry.LeftOut(name, Kind.BAD_NAME, "a key has at most " + ObjectKey.MAX_BYTES + " bytes");
        }
        Level level = new Level(path, name, after);
        levels.push(level);
        return new Entry.Found(name, path, status, level.empty);
    }

    private static Entry failure(String name, IOException e) {
        return e instanceof NoSuchFileException
                ? new Entry.LeftOut(name, Kind.VANISHED, "")
                : new Entry.LeftOut(name, Kind.UNREADABLE, Posix.reason(e));
    }

    /** One open folder. No file descriptor is held between batches. */
    private final class Level {
        private final Path folder;
        private final String prefix;
        private final String resumeAt;
        private final boolean resumeInside;
        private final String resumeBelow;
        private Iterator<String> names;
        private String last = "";
        private boolean more;
        private boolean empty = true;

        Level(Path folder, String prefix, String after) throws IOException {
            this.folder = folder;
            this.prefix = prefix;
            int slash = after.indexOf('/');
            resumeInside = slash >= 0;
            resumeAt = resumeInside ? after.substring(0, slash) : after;
            resumeBelow = resumeInside ? after.substring(slash + 1) : "";
            names = read();
        }

        Optional<String> next() throws IOException {
            if (!names.hasNext() && more) {
                names = read();
            }
            if (!names.hasNext()) {
                return Optional.empty();
            }
            last = names.next();
            return Optional.of(last);
        }

        /** The smallest names that are still to come. */
        private Iterator<String> read() throws IOException {
            List<String> smallest = new ArrayList<>();
            String ceiling = "";
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
                for (Path entry : entries) {
                    empty = false;
                    String name = FileNames.name(entry);
                    if (name.compareTo(last) > 0 && name.compareTo(resumeAt) >= 0
                            && (ceiling.isEmpty() || name.compareTo(ceiling) < 0)) {
                        smallest.add(name);
                    }
                    if (smallest.size() > batch + batch / 2) {
                        smallest.sort(null);
                        smallest.subList(batch, smallest.size()).clear();
                        ceiling = smallest.getLast();
                    }
                }
            } catch (DirectoryIteratorException e) {
                throw new IOException(String.valueOf(e.getMessage()), e);
            }
            more = !ceiling.isEmpty();
            smallest.sort(null);
            return smallest.iterator();
        }
    }
}
