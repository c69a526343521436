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
import io.spillway.line.Window;
import io.spillway.tier.backup.FileSource;
import io.spillway.tier.backup.Overlapped;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.proof.Proofs;
import io.spillway.tier.target.Target;

/**
 * Downloads backups and verifies them against the target's checksums. Large ones use concurrent ranges. Expected small
 * ones are prefetched, and their errors surface when they are requested. Not thread-safe.
 */
final class BackupDownloads implements AutoCloseable {
    /** This equals the maximum length of a backup chain. */
    private static final int AHEAD = 16;
    /** Three corrupt downloads in a row indicate real damage. */
    private static final int FETCHES = 3;

    private final SequencedMap<Wanted, Target> expected = new LinkedHashMap<>();
    private final Map<Wanted, Started> started = new HashMap<>();
    /** Names are reused, so that a restore overwrites what an interrupted one has left. */
    private final Queue<Path> freeFiles = new ArrayDeque<>();

    private record Wanted(String target, StoredBackups.Entry backup) {}

    private record Started(Path file, Overlapped<RemoteObject> download) {}

    BackupDownloads(Path scratch) {
        for (int i = 0; i < AHEAD; i++) {
            freeFiles.add(scratch.resolve("ahead-" + i + ".sqlite"));
        }
    }

    /** Announces a backup that will be fetched after those announced before, or skipped. */
    void expect(Target target, StoredBackups.Entry backup) {
        if (backup.length() <= Window.MAX_RANGE) {
            expected.put(new Wanted(target.name(), backup), target);
        }
    }

    /** Starts no further download from a target that has failed. */
    void forget(String target) {
        expected.keySet().removeIf(wanted -> wanted.target().equals(target) && !started.containsKey(wanted));
    }

    RemoteObject fetch(Target target, StoredBackups.Entry backup, Path file) throws CloudException, IOException {
        Wanted wanted = new Wanted(target.name(), backup);
        if (!expected.containsKey(wanted)) {
            return download(target, backup, file);
        }
        while (!expected.firstEntry().getKey().equals(wanted)) {
            dropFirst();
        }
        expected.entrySet().stream().limit(AHEAD).forEach(next -> start(next.getKey(), next.getValue()));
        Started own = start(wanted, target);
        try {
            RemoteObject remote = own.download().get();
            Files.move(own.file(), file, StandardCopyOption.REPLACE_EXISTING);
            return remote;
        } finally {
            dropFirst();
        }
    }

    private Started start(Wanted wanted, Target target) {
        return started.computeIfAbsent(wanted, _ -> {
            Path file = freeFiles.remove();
            return new Started(file, new Overlapped<>(() -> download(target, wanted.backup(), file)));
        });
    }

    private void dropFirst() throws IOException {
        Started dropped = started.remove(expected.pollFirstEntry().getKey());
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
            try (var stat = new Overlapped<>(() -> target.store().recorded(backup.ref().ref()))) {
                copy(target, backup, file);
                FileSource source = FileSource.of(file);
                RemoteObject remote = target.remote(stat.get(), source.length(), source.crc32c());
                Proofs.compare(stat.get(), remote, () -> source, Instant.EPOCH);
                return remote;
            } catch (CloudException.Corrupt e) {
                if (tried == FETCHES) {
                    throw e;
                }
            }
        }
    }

    private static void copy(Target target, StoredBackups.Entry backup, Path file) throws CloudException, IOException {
        try (InputStream in = backup.length() > Window.MAX_RANGE && target.store().line().isPresent()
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
        while (!expected.isEmpty()) {
            dropFirst();
        }
    }
}
