package io.spillway.cluster.directory.group;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.container.ContainerWork;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FileFormat;
import io.spillway.cluster.directory.sqlite.LoggedFile;

/**
 * Indexes the pending background work of each container in a Raft group. A row also shows that the container's file was
 * created, which distinguishes a lost file from an unknown container.
 */
public final class WorkIndex implements WorkQueries, AutoCloseable {
    /** The SQLite application ID is "SpGr" in ASCII. */
    private static final int APPLICATION_ID = 0x53704772;
    /** Earlier format versions were never released, and are not supported. */
    private static final int VERSION = 4;
    private static final FileFormat FORMAT = new FileFormat("group file", APPLICATION_ID, VERSION,
            List.of("""
                    CREATE TABLE work (
                      ref TEXT PRIMARY KEY, applied_index INTEGER NOT NULL, open_intents INTEGER NOT NULL,
                      garbage_notes INTEGER NOT NULL, oldest_due INTEGER, open_uploads INTEGER NOT NULL,
                      part_bytes INTEGER NOT NULL, uncounted INTEGER NOT NULL, unread INTEGER NOT NULL, lifecycle \
                    INTEGER NOT NULL, closed INTEGER NOT NULL, dropped INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
                    """
                            CREATE INDEX work_intents ON work (ref) WHERE open_intents > 0""", """
                            CREATE INDEX work_garbage ON work (ref) WHERE garbage_notes > 0""", """
                            CREATE INDEX work_uncounted ON work (ref) WHERE uncounted = 1""", """
                            CREATE INDEX work_unread ON work (ref) WHERE unread = 1""", """
                            CREATE INDEX work_lifecycle ON work (ref) WHERE lifecycle = 1""", """
                            CREATE INDEX work_dropped ON work (ref) WHERE dropped = 1""", """
                            CREATE TABLE clock (id INTEGER PRIMARY KEY CHECK (id = 1), time INTEGER NOT NULL,
                              passed INTEGER NOT NULL) STRICT""",
                    """
                            INSERT INTO clock VALUES (1, 0, 0)"""),
            List.of());
    /** An idle group stores its time at most this often. */
    private static final Duration IDLE_WRITE_INTERVAL = Duration.ofHours(1);
    /** Recently written rows are cached, so that a log entry that changes none causes no write. */
    private static final int CACHE_SIZE = 4096;
    /**
     * A dropped container's row stays for this many log entries. Otherwise a member that deleted the file early could
     * mistake a late command for one of a new container.
     */
    private static final long TOMBSTONE_LOG_ENTRIES = 1_000_000;
    private static final int DROPPED_FILE_PRESENT = 1;
    private static final int DROPPED_FILE_DELETED = 2;

    private final LoggedFile file;
    private final Cache<ContainerRef, ContainerWork> writtenRows = Caffeine.newBuilder().maximumSize(CACHE_SIZE)
            .executor(Runnable::run).build();

    private WorkIndex(LoggedFile file) {
        this.file = file;
    }

    /** Opens the file, or makes it in a directory that has never been used. */
    public static WorkIndex open(Path path, boolean mayCreate) {
        if (mayCreate && !Files.exists(path)) {
            Database.create(path, FORMAT, _ -> {});
        }
        return new WorkIndex(LoggedFile.open(path, FORMAT));
    }

    public LoggedFile logged() {
        return file;
    }

    /** Writes what an entry has left to do in each container that it touched. Called by the applier only. */
    public void update(LogPosition position, Map<ContainerRef, ContainerWork> works) {
        boolean same = works.entrySet().stream()
                .allMatch(entry -> entry.getValue().equals(writtenRows.getIfPresent(entry.getKey())));
        if (same) {
            return;
        }
        boolean _ = file.write(database -> {
            boolean done = database.inTransaction(() -> {
                works.forEach((ref, work) -> upsert(database, ref, position, work));
                if (works.values().stream().anyMatch(ContainerWork::dropped)) {
                    database.update("DELETE FROM work WHERE dropped=" + DROPPED_FILE_DELETED + " AND applied_index<?",
                            position.index() - TOMBSTONE_LOG_ENTRIES);
                }
                return true;
            });
            file.markCommitted(position.index());
            return done;
        });
        writtenRows.putAll(works);
    }

    private static void upsert(Database database, ContainerRef ref, LogPosition position, ContainerWork work) {
        database.update("INSERT OR REPLACE INTO work VALUES (?,?,?,?,?,?,?,?,?,?,?,?)", ref.value(), position.index(),
                work.openIntents(), work.garbageNotes(),
                work.oldestDue().isPresent() ? (Long) work.oldestDue().getAsLong() : null, work.openUploads(),
                work.partBytes(), work.uncounted() ? 1 : 0, work.unread() ? 1 : 0, work.lifecycle() ? 1 : 0,
                work.closed() ? 1 : 0,
                work.dropped() ? DROPPED_FILE_PRESENT : 0);
    }

    /** Adds a restored container before the log exists. The work is empty if its file is missing. */
    public void add(ContainerRef ref, Optional<ContainerWork> work) {
        boolean _ = file.write(database -> {
            upsert(database, ref, LogPosition.START,
                    work.orElse(
                            new ContainerWork(0, 0, OptionalLong.empty(), 0, 0, false, false, false, false, false)));
            return true;
        });
    }

    /** Returns the group's time as of the last flush. Log replay supplies later times. */
    public long time() {
        return file.read(database -> database.queryFirst("SELECT time FROM clock", row -> row.number(1))).orElseThrow();
    }

    /** Returns the time that has certainly passed, at most about an hour out of date, or 0 if it was never stored. */
    public long safeTime() {
        return file.read(database -> database.queryFirst("SELECT passed FROM clock", row -> row.number(1)))
                .orElseThrow();
    }

    /** Stores the group's time and the time that has certainly passed, so that they outlive the log entry. */
    public void saveTime(long time, long passed, long index) {
        boolean _ = file.write(database -> {
            if (database.update("UPDATE clock SET time=max(time,?1), passed=?2 WHERE time<?1 OR passed<?2-?3", time,
                    passed, IDLE_WRITE_INTERVAL.toMillis()) > 0) {
                file.markCommitted(index);
            }
            return true;
        });
    }

    /** Returns whether the container's file was never created, was created, or has been dropped. */
    public FileState fileState(ContainerRef ref) {
        return file.read(database -> database.queryFirst("SELECT dropped FROM work WHERE ref=?",
                row -> row.integer(1) > 0 ? FileState.DROPPED : FileState.MADE, ref.value()).orElse(FileState.NEVER));
    }

    /** Whether a later entry than this one has changed the container's row. */
    public boolean isAhead(ContainerRef ref, long index) {
        return file
                .read(database -> database.queryFirst("SELECT 1 FROM work WHERE ref=? AND applied_index>?", _ -> true,
                        ref.value(), index))
                .isPresent();
    }

    /** States whether a container's file was never created, was created, or was dropped. */
    public enum FileState {
        NEVER, MADE, DROPPED
    }

    /** All containers that should have a file, in order. */
    public List<ContainerRef> containersWithFiles() {
        return listContainersWhere("dropped = 0", Optional.empty(), Integer.MAX_VALUE);
    }

    @Override
    public List<ContainerRef> withOpenIntents(Optional<ContainerRef> after, int limit) {
        return listContainersWhere("open_intents > 0", after, limit);
    }

    @Override
    public List<ContainerRef> withOpenUploads(Optional<ContainerRef> after, int limit) {
        return listContainersWhere("open_uploads > 0", after, limit);
    }

    @Override
    public List<ContainerRef> withGarbageDue(long now, Optional<ContainerRef> after, int limit) {
        return file.read(database -> database.queryAll("""
                SELECT ref FROM work WHERE garbage_notes > 0 AND oldest_due <= ? AND ref > ? ORDER BY ref LIMIT ?""",
                row -> new ContainerRef(row.text(1)), now, after.map(ContainerRef::value).orElse(""), limit));
    }

    /** Lists the containers whose usage has changed since the namespace last counted it. */
    @Override
    public List<ContainerRef> uncounted(Optional<ContainerRef> after, int limit) {
        return listContainersWhere("uncounted = 1", after, limit);
    }

    @Override
    public List<ContainerRef> withUnreadChanges(Optional<ContainerRef> after, int limit) {
        return listContainersWhere("unread = 1", after, limit);
    }

    @Override
    public List<ContainerRef> withLifecycle(Optional<ContainerRef> after, int limit) {
        return listContainersWhere("lifecycle = 1", after, limit);
    }

    /** Returns whether a container is closed and has no pending work. */
    @Override
    public boolean isDrained(ContainerRef ref) {
        return file.read(database -> database.queryFirst("""
                SELECT 1 FROM work WHERE ref=? AND closed=1 AND open_intents=0 AND garbage_notes=0
                  AND unread=0""", row -> true, ref.value()).orElse(false));
    }

    private List<ContainerRef> listContainersWhere(String condition, Optional<ContainerRef> after, int limit) {
        return file.read(database -> database.queryAll(
                "SELECT ref FROM work WHERE " + condition + " AND ref > ? ORDER BY ref LIMIT ?",
                row -> new ContainerRef(row.text(1)), after.map(ContainerRef::value).orElse(""), limit));
    }

    /** Dropped containers whose drop is at or before this entry: no replay will ask for their files again. */
    public List<ContainerRef> droppedUpTo(long index, int limit) {
        return file.read(database -> database.queryAll(
                "SELECT ref FROM work WHERE dropped=1 AND applied_index<=? ORDER BY ref LIMIT ?",
                row -> new ContainerRef(row.text(1)), index, limit));
    }

    /** Notes that the file of a dropped container has been removed. */
    public void markFileRemoved(ContainerRef ref) {
        boolean _ = file.write(database -> database.update(
                "UPDATE work SET dropped=" + DROPPED_FILE_DELETED + " WHERE ref=? AND dropped=" + DROPPED_FILE_PRESENT,
                ref.value()) > 0);
    }

    @Override
    public void close() {
        file.close();
    }
}
