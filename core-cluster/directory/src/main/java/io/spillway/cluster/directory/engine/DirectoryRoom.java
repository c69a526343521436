package io.spillway.cluster.directory.engine;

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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may still use the free room of the directory's disk. Objects' bytes stop at the reserve, and everything else that
 * clients add stops at half of it: the rest is for deletes and for moving objects out, which make room. In case another
 * program takes that too, a file of some MiB is kept and given up for the same purpose.
 */
final class DirectoryRoom {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryRoom.class);
    private static final long MIB = 1 << 20;
    /** The disk is asked at most this often, since every proposal asks here: 0.1 s. */
    private static final long FRESH_NANOS = 100_000_000;
    /** The share of the reserve that the kept file has, unless the log alone needs more. */
    private static final int KEPT_SHARE = 8;

    private final FileStore disk;
    private final Path kept;
    private final long reserve;
    private final long forLog;
    private final long keptBytes;
    private long askedAt;
    private long usable;

    DirectoryRoom(DirectorySettings settings) throws IOException {
        this.disk = Files.getFileStore(settings.folder());
        this.kept = settings.folder().resolve("room-for-deletes");
        this.reserve = settings.reserve();
        this.forLog = logBytes(settings);
        this.keptBytes = keptBytes(settings);
        this.askedAt = System.nanoTime() - FRESH_NANOS;
    }

    /** The log begins its next file before it gives up the one before. */
    private static long logBytes(DirectorySettings settings) {
        return 2L * settings.log().segmentBytes() + MIB;
    }

    /** And the files grow by what deletes write until the next flush. */
    private static long keptBytes(DirectorySettings settings) {
        return Math.max(settings.reserve() / KEPT_SHARE, 4 * logBytes(settings));
    }

    /** Whether small objects may put their bytes here. */
    boolean forBytes() {
        return usable() > reserve;
    }

    /** Why a command must not be proposed now; empty if it may be. */
    Optional<Refusal.NoRoom> refusal(Command command) {
        return grows(command) ? refusalOfGrowth() : Optional.empty();
    }

    /** The same of whatever adds something. */
    Optional<Refusal.NoRoom> refusalOfGrowth() {
        long left = usable();
        return left > reserve / 2
                ? Optional.empty()
                : Optional.of(new Refusal.NoRoom("the disk is nearly full: " + left / MIB
                        + " MiB are left, and the last " + reserve / 2 / MIB
                        + " MiB are kept for deletes; delete objects, or make the disk larger"));
    }

    /** Bytes that this file may take and be removed again: all but those that deletes need meanwhile. */
    static long forCopy(DirectorySettings settings, Path file) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file is in a folder");
        return Math.max(0, Files.getFileStore(folder).getUsableSpace() - keptBytes(settings));
    }

    /** What is said when not even a delete can be written. */
    Refusal full() {
        return new Refusal.NoRoom("the disk is full: free " + forLog / MIB
                + " MiB on it, and writes and deletes resume automatically");
    }

    /**
     * What clients and policies add. A move is planned only while there is room for its row; those that are planned go on.
     * What makes room, and what operators do by hand, goes on to the last MiB.
     */
    private static boolean grows(Command command) {
        return switch (command) {
            case NamespaceCommand.ReserveName _,ObjectCommand.BeginWrite _,ObjectCommand.StageMetachunks _,ObjectCommand.CommitObject _,ObjectCommand.ReplaceAttributes _,ObjectCommand.TagObject _,ObjectCommand.SetObjectAcl _,ObjectCommand.RenameObjects _,ObjectCommand.MoveObject _,ObjectCommand.UpdateAttributes _,FileCommand.TagContainer _,FileCommand.SetVersioning _,FileCommand.SetLifecycle _,ObjectCommand.LockObject _,FileCommand.LockContainer _,ObjectCommand.BeginUpload _,ObjectCommand.CommitPart _,ObjectCommand.CompleteUpload _,TieringCommand.PlanIntents _,StreamCommand.TakeLate _,ObjectCommand.ImportObject _,ObjectCommand.EncryptObject _,ObjectCommand.ImportMarker _,FileCommand.SetDocument _,UpkeepCommand.IndexFileTimes _,UpkeepCommand.IndexChunks _ ->
                true;
            case ObjectCommand.ImportObjects _,ObjectCommand.ImportPack _ -> true;
            case UpkeepCommand.FillTotals _ -> true;
            case TieringCommand.CommitRecalls commit -> commit.versions().stream()
                    .anyMatch(version -> version.metachunk().location() instanceof Location.Inline);
            case StreamCommand.TakeSection take ->
                take.section().items().stream().anyMatch(Section.Item.Version.class::isInstance);
            case NamespaceCommand _,ContainerCommand _ -> false;
        };
    }

    /** @throws IOException if not even the log could be written, so that a start would wait for ever */
    void requireForStart() throws IOException {
        if (!forLog()) {
            throw new IOException("the disk of " + kept.getParent() + " is full: " + usable() / MIB
                    + " MiB are left, and a start needs " + forLog / MIB + " MiB; free some space, then start again");
        }
    }

    /** Whether an entry can be written and applied; gives the kept file up for it. */
    boolean forLog() {
        return usable() >= forLog || (giveUp() && usable() >= forLog);
    }

    /** Gives the kept file up, and answers whether there was one. */
    synchronized boolean giveUp() {
        try {
            boolean gone = Files.deleteIfExists(kept);
            if (gone) {
                LOG.warn("the disk of {} is full: the {} MiB reserved for deletes are in use now; free some space",
                        kept.getParent(), keptBytes / MIB);
                askedAt = System.nanoTime() - FRESH_NANOS;
            }
            return gone;
        } catch (IOException e) {
            LOG.warn("{} cannot be removed to free space", kept, e);
            return false;
        }
    }

    /** Makes the kept file if there is room for it again. Called now and then. */
    void keep() throws IOException {
        if (Files.exists(kept) || usable() < reserve + keptBytes) {
            boolean _ = forLog();
            return;
        }
        // Not zeros, which some file systems do not store.
        byte[] block = new byte[(int) MIB];
        new Random(keptBytes).nextBytes(block);
        Path unfinished = kept.resolveSibling(kept.getFileName() + ".new");
        try (OutputStream out = Files.newOutputStream(unfinished)) {
            for (long left = keptBytes; left > 0; left -= block.length) {
                out.write(block, 0, (int) Math.min(left, block.length));
            }
        }
        Files.move(unfinished, kept);
    }

    private synchronized long usable() {
        if (System.nanoTime() - askedAt >= FRESH_NANOS) {
            try {
                usable = disk.getUsableSpace();
            } catch (IOException _) {
                // A disk that does not say takes nothing.
                usable = 0;
            }
            askedAt = System.nanoTime();
        }
        return usable;
    }
}
