package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded cache of open container files. Opening a file evicts a cold one; the flusher evicts ahead of demand,
 * because closing costs a checkpoint. A damaged file is quarantined until it is repaired or the node restarts.
 */
public final class ContainerFiles implements AutoCloseable {
    public static final String LOST_BUCKET_MESSAGE = ObjectStoreException.Damaged.LOST_BUCKET;

    private static final Logger LOG = LoggerFactory.getLogger(ContainerFiles.class);
    /** Files are spread over 256 folders by the first two digits of the reference. */
    private static final int FOLDER_PREFIX_LENGTH = 2;
    /** The flusher keeps this share of the bound free, so that opening seldom waits for closing. */
    private static final int FREE_FRACTION_DIVISOR = 8;
    /** One request or walk uses a file many times, which alone would saturate the frequency counters. */
    private static final int MIN_USES_FOR_HOT = 64;

    private final Path folder;
    private final int maxOpenFiles;
    private final ConcurrentHashMap<ContainerRef, OpenFile> open = new ConcurrentHashMap<>();
    /** Bounded by the number of containers that the group has. */
    private final Map<ContainerRef, String> damageReasons = new ConcurrentHashMap<>();
    /** The damage to report in alarms, with at most one entry per container. */
    private final Map<ContainerRef, Damage> damageReports = new ConcurrentHashMap<>();
    private final AtomicLong useCounter = new AtomicLong();
    /**
     * The files that are used most often, by Caffeine's W-TinyLFU. They are closed last, so a walk over all buckets
     * spares them.
     */
    private final Cache<ContainerRef, Boolean> busy;
    private volatile boolean closed;
    private final InstantSource clock;
    private final UnfinishedBuckets unfinished;

    public ContainerFiles(Path folder, int maxOpenFiles, InstantSource clock) {
        this.folder = folder;
        this.maxOpenFiles = maxOpenFiles;
        this.busy = Caffeine.newBuilder().maximumSize(maxOpenFiles - 2L * maxOpenFiles / FREE_FRACTION_DIVISOR)
                .executor(Runnable::run).build();
        this.clock = clock;
        this.unfinished = new UnfinishedBuckets(Objects.requireNonNull(folder.toAbsolutePath().getParent()));
    }

    public UnfinishedBuckets unfinished() {
        return unfinished;
    }

    public Path pathOf(ContainerRef ref) {
        return pathOf(folder, ref);
    }

    public static Path pathOf(Path folder, ContainerRef ref) {
        return folder.resolve(ref.value().substring(0, FOLDER_PREFIX_LENGTH)).resolve(ref.value() + ".db");
    }

    public boolean exists(ContainerRef ref) {
        return open.containsKey(ref) || Files.exists(pathOf(ref));
    }

    public void create(CreateFile command, LogPosition applied, long time) {
        create(pathOf(command.container()), command, applied, time);
    }

    /** Makes a new file in place of whatever is left of a dropped one. */
    public void recreate(CreateFile command, LogPosition applied, long time) {
        ContainerRef ref = command.container();
        Path next = pathOf(ref).resolveSibling(ref.value() + ".next");
        try {
            Database.deleteWithCompanions(next);
            Files.deleteIfExists(lostFilePath(ref));
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(next, e);
        }
        create(next, command, applied, time);
        swapFileWhenIdle(ref, next);
    }

