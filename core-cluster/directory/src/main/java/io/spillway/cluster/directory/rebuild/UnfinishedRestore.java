package io.spillway.cluster.directory.rebuild;

import java.io.Flushable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.restore.ContainerRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.UnfinishedBuckets;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.container.restore.ContainerRestore.Fate;
import io.spillway.cluster.directory.container.restore.ContainerRestore.RestoreOptions;
import io.spillway.cluster.directory.container.restore.ContainerRestore.RestoreResult;
import io.spillway.cluster.directory.sqlite.DamagedFileException;

/**
 * Finishes, in a running node without peers, the {@link UnfinishedBuckets} of a restore. A bucket is awaited until its
 * file is installed, then serves reads, and takes commands after its scan. Each step is durable, and notes its result
 * in a file, so that a restart continues. Several threads may work on different buckets.
 */
public final class UnfinishedRestore {
    private static final String NOTES_FOLDER = "restore-job";
    private static final AvailableVolumes NO_VOLUMES = new AvailableVolumes(Set.of());

    private final Adopter adopter;
    private final ContainerFiles files;
    private final Path directory;
    private final Path notes;
    private final Graces graces;
    private final InstantSource clock;
    private final StagedContainers staged;

    /** The running directory's folder and open files. */
    public record Replica(Path directory, ContainerFiles files, Adopter adopter) {}

    /** Makes a scanned bucket's work durably known to the running directory. */
    @FunctionalInterface
    public interface Adopter {
        void adopt(ContainerRef ref, Instant lastOperation) throws IOException;
    }

    /** Discards the downloads of an earlier attempt. */
    public UnfinishedRestore(Replica replica, Graces graces, InstantSource clock) throws IOException {
        this.adopter = replica.adopter();
        this.files = replica.files();
        this.directory = replica.directory();
        this.notes = Files.createDirectories(directory.resolve(NOTES_FOLDER));
        this.graces = graces;
        this.clock = clock;
        FileTrees.delete(scratch());
        this.staged = new StagedContainers(scratch().resolve("containers"),
                ref -> !Files.exists(note(ref, "damaged")));
    }

    /** Returns whether the restore has created this directory. */
    public static boolean isAt(Replica replica) {
        return !replica.files().unfinished().all().isEmpty() || Files.exists(replica.directory().resolve(NOTES_FOLDER));
    }

    /** Returns a folder on the metadata disk for downloads. */
    public Path scratch() {
        return notes.resolve("scratch");
    }

    /** Takes the backups of the buckets that are {@link #awaited}. */
    public ContainerRebuild rebuild() {
        return staged;
    }

    public Set<ContainerRef> awaited() {
        return files.unfinished().all().stream().filter(ref -> !files.exists(ref)).collect(Collectors.toSet());
    }

    /** Returns the buckets that wait for their scan, smallest first. */
    public List<ContainerRef> unscanned() {
        return files.unfinished().all().stream().filter(files::exists)
                .sorted(Comparator.comparingLong(ref -> files.pathOf(ref).toFile().length())).toList();
    }

    static void noteArrival(Path directory, ContainerRef ref, RebuildTally.Arrival arrival) throws IOException {
        FileTrees.replace(Files.createDirectories(directory.resolve(NOTES_FOLDER)).resolve(ref + ".arrived"),
                Cbor.encode(arrival));
    }

    private Path note(ContainerRef ref, String kind) {
        return notes.resolve(ref + "." + kind);
    }

    /** Lets a bucket serve reads from the backup that {@link #rebuild} has taken. Returns false if that is damaged. */
    public boolean install(ContainerRef ref) throws IOException {
        StagedContainers.Backup backup = staged.backupOf(ref);
        try {
            RestoreResult prepared = ContainerRestore.prepareForReads(staged.pathOf(ref), backup.object(),
                    backup.made(),
                    new RestoreOptions(clock.instant().truncatedTo(ChronoUnit.MILLIS), graces, NO_VOLUMES));
            noteArrival(directory, ref, RebuildTally.Arrival.of(Objects.requireNonNull(staged.summaries().get(ref)),
                    Fate.STAYS, prepared, backup));
        } catch (DamagedFileException e) {
            reject(ref, e);
            return false;
        }
        files.swapFileWhenIdle(ref, staged.pathOf(ref));
        return true;
    }

