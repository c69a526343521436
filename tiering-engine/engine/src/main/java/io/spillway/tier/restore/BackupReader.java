package io.spillway.tier.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackgroundRequest;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.encryption.DecryptingReader.MissingKeyException;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;
import io.spillway.tier.targets.Target;

/** Fetches backups from a target, verifies and decrypts them, and merges their chains. For one thread. */
public final class BackupReader {
    /** Bounds the downloads of all readers of a node, each of which has a few MiB of buffers. */
    private static final Semaphore DOWNLOADS = new Semaphore(16, true);

    private final Target target;
    private final Path scratchPath;
    private final Restore.PlainBackups plain;
    private final Merger merger;
    private final Consumer<UnusableBackup> unusableBackupListener;

    /** Applies an increment to a full backup; see {@link DirectoryRebuild#merge}. */
    @FunctionalInterface
    public interface Merger {
        void merge(Path full, Path increment) throws UnusableBackupException, IOException;
    }

    /** @param unusableBackupListener told of each backup that is skipped */
    BackupReader(Target target, Path scratchPath, Restore.PlainBackups plain, Merger merger,
            Consumer<UnusableBackup> unusableBackupListener) {
        this.target = target;
        this.scratchPath = scratchPath;
        this.plain = plain;
        this.merger = merger;
        this.unusableBackupListener = unusableBackupListener;
    }

    /** Receives a verified backup file, and moves it away if it accepts it. */
    @FunctionalInterface
    public interface BackupConsumer {
        void accept(Path file, RemoteObject backup, Instant made) throws UnusableBackupException, IOException;
    }

    /** Passes the newest usable backup to the consumer, and returns it. */
    public Optional<StoredBackups.Entry> readNewestUsable(List<StoredBackups.Entry> backups, BackupConsumer consumer)
            throws RestoreException, CloudException, IOException {
        for (StoredBackups.Entry copy : backups) {
            Result result = read(copy, backups, consumer);
            if (result != Result.DAMAGED) {
                return Optional.of(copy).filter(_ -> result == Result.TAKEN);
            }
        }
        return Optional.empty();
    }

    enum Result {
        TAKEN,
        DAMAGED,
        /** The backup's key is missing. An older backup must not be used instead. */
        WITHOUT_KEY
    }

    /** @param backups all backups of the same file in this target */
    Result read(StoredBackups.Entry copy, List<StoredBackups.Entry> backups, BackupConsumer consumer)
            throws RestoreException, CloudException, IOException {
        Path file = scratchPath.resolve("copy.sqlite");
        Files.deleteIfExists(file);
        try {
            consumer.accept(file, assembleChain(copy, new StoredBackups(backups), file), copy.name().createdAt());
            return Result.TAKEN;
        } catch (MissingKeyException e) {
            unusableBackupListener.accept(
                    new UnusableBackup(target.name(), copy.toString(), String.valueOf(e.getMessage()), e.isShredded()));
            return Result.WITHOUT_KEY;
        } catch (UnusableBackupException | CloudException.Corrupt | CloudException.NotFound
                | CloudException.PreconditionFailed e) {
            unusableBackupListener
                    .accept(new UnusableBackup(target.name(), copy.toString(), String.valueOf(e.getMessage()), false));
            return Result.DAMAGED;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private RemoteObject assembleChain(StoredBackups.Entry copy, StoredBackups stored, Path file)
            throws RestoreException, CloudException, IOException, UnusableBackupException {
        List<StoredBackups.Entry> chain = new ArrayList<>(copy.name().parent().map(stored::chain).orElse(List.of()));
        if (chain.isEmpty() && copy.name().parent().isPresent()) {
            throw new UnusableBackupException("it is incremental, and a backup that it builds on is missing");
        }
        chain.add(copy);
        List<Path> files = IntStream.range(0, chain.size())
                .mapToObj(link -> link == 0 ? file : scratchPath.resolve("increment-" + link + ".sqlite")).toList();
        List<BackgroundRequest<BackupDownload.Result>> downloads = IntStream.range(0, chain.size())
                .mapToObj(link -> new BackgroundRequest<>(() -> download(chain.get(link), files.get(link)))).toList();
        try {
            requireTrusted(chain.getFirst(), downloads.getFirst().get());
            for (int link = 1; link < chain.size(); link++) {
                requireTrusted(chain.get(link), downloads.get(link).get());
                merger.merge(file, files.get(link));
            }
            return downloads.getLast().get().object();
        } finally {
            downloads.forEach(BackgroundRequest::close);
            for (Path increment : files.subList(1, files.size())) {
                Files.deleteIfExists(increment);
            }
        }
    }

    private BackupDownload.Result download(StoredBackups.Entry backup, Path file) throws CloudException, IOException {
        try {
            DOWNLOADS.acquire();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was stopped");
        }
        try {
            return BackupDownload.fetch(target, backup, file);
        } finally {
            DOWNLOADS.release();
        }
    }

    private void requireTrusted(StoredBackups.Entry copy, BackupDownload.Result fetched) throws RestoreException {
        if (!fetched.encrypted() && plain == Restore.PlainBackups.REFUSED) {
            throw new RestoreException("nothing was restored: the backup \"" + copy.ref().key()
                    + "\" is not encrypted, so anyone with write access to target " + target.name()
                    + " could have forged it. If encryption was off there at "
                    + copy.name().createdAt().truncatedTo(ChronoUnit.SECONDS)
                    + ", add --trust-plain-backups. Otherwise move that object out of the target, and run the"
                    + " restore again");
        }
    }
}
