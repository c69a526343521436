package io.spillway.tier.restore;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.StoredSource;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.line.ReadAheadWindow;
import io.spillway.tier.backup.BackgroundRequest;
import io.spillway.tier.backup.FileSource;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/**
 * Downloads backups and verifies them against the target's checksums. Large ones use concurrent ranges. Expected small
 * ones are prefetched, and their errors surface when they are requested. Not thread-safe.
 */
final class BackupDownloads implements AutoCloseable {
    /** This equals the maximum length of a backup chain. */
    private static final int MAX_PREFETCHES = 16;
    /** Three corrupt downloads in a row indicate real damage. */
    private static final int MAX_DOWNLOAD_ATTEMPTS = 3;

    private final SequencedMap<BackupRef, Target> expectedBackups = new LinkedHashMap<>();
    private final Map<BackupRef, Prefetch> startedPrefetches = new HashMap<>();
    /** Names are reused, so that a restore overwrites what an interrupted one has left. */
    private final Queue<Path> freeFiles = new ArrayDeque<>();

    private record BackupRef(String target, StoredBackups.Entry backup) {}

    private record Prefetch(Path file, BackgroundRequest<RemoteObject> download) {}

    BackupDownloads(Path scratch) {
        for (int i = 0; i < MAX_PREFETCHES; i++) {
            freeFiles.add(scratch.resolve("ahead-" + i + ".sqlite"));
        }
    }

    /** Announces a backup that will be fetched after those announced before, or skipped. */
    void queuePrefetch(Target target, StoredBackups.Entry backup) {
        if (backup.length() <= ReadAheadWindow.MAX_RANGE) {
            expectedBackups.put(new BackupRef(target.name(), backup), target);
        }
    }

    /** Starts no further download from a target that has failed. */
    void cancelPrefetches(String target) {
        expectedBackups.keySet()
                .removeIf(wanted -> wanted.target().equals(target) && !startedPrefetches.containsKey(wanted));
    }

    RemoteObject fetch(Target target, StoredBackups.Entry backup, Path file) throws CloudException, IOException {
        BackupRef wanted = new BackupRef(target.name(), backup);
        if (!expectedBackups.containsKey(wanted)) {
            return download(target, backup, file);
        }
        while (!expectedBackups.firstEntry().getKey().equals(wanted)) {
            dropFirst();
        }
        expectedBackups.entrySet().stream().limit(MAX_PREFETCHES)
                .forEach(next -> start(next.getKey(), next.getValue()));
        Prefetch own = start(wanted, target);
        try {
            RemoteObject remote = own.download().get();
            Files.move(own.file(), file, StandardCopyOption.REPLACE_EXISTING);
            return remote;
        } finally {
            dropFirst();
        }
    }

    private Prefetch start(BackupRef wanted, Target target) {
        return startedPrefetches.computeIfAbsent(wanted, _ -> {
            Path file = freeFiles.remove();
            return new Prefetch(file, new BackgroundRequest<>(() -> download(target, wanted.backup(), file)));
        });
    }

    private void dropFirst() throws IOException {
        Prefetch dropped = startedPrefetches.remove(expectedBackups.pollFirstEntry().getKey());
        if (dropped != null) {
            dropped.download().close();
            freeFiles.add(dropped.file());
            Files.deleteIfExists(dropped.file());
        }
    }

    /** Downloads and verifies a backup. It retries on corruption, which a broken connection can also cause. */
    static RemoteObject download(Target target, StoredBackups.Entry backup, Path file)
            throws CloudException, IOException {
        for (int tried = 1;; tried++) {
            try (var stat = new BackgroundRequest<>(() -> target.store().recorded(backup.ref().ref()))) {
                copy(target, backup, file);
                FileSource source = FileSource.of(file);
                RemoteObject remote = target.toRemoteObject(stat.get(), source.length(), source.crc32c());
                RemoteVerifier.compare(stat.get(), remote, () -> source, Instant.EPOCH);
                return remote;
            } catch (CloudException.Corrupt e) {
                if (tried == MAX_DOWNLOAD_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static void copy(Target target, StoredBackups.Entry backup, Path file) throws CloudException, IOException {
        try (InputStream in = backup.length() > ReadAheadWindow.MAX_RANGE && target.store().line().isPresent()
                ? StoredSource.stream(target.store(), backup.ref().ref(), 0, backup.length())
                : StoredSource.stream(target.store().open(backup.ref().ref(), ReadRange.WHOLE))) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            if (e.getCause() instanceof CloudException cause) {
                throw cause;
            }
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        while (!expectedBackups.isEmpty()) {
            dropFirst();
        }
    }
}