    /** The file in which the caller of {@link #scan} lists a bucket's lost objects. */
    public Path lostListOf(ContainerRef ref) {
        return note(ref, "lost");
    }

    /**
     * Verifies and surveys a bucket's file. A damaged one is withdrawn, so that the bucket is awaited again, and its
     * backups are then verified before one is taken.
     *
     * @param listed makes all objects durable that {@code lost} has received
     */
    public void scan(ContainerRef ref, LostObjectListener lost, Flushable listed) throws IOException {
        try {
            Instant lastOperation = ContainerRestore.verifyAndIndex(files.pathOf(ref));
            ContainerName name = read(ref, "arrived", RebuildTally.Arrival.class).container().orElseThrow().name();
            var scan = RebuildTally.Scan.of(files.pathOf(ref), name, NO_VOLUMES, lost);
            listed.flush();
            FileTrees.replace(note(ref, "scanned"), Cbor.encode(scan));
            adopter.adopt(ref, lastOperation);
        } catch (DamagedFileException e) {
            reject(ref, e);
            return;
        }
        files.unfinished().remove(ref);
    }

    private void reject(ContainerRef ref, DamagedFileException damage) throws IOException {
        if (Files.exists(note(ref, "damaged"))) {
            throw new IOException("a verified backup has been damaged on the metadata disk: " + damage.getMessage(),
                    damage);
        }
        Files.deleteIfExists(note(ref, "scanned"));
        while (!files.remove(ref)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        files.endQuarantine(ref);
        FileTrees.replace(note(ref, "damaged"), new byte[0]);
    }

    /** Leaves a bucket without a file, because it has no usable backup. It reports damage from then on. */
    public void giveUp(ContainerRef ref) throws IOException {
        files.unfinished().remove(ref);
    }

    /** Sums up all buckets that were scanned, and adds their losses to those that the node knows. It may be repeated. */
    public RebuildResult conclude(StateStore stateStore) throws IOException {
        var tally = new RebuildTally(NO_VOLUMES);
        List<ContainerRef> scanned;
        try (Stream<Path> all = Files.list(notes)) {
            scanned = all.map(file -> String.valueOf(file.getFileName())).filter(name -> name.endsWith(".scanned"))
                    .sorted().map(name -> new ContainerRef(name.substring(0, name.indexOf('.')))).toList();
        }
        for (ContainerRef ref : scanned) {
            tally.add(read(ref, "arrived", RebuildTally.Arrival.class), read(ref, "scanned", RebuildTally.Scan.class));
        }
        RebuildResult result = tally.toReport(List.of(), RebuildResult.Dropped.NOTHING, List.of());
        if (result.totals().lost() > 0) {
            appendLostLists(scanned);
        }
        RestoredMark mark = RestoredMark.of(directory).orElseThrow();
        new RestoredMark(mark.at(),
                Stream.concat(mark.lost().stream(), result.lostVolumes().stream()).collect(Collectors.toSet()))
                .write(directory);
        new RestoreLosses(stateStore, directory).publish();
        return result;
    }

    /** The list's first length is noted, so that a repetition appends nothing twice. */
    private void appendLostLists(List<ContainerRef> buckets) throws IOException {
        Path length = notes.resolve("lost-list-length");
        try (FileChannel list = FileChannel.open(directory.resolveSibling(RestoreLosses.LOST_OBJECTS_FILE),
                StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (!Files.exists(length)) {
                FileTrees.replace(length, Long.toString(list.size()).getBytes(StandardCharsets.US_ASCII));
            }
            list.position(list.truncate(Long.parseLong(Files.readString(length))).size());
            for (ContainerRef ref : buckets) {
                if (Files.exists(lostListOf(ref))) {
                    Files.copy(lostListOf(ref), Channels.newOutputStream(list));
                }
            }
            list.force(true);
        }
    }

    private <T> T read(ContainerRef ref, String kind, Class<T> type) throws IOException {
        return Cbor.decode(Files.readAllBytes(note(ref, kind)), type);
    }

    /** Removes the notes, once the result is stored elsewhere. */
    public void deleteNotes() throws IOException {
        FileTrees.delete(notes);
    }
}
