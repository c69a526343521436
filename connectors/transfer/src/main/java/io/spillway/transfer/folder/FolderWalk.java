package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.line.Parallel;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ShareNames;

/**
 * Walks a tree depth first, each folder in the order of its names, so that one name is enough to resume. Follows no
 * symbolic link. A folder is listed once, unless its {@linkplain SortedNames packed names} exceed the bound on memory;
 * it is then listed again for each further batch of names.
 *
 * <p>Each call to a share takes a round trip. So whenever the next entry is unknown, the walk examines all unknown
 * entries of a window in parallel. The contents of the folders among them join the window for the next round.
 */
public final class FolderWalk {
    /** The memory for the names of one folder. In a heap of 320 MiB, it holds about three million numbered names. */
    public static final int NAME_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 10, 1 << 20, 256 << 20);
    private static final int WINDOW = 2048;
    /** The names that one round may read from folders ahead; about 2 MB for each level of the tree. */
    private static final int NAMES_AHEAD = 20_000;
    private static final int THREADS = 64;
    /** Platform threads, because a hung share blocks them. Each walk uses at most {@link #THREADS}. */
    private static final Executor POOL = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("walk-", 0).factory());

    private final Excludes excludes;
    private final FileTree tree;
    private final int nameBytes;
    private Optional<BiPredicate<String, FileStatus>> wantsAttributes = Optional.empty();
    /** The remaining steps, in walk order. */
    private final Deque<Step> steps = new ArrayDeque<>();

    private sealed interface Step permits Visit, Level {}

    /** The name of an entry is relative to the root, and ends in a slash for a folder. */
    public sealed interface Entry {
        String name();

        /**
         * A file, a link or a folder.
         *
         * @param attributes those that were read together with the status
         */
        record Found(String name, FileStatus status, boolean emptyFolder,
                Optional<SortedMap<String, String>> attributes) implements Entry {
            public Found(String name, FileStatus status, boolean emptyFolder) {
                this(name, status, emptyFolder, Optional.empty());
            }
        }

        record LeftOut(String name, Kind kind, String detail) implements Entry {}
    }

    /**
     * Starts a walk.
     *
     * @param after the name of an entry of an earlier walk; empty for the beginning
     * @param own folders not to enter
     */
    public FolderWalk(Path root, String after, Excludes excludes, Set<Path> own, int nameBytes) throws IOException {
        this(new LocalTree(root, own), after, excludes, nameBytes);
    }

    public FolderWalk(FileTree tree, String after, Excludes excludes, int nameBytes) throws IOException {
        this.excludes = excludes;
        this.tree = tree;
        this.nameBytes = nameBytes;
        steps.push(new Level("", after, () -> true));
    }

    /** Names the files whose attributes the caller will need, by a test that several threads call at once. */
    public void prefetchAttributes(BiPredicate<String, FileStatus> isWanted) {
        wantsAttributes = Optional.of(isWanted);
    }

    public Optional<Entry> next() {
        while (!steps.isEmpty()) {
            switch (steps.element()) {
                case Visit visit when visit.examined -> {
                    steps.pop();
                    if (visit.entry.isPresent()) {
                        return visit.entry;
                    }
                }
                case Visit visit when visit.postponed -> {
                    steps.pop();
                    visit.examineInTurn();
                    putBack(visit);
                }
                case Level level when !level.names.hasNext() && level.more -> {
                    try {
                        level.names = level.read(() -> true);
                    } catch (IOException e) {
                        steps.pop();
                        return Optional.of(failure(level.prefix + level.last, new IOException(
                                "the folder could not be read past this name: " + FileErrors.reason(e), e)));
                    }
                }
                case Step _ -> examineWindow();
            }
        }
        return Optional.empty();
    }

    private void examineWindow() {
        List<Visit> window = takeWindow();
        List<Visit> unknown = window.stream().filter(visit -> !visit.examined && !visit.postponed).toList();
        AtomicInteger namesLeft = new AtomicInteger(Math.min(NAMES_AHEAD, nameBytes));
        Parallel.runUntilFailure(unknown, THREADS, POOL, RuntimeException.class, visit -> {
            if (namesLeft.get() > 0) {
                visit.examineAhead(() -> namesLeft.decrementAndGet() >= 0);
            }
        });
        window.reversed().forEach(this::putBack);
    }

    /** Removes the next entries from the steps, as far as their names are known. */
    private List<Visit> takeWindow() {
        List<Visit> window = new ArrayList<>();
        while (window.size() < WINDOW && !steps.isEmpty()) {
            if (!(steps.element() instanceof Level level)) {
                window.add((Visit) steps.pop());
            } else if (level.names.hasNext()) {
                level.last = level.names.next();
                Visit visit = new Visit(level, level.last);
                if (!excludes.matches(visit.name) && !ShareNames.isWrittenBySpillway(visit.segment)
                        && (!visit.seen || level.resumeInside)) {
                    window.add(visit);
                }
            } else if (level.more) {
                break;
            } else {
                steps.pop();
            }
        }
        return window;
    }

    private void putBack(Visit visit) {
        visit.contents.ifPresent(steps::push);
        visit.contents = Optional.empty();
        steps.push(visit);
    }

    /** Visits one entry of a folder. */
    private final class Visit implements Step {
        private final String segment;
        private final String name;
        /** Whether the entry was already returned before the checkpoint from which this walk resumes. */
        private final boolean seen;
        private final String resumeBelow;
        private boolean examined;
        private boolean postponed;
        private Optional<Entry> entry = Optional.empty();
        private Optional<Level> contents = Optional.empty();

        Visit(Level level, String segment) {
            this.segment = segment;
            name = level.prefix + segment;
            seen = segment.equals(level.resumeAt);
            resumeBelow = seen ? level.resumeBelow : "";
        }

        /**
         * Examines an entry early, and postpones it on failure. The caller distinguishes a deleted file from an
         * unmounted share when it gets the entry, and by then the share could be back.
         */
        void examineAhead(BooleanSupplier mayReadName) {
            try {
                examine(mayReadName);
            } catch (IOException _) {
                postponed = true;
            }
        }

        void examineInTurn() {
            try {
                examine(() -> true);
            } catch (IOException e) {
                entry = seen && resumeBelow.isEmpty() ? Optional.empty() : Optional.of(failure(name, e));
                examined = true;
            }
        }

        private void examine(BooleanSupplier mayReadName) throws IOException {
            FileTree.Stat stat = wantsAttributes.isPresent()
                    ? tree.statWithAttributes(name, file -> wantsAttributes.orElseThrow().test(name, file))
                    : new FileTree.Stat(tree.stat(name), Optional.empty());
            FileStatus status = stat.status();
            Entry found = switch (status.type()) {
                case FileStatus.FOLDER -> enter(status, mayReadName);
                case FileStatus.FILE, FileStatus.LINK -> new Entry.Found(name, status, false, stat.attributes());
                default -> new Entry.LeftOut(name, Kind.SPECIAL_FILE, "");
            };
            entry = seen ? Optional.empty() : Optional.of(found);
            examined = true;
        }

        private Entry enter(FileStatus status, BooleanSupplier mayReadName) throws IOException {
            String prefix = name + "/";
            if (tree.isOwnFolder(name)) {
                return new Entry.LeftOut(prefix, Kind.OWN_FOLDER, "");
            }
            if (excludes.isSnapshot(segment)) {
                return new Entry.LeftOut(prefix, Kind.SNAPSHOT_FOLDER, "");
            }
            if (prefix.length() > ObjectKey.MAX_BYTES) {
                return new Entry.LeftOut(prefix, Kind.BAD_NAME, "a key has at most " + ObjectKey.MAX_BYTES + " bytes");
            }
            Level level = new Level(prefix, resumeBelow, mayReadName);
            contents = Optional.of(level);
            return new Entry.Found(prefix, status, level.empty);
        }
    }

    private static Entry failure(String name, IOException e) {
        return e instanceof NoSuchFileException
                ? new Entry.LeftOut(name, Kind.VANISHED, "")
                : new Entry.LeftOut(name, Kind.UNREADABLE, FileErrors.reason(e));
    }

    /** Iterates over one folder, holding no file descriptor between batches. */
    private final class Level implements Step {
        private final String prefix;
        private final String resumeAt;
        private final boolean resumeInside;
        private final String resumeBelow;
        private Iterator<String> names;
        private String last = "";
        private boolean more;
        private boolean empty = true;

        Level(String prefix, String after, BooleanSupplier mayReadName) throws IOException {
            this.prefix = prefix;
            int slash = after.indexOf('/');
            resumeInside = slash >= 0;
            resumeAt = resumeInside ? after.substring(0, slash) : after;
            resumeBelow = resumeInside ? after.substring(slash + 1) : "";
            names = read(mayReadName);
        }

        /** Reads the next batch of names in sorted order. */
        private Iterator<String> read(BooleanSupplier mayReadName) throws IOException {
            var smallest = new SortedNames(nameBytes);
            tree.list(prefix, name -> {
                if (!mayReadName.getAsBoolean()) {
                    throw new IOException("the folder is too large to be read ahead");
                }
                empty = false;
                if (name.compareTo(last) > 0 && name.compareTo(resumeAt) >= 0) {
                    smallest.add(name);
                }
                return true;
            });
            more = smallest.hasDroppedNames();
            return smallest.finish();
        }
    }
}
