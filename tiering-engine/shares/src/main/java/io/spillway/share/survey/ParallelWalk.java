package io.spillway.share.survey;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.share.survey.FolderReader.Entry;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import org.jspecify.annotations.Nullable;

/**
 * Walks a share once, in no order, on several threads. A thread that finds the queue full descends itself, so memory
 * and descriptors are bounded by the queue and the depth of the tree. The length of a key bounds that depth.
 *
 * @param <S> the visitor's state for one folder
 */
final class ParallelWalk<S> {

    /** Each call to a file server waits for a round trip. */
    private static final int REMOTE_THREADS = 32;
    private static final int LOCAL_THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 4, 8);
    private static final int QUEUED_TASKS = 64;
    /** The stack holds a descent through 512 folders. */
    private static final long STACK_BYTES = 4 << 20;
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(200);

    private final SurveyedTree share;
    private final Visitor<S> visitor;
    private final Excludes excludes;
    private final Set<String> ownFolders;
    private final ThreadPoolExecutor pool;
    @SuppressWarnings("ThreadLocalUsage") // The threads end with this walk.
    private final ThreadLocal<FolderReader> readers;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private final AtomicLong fileCount = new AtomicLong();

    enum Omission {
        SNAPSHOT_FOLDER, EXCLUDED, NOT_A_FILE, LONG_NAME, UNREADABLE
    }

    /** Receives calls from many threads at once, also for one folder. */
    interface Visitor<S> {

        /** @param prefix the folder's name with a final slash; empty for the root */
        S enterFolder(String prefix);

        void visitFiles(S folder, List<Entry> files);

        default void omit(S folder, Omission why, String description) {}

        /** Follows all calls for the folder's subtree. It is not called for the root. */
        default void leaveFolder(S folder, S parent) {}
    }

    private interface Task {
        void run() throws IOException;
    }

    /** An open folder, with the number of its unfinished tasks and subfolders. */
    private record OpenFolder<S>(@Nullable OpenFolder<S> parent, String prefix, SurveyFolder opened, S state,
            AtomicInteger pending) {}

    ParallelWalk(SurveyedTree share, Visitor<S> visitor) {
        this.share = share;
        this.visitor = visitor;
        excludes = new Excludes(share.excludes());
        ownFolders = share.ownFolders().stream().filter(own -> own.startsWith(share.root()))
                .map(own -> FileNames.text(Path.of("/").resolve(share.root().relativize(own))).substring(1))
                .collect(Collectors.toSet());
        readers = ThreadLocal.withInitial(() -> new FolderReader(share.root()));
        int threads = share.isRemote() ? REMOTE_THREADS : LOCAL_THREADS;
        // Unlike CallerRunsPolicy, the handler also runs tasks after a shutdown, so that they close their folders.
        pool = new ThreadPoolExecutor(threads, threads, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUED_TASKS),
                Thread.ofPlatform().daemon().name("survey-", 0).stackSize(STACK_BYTES).factory(),
                (task, _) -> task.run());
    }

    /**
     * Walks the share, and returns the state of its root.
     *
     * @param progress receives the number of files so far; it may stop the walk by throwing, even if the share hangs
     * @throws IOException if the root cannot be opened
     */
    S run(LongConsumer progress) throws IOException, InterruptedException {
        try {
            SurveyFolder opened = share.server().isPresent()
                    ? new SurveyFolder.Remote(share.server().get(), "")
                    : new SurveyFolder.Local(readers::get,
                            readers.get().open(FolderReader.NO_PARENT, FileNames.bytes(share.root())));
            var root = new OpenFolder<S>(null, "", opened, visitor.enterFolder(""), new AtomicInteger());
            submit(root, ".", () -> list(root));
            while (true) {
                try {
                    result.get(PROGRESS_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                    return root.state;
                } catch (TimeoutException _) {
                    progress.accept(fileCount.get());
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the walk of " + share.name() + " failed", e);
        } finally {
            result.cancel(false);
            pool.shutdown();
            readers.remove();
        }
    }

    synchronized List<String> describeUnmatchedExcludes() {
        return excludes.unmatched().stream().map(Transfer.Notice::text).toList();
    }

    private void submit(OpenFolder<S> folder, String name, Task task) {
        folder.pending.incrementAndGet();
        pool.execute(() -> runAndRelease(folder, name, task));
    }

    private void runAndRelease(OpenFolder<S> folder, String name, Task task) {
        try {
            try {
                if (!result.isDone()) {
                    task.run();
                }
            } catch (IOException e) {
                reportUnreadable(folder, name, e);
            } catch (RuntimeException | Error e) {
                // The failure must be recorded before the release, which may complete the walk.
                result.completeExceptionally(e);
            }
            release(folder);
        } catch (IOException | RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    private void release(OpenFolder<S> folder) throws IOException {
        if (folder.pending.decrementAndGet() == 0) {
            folder.opened.close();
            if (folder.parent == null) {
                result.complete(null);
            } else {
                visitor.leaveFolder(folder.state, folder.parent.state);
                release(folder.parent);
            }
        }
    }

    private void enter(OpenFolder<S> parent, byte[] segment, String prefix) throws IOException {
        var folder = new OpenFolder<>(parent, prefix, parent.opened.enter(segment, prefix),
                visitor.enterFolder(prefix), new AtomicInteger(1));
        parent.pending.incrementAndGet();
        runAndRelease(folder, prefix, () -> list(folder));
    }

    /** Examines the first names itself, and shares the rest of a large folder with the other threads. */
    private void list(OpenFolder<S> folder) throws IOException {
        var first = new AtomicBoolean(true);
        folder.opened.list(names -> {
            if (first.getAndSet(false)) {
                examine(folder, names);
            } else {
                submit(folder, folder.prefix, () -> examine(folder, names));
            }
            return !result.isDone();
        });
    }

    private void examine(OpenFolder<S> folder, List<byte[]> names) {
        List<Entry> files = new ArrayList<>(names.size());
        for (byte[] bytes : names) {
            String segment = decode(bytes);
            if (segment.equals(".") || segment.equals("..") || ShareNames.isWrittenBySpillway(segment)) {
                continue;
            }
            String name = folder.prefix.concat(segment);
            if (!share.excludes().isEmpty() && isExcluded(name)) {
                visitor.omit(folder.state, Omission.EXCLUDED, name);
                continue;
            }
            try {
                Entry entry = folder.opened.examine(bytes, name);
                Optional<Omission> omission = findOmission(entry, segment);
                if (omission.isPresent()) {
                    visitor.omit(folder.state, omission.get(), name);
                } else if (entry.status().type() == FileStatus.FILE) {
                    files.add(entry);
                } else {
                    String prefix = name + "/";
                    submit(folder, prefix, () -> enter(folder, bytes, prefix));
                }
            } catch (IOException e) {
                reportUnreadable(folder, name, e);
            }
        }
        visitor.visitFiles(folder.state, files);
        fileCount.addAndGet(files.size());
    }

    private Optional<Omission> findOmission(Entry entry, String segment) {
        // A character takes at most three bytes, so most names need not be encoded.
        if (entry.name().length() > ObjectKey.MAX_BYTES / 3
                && entry.name().getBytes(StandardCharsets.UTF_8).length > ObjectKey.MAX_BYTES) {
            return Optional.of(Omission.LONG_NAME);
        }
        if (entry.status().type() != FileStatus.FOLDER) {
            return entry.status().type() == FileStatus.FILE ? Optional.empty() : Optional.of(Omission.NOT_A_FILE);
        }
        if (ShareNames.isSnapshotOrRecycleBin(segment)) {
            return Optional.of(Omission.SNAPSHOT_FOLDER);
        }
        return ownFolders.contains(entry.name()) ? Optional.of(Omission.EXCLUDED) : Optional.empty();
    }

    private synchronized boolean isExcluded(String name) {
        return excludes.matches(name);
    }

    /** An entry that was deleted after its folder was listed is no error. */
    private void reportUnreadable(OpenFolder<S> folder, String name, IOException e) {
        if (!(e instanceof NoSuchFileException)) {
            visitor.omit(folder.state, Omission.UNREADABLE, name + ": " + FileErrors.reason(e));
        }
    }

    private static String decode(byte[] name) {
        for (byte b : name) {
            if (b < 0) {
                return FileNames.escape(name);
            }
        }
        return new String(name, StandardCharsets.ISO_8859_1);
    }
}