    private void create(Path path, CreateFile command, LogPosition applied, long time) {
        Path parent = Objects.requireNonNull(path.getParent(), "a container's file has a folder");
        try {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
                Database.sync(folder);
            }
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(parent, e);
        }
        ContainerFile.create(path, command, applied, time);
    }

    /**
     * Uses a container's file, opening it if need be. It stays open at least until the work returns.
     *
     * @throws DamagedFileException if the file is missing or damaged, now or earlier since the start
     */
    public <T> T withOpenFile(ContainerRef ref, Function<ContainerFile, T> work) {
        String known = damageReasons.get(ref);
        if (known != null) {
            throw new DamagedFileException(known);
        }
        OpenFile entry = acquire(ref);
        try {
            return work.apply(entry.file);
        } catch (DamagedRowException e) {
            // Only what needs this row is refused.
            LOG.error("bucket {}: {}", ref, e.getMessage());
            recordDamage(ref, e);
            throw e;
        } catch (DamagedFileException e) {
            quarantine(ref, e);
            throw e;
        } finally {
            entry.file.logged().release();
        }
    }

    /** All containers that have a file here. */
    public List<ContainerRef> refs() throws IOException {
        List<ContainerRef> refs = new ArrayList<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(folder)) {
            for (Path spread : folders) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(spread, "*.db")) {
                    files.forEach(file -> refs.add(refOf(file)));
                }
            }
        }
        return refs;
    }

    /** Replaces a damaged file with an intact one, and ends its quarantine. */
    public void replace(ContainerRef ref, Path whole) throws IOException {
        OpenFile damagedOne = open.remove(ref);
        if (damagedOne != null) {
            damagedOne.file.close();
        }
        Path path = pathOf(ref);
        Database.deleteWithCompanions(path);
        Files.createDirectories(Objects.requireNonNull(path.getParent(), "a container's file has a folder"));
        Database.sync(whole);
        Files.move(whole, path);
        Database.syncFolderOf(path);
        damageReasons.remove(ref);
        damageReports.remove(ref);
    }

    /** Atomically puts a closed file in the place of one that serves no requests, once its last users are done. */
    public void swapFileWhenIdle(ContainerRef ref, Path next) {
        Database.sync(next);
        while (open.compute(ref, (_, entry) -> {
            if (entry != null && entry.file.logged().isUsed()) {
                return entry;
            }
            if (entry != null) {
                entry.file.close();
            }
            moveOver(next, pathOf(ref));
            return null;
        }) != null) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        damageReasons.remove(ref);
        damageReports.remove(ref);
    }

    private void moveOver(Path next, Path path) {
        try {
            Files.createDirectories(Objects.requireNonNull(path.getParent(), "a container's file has a folder"));
            Files.deleteIfExists(Database.walOf(path));
            Database.sync(folder);
            Database.syncFolderOf(path);
            Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
            Database.syncFolderOf(path);
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(path, e);
        }
    }

    private OpenFile acquire(ContainerRef ref) {
        if (closed) {
            throw new VolumeFailedException("the metadata store of this node is closed", new IOException("closed"));
        }
        if (!open.containsKey(ref) && open.size() >= maxOpenFiles) {
            // Concurrent callers may have closed the same file, and opened one each.
            closeCold(open.size() - maxOpenFiles + 1);
        }
        try {
            OpenFile entry = open.compute(ref, (_, present) -> {
                OpenFile used = present == null ? new OpenFile(ContainerFile.open(pathOf(ref), ref)) : present;
                used.file.logged().retain();
                return used;
            });
            entry.lastUse = useCounter.incrementAndGet();
            if (entry.useCounter.incrementAndGet() > MIN_USES_FOR_HOT && open.size() > maxOpenFiles / 2) {
                Boolean _ = busy.get(ref, _ -> true);
            }
            return entry;
        } catch (DamagedFileException e) {
            if (unfinished.contains(ref)) {
                // The restore fetches a file that is missing, and replaces one that is damaged.
                throw new VolumeFailedException(UnfinishedBuckets.MESSAGE, e);
            }
            DamagedFileException cause = isAbandoned(ref) ? new DamagedFileException(LOST_BUCKET_MESSAGE, e) : e;
            quarantine(ref, cause);
            throw cause;
        }
    }

    /** Sets the remains of a lost file aside, durably: it lacks entries, and must not be opened after a restart. */
    public void abandon(ContainerRef ref) {
        damageReasons.put(ref, LOST_BUCKET_MESSAGE);
        damageReports.put(ref, new Damage(LOST_BUCKET_MESSAGE, clock.instant(), 1));
        OpenFile entry = open.remove(ref);
        Path path = pathOf(ref);
        try {
            Files.createDirectories(Objects.requireNonNull(path.getParent(), "a container's file has a folder"));
            if (entry != null && !entry.file.logged().isUsed()) {
                entry.file.close();
            }
            if (Files.exists(path)) {
                Files.move(path, lostFilePath(ref), StandardCopyOption.ATOMIC_MOVE);
            } else if (!Files.exists(lostFilePath(ref))) {
                Files.createFile(lostFilePath(ref));
            }
            Database.syncFolderOf(path);
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(path, e);
        }
    }

    public boolean isAbandoned(ContainerRef ref) {
        return !exists(ref) && Files.exists(lostFilePath(ref));
    }

    private Path lostFilePath(ContainerRef ref) {
        return pathOf(ref).resolveSibling(ref.value() + ".lost");
    }

    /** Returns whether the file opens and is not quarantined. */
    public boolean isIntact(ContainerRef ref) {
        try {
            return exists(ref) && withOpenFile(ref, _ -> true);
        } catch (DamagedFileException _) {
            return false;
        }
    }

    /** Whether the file opens, though it may be quarantined. */
    public boolean canOpen(ContainerRef ref) {
        if (!exists(ref)) {
            return false;
        }
        try {
            acquire(ref).file.logged().release();
            return true;
        } catch (DamagedFileException _) {
            return false;
        }
    }

    /** Ends a quarantine; the alarm stays. */
    public void endQuarantine(ContainerRef ref) {
        damageReasons.remove(ref);
    }

    /** Takes a container out of use until the next start. The scan of a restore judges an unfinished one. */
    public void quarantine(ContainerRef ref, DamagedFileException e) {
        if (unfinished.contains(ref)) {
            return;
        }
        damageReasons.putIfAbsent(ref, Objects.requireNonNullElse(e.getMessage(), "the bucket's file is damaged"));
        recordDamage(ref, e);
    }

    private void recordDamage(ContainerRef ref, DamagedFileException e) {
        Damage first = new Damage(withRemedy(ref, e), clock.instant(), 1);
        damageReports.merge(ref, first, (known, _) -> known.incremented());
    }

    private String withRemedy(ContainerRef ref, DamagedFileException e) {
        return e.getMessage() + (e instanceof DamagedRowException || isAbandoned(ref)
                ? ""
                : "; if no node has it intact, see \"spillway bucket salvage --help\"");
    }

    /** Omits the file's directory, which only the alarm and the log name. */
    public String clientMessage(ContainerRef ref, DamagedFileException e) {
        return withRemedy(ref, e).replace(pathOf(ref).toString(), ref.value() + ".db");
    }

    /** Returns the first damage found in each container since startup. */
    public Map<ContainerRef, Damage> damages() {
        return Map.copyOf(damageReports);
    }

    /** A description of damage, when it was first found, and how often. */
    public record Damage(String message, Instant since, long times) {
        public Damage incremented() {
            return new Damage(message, since, times + 1);
        }
    }

    /** Returns the files that need a flush, ordered by their first unflushed log entry. */
    public List<ContainerFile> unflushed() {
        return open.values().stream().map(entry -> entry.file)
                .filter(file -> file.logged().needsFlush())
                .sorted(Comparator.comparingLong(file -> file.logged().firstUnflushed().orElse(Long.MAX_VALUE)))
                .toList();
    }

    /** Flushes a file, and shrinks it, unless it was closed in the meantime, which flushes it too. */
    public void flush(ContainerFile file) {
        ContainerRef ref = refOf(file.logged().path());
        OpenFile used = open.computeIfPresent(ref, (_, present) -> {
            present.file.logged().retain();
            return present;
        });
        if (used != null) {
            try {
                used.file.logged().flush();
                used.file.logged().shrink();
            } finally {
                used.file.logged().release();
            }
        }
    }

    private static ContainerRef refOf(Path path) {
        String name = Objects.requireNonNull(path.getFileName(), "a container's file has a name").toString();
        return new ContainerRef(name.substring(0, name.length() - ".db".length()));
    }

    /**
     * Closes cold files until part of the cache is free. The flusher calls it.
     *
     * @param hasFreeSpace false if the disk is nearly full, which closes all idle files, because each WAL takes several
     *     MiB
     */
    public void evictColdFiles(boolean hasFreeSpace) {
        int wanted = open.size() - (hasFreeSpace ? maxOpenFiles - maxOpenFiles / FREE_FRACTION_DIVISOR : 0);
        if (wanted > 0) {
            closeCold(wanted);
        }
    }

    private void closeCold(int wanted) {
        Queue<Candidate> coldest = new PriorityQueue<>(open.entrySet().stream().map(
                entry -> new Candidate(entry.getKey(), busy.asMap().containsKey(entry.getKey()),
                        entry.getValue().lastUse))
                .toList());
        for (int left = wanted; left > 0 && !coldest.isEmpty();) {
            if (closeUnlessUsed(coldest.remove().ref)) {
                left--;
            }
        }
    }

    private record Candidate(ContainerRef ref, boolean busy, long lastUse) implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            return busy == other.busy ? Long.compare(lastUse, other.lastUse) : Boolean.compare(busy, other.busy);
        }
    }

    /** Flushes and closes an idle file. SQLite's own checkpoint at closing could fail silently. */
    private boolean closeUnlessUsed(ContainerRef ref) {
        return open.computeIfPresent(ref, (_, entry) -> {
            if (entry.file.logged().isUsed()) {
                return entry;
            }
            if (entry.file.logged().firstUnflushed().isPresent()) {
                entry.file.logged().flush();
            }
            entry.file.close();
            return null;
        }) == null;
    }

    int size() {
        return open.size();
    }

    /** Removes the file of a dropped container, for good. Returns false while a reader uses it. */
    public boolean remove(ContainerRef ref) throws IOException {
        if (open.containsKey(ref) && !closeUnlessUsed(ref)) {
            return false;
        }
        Database.deleteWithCompanions(pathOf(ref));
        if (Files.deleteIfExists(lostFilePath(ref))) {
            damageReasons.remove(ref);
            damageReports.remove(ref);
        }
        return true;
    }

    @Override
    public void close() {
        closed = true;
        for (ContainerRef ref : List.copyOf(open.keySet())) {
            boolean _ = closeUnlessUsed(ref);
        }
    }

    private static final class OpenFile {
        final ContainerFile file;
        final AtomicLong useCounter = new AtomicLong();
        volatile long lastUse;

        OpenFile(ContainerFile file) {
            this.file = file;
        }
    }
}
