package io.spillway.cluster.directory.engine.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rations the free space of the metadata disk. Inline objects stop at the reserve, and all other client additions stop
 * at half of it. The rest is for deletes and tiering, which free space. In case another program fills the disk, a
 * ballast file of a few MiB can be deleted for the same purpose.
 */
public final class DirectoryDiskSpace {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryDiskSpace.class);
    private static final long MIB = 1 << 20;
    /** Free space is cached for 0.1 s, because every proposal checks it. */
    private static final long CACHE_NANOS = 100_000_000;
    /** The ballast file is the reserve divided by this, unless the log needs more. */
    private static final int BALLAST_DIVISOR = 8;

    private final FileStore disk;
    private final Path ballastFile;
    private final long reservedBytes;
    private final long minLogBytes;
    private final long ballastBytes;
    private long checkedAt;
    private long usableBytes;

    public DirectoryDiskSpace(DirectorySettings settings) throws IOException {
        this.disk = Files.getFileStore(settings.folder());
        this.ballastFile = settings.folder().resolve("room-for-deletes");
        this.reservedBytes = settings.reserve();
        this.minLogBytes = logBytes(settings);
        this.ballastBytes = ballastBytes(settings);
        this.checkedAt = System.nanoTime() - CACHE_NANOS;
    }

    /** The log creates its next segment before it deletes the previous one. */
    private static long logBytes(DirectorySettings settings) {
        return 2L * settings.log().segmentBytes() + MIB;
    }

    /** The ballast covers the log, plus what deletes add to the files until the next flush. */
    private static long ballastBytes(DirectorySettings settings) {
        return Math.max(settings.reserve() / BALLAST_DIVISOR, 4 * logBytes(settings));
    }

    /** Returns whether there is enough free space to store small objects inline. */
    public boolean hasSpaceForInline() {
        return usableBytes() > reservedBytes;
    }

    /** Why a command must not be proposed now; empty if it may be. */
    public Optional<Refusal.NoRoom> refusalIfFull(Command command) {
        return addsData(command) ? refusalOfGrowth() : Optional.empty();
    }

    /** Returns the refusal for commands that add data, or empty if there is enough free space. */
    public Optional<Refusal.NoRoom> refusalOfGrowth() {
        long left = usableBytes();
        return left > reservedBytes / 2
                ? Optional.empty()
                : Optional.of(new Refusal.NoRoom("the disk is nearly full: " + left / MIB
                        + " MiB are left, and the last " + reservedBytes / 2 / MIB
                        + " MiB are kept for deletes; delete objects, or make the disk larger"));
    }

    /** Returns the bytes available to a temporary file: all free space except what deletes need. */
    public static long spaceForTemporaryFile(DirectorySettings settings, Path file) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file is in a folder");
        return Math.max(0, Files.getFileStore(folder).getUsableSpace() - ballastBytes(settings));
    }

    /** Returns the refusal for a disk so full that even deletes fail. */
    public Refusal diskFullRefusal() {
        return new Refusal.NoRoom("the disk is full: free " + minLogBytes / MIB
                + " MiB on it, and writes and deletes resume automatically");
    }

    /**
     * Returns whether a command adds data for clients or policies. New moves need free space, but planned ones
     * continue. Commands that free space, and operators' commands, run until the disk is full.
     */
    private static boolean addsData(Command command) {
        return switch (command) {
            // spotless:off
            case NamespaceCommand.ReserveName _, ObjectCommand.BeginWrite _, ObjectCommand.StageMetachunks _,
                    ObjectCommand.CommitObject _, ObjectCommand.ReplaceAttributes _, ObjectCommand.TagObject _,
                    ObjectCommand.SetObjectAcl _, ObjectCommand.RenameObjects _, ObjectCommand.MoveObject _,
                    ObjectCommand.UpdateAttributes _, FileCommand.TagContainer _, FileCommand.SetVersioning _,
                    FileCommand.SetLifecycle _, ObjectCommand.LockObject _, FileCommand.LockContainer _,
                    ObjectCommand.BeginUpload _, ObjectCommand.CommitPart _, ObjectCommand.CompleteUpload _,
                    TieringCommand.PlanIntents _, StreamCommand.TakeLate _, ObjectCommand.ImportObject _,
                    ObjectCommand.EncryptObject _, ObjectCommand.ImportMarker _, FileCommand.SetDocument _,
                    FileCommand.SwapDocuments _, UpkeepCommand.IndexFileTimes _, UpkeepCommand.IndexChunks _ ->
                true;
            // spotless:on
            case ObjectCommand.ImportObjects _,ObjectCommand.ImportPack _,ObjectCommand.ImportRemote _ -> true;
            case ObjectCommand.NoteChangeTime _ -> true;
            case UpkeepCommand.FillTotals _ -> true;
            case TieringCommand.CommitRecalls commit -> commit.versions().stream()
                    .anyMatch(version -> version.metachunk().location() instanceof Location.Inline);
            case StreamCommand.TakeSection take ->
                take.section().items().stream().anyMatch(Section.Item.Version.class::isInstance);
            case NamespaceCommand _,ContainerCommand _ -> false;
        };
    }

    /** @throws IOException if not even the log could be written, so that a start would wait for ever */
    public void requireForStart() throws IOException {
        if (!ensureSpaceForLog()) {
            throw new IOException("the disk of " + ballastFile.getParent() + " is full: " + usableBytes() / MIB
                    + " MiB are left, and a start needs " + minLogBytes / MIB
                    + " MiB; free some space, then start again");
        }
    }

    /** Returns whether a log entry can be written and applied, deleting the ballast file if necessary. */
    public boolean ensureSpaceForLog() {
        return usableBytes() >= minLogBytes || (releaseBallast() && usableBytes() >= minLogBytes);
    }

    /** Deletes the ballast file, and returns whether it existed. */
    public synchronized boolean releaseBallast() {
        try {
            boolean gone = Files.deleteIfExists(ballastFile);
            if (gone) {
                LOG.warn("the disk of {} is full: the {} MiB reserved for deletes are in use now; free some space",
                        ballastFile.getParent(), ballastBytes / MIB);
                checkedAt = System.nanoTime() - CACHE_NANOS;
            }
            return gone;
        } catch (IOException e) {
            LOG.warn("{} cannot be removed to free space", ballastFile, e);
            return false;
        }
    }

    /** Recreates the ballast file if there is enough free space. Called periodically. */
    public void restoreBallast() throws IOException {
        if (Files.exists(ballastFile) || usableBytes() < reservedBytes + ballastBytes) {
            boolean _ = ensureSpaceForLog();
            return;
        }
        // Use random bytes, because some file systems do not allocate zeros.
        byte[] block = new byte[(int) MIB];
        new Random(ballastBytes).nextBytes(block);
        Path unfinished = ballastFile.resolveSibling(ballastFile.getFileName() + ".new");
        try (OutputStream out = Files.newOutputStream(unfinished)) {
            for (long left = ballastBytes; left > 0; left -= block.length) {
                out.write(block, 0, (int) Math.min(left, block.length));
            }
        }
        Files.move(unfinished, ballastFile);
    }

    private synchronized long usableBytes() {
        if (System.nanoTime() - checkedAt >= CACHE_NANOS) {
            try {
                usableBytes = disk.getUsableSpace();
            } catch (IOException _) {
                // Treat a disk that cannot report its free space as full.
                usableBytes = 0;
            }
            checkedAt = System.nanoTime();
        }
        return usableBytes;
    }
}
