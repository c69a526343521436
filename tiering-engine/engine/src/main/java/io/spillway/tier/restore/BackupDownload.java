package io.spillway.tier.restore;

import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StoredSource;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.line.BulkInput;
import io.spillway.line.ReadAheadWindow;
import io.spillway.tier.backup.BackgroundRequest;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.encryption.DecryptingReader.MissingKeyException;
import io.spillway.tier.pack.CompressedFile;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one backup into a plain SQLite file. It checksums, decrypts and decompresses the bytes as they arrive, so
 * they are written once. Large backups use concurrent ranges.
 */
final class BackupDownload {
    /** Three corrupt downloads in a row indicate real damage. */
    private static final int MAX_ATTEMPTS = 3;
    private static final int BUFFER_BYTES = 128 << 10;
    /** The disk takes the file in steps of this size while the rest arrives, so that its last sync is short. */
    private static final long SYNC_STEP_BYTES = 32 << 20;

    private BackupDownload() {}

    /** A backup that matches the target's checksum. */
    record Result(RemoteObject object, boolean encrypted) {}

    /**
     * Downloads a backup. It retries on corruption, which a broken connection can also cause.
     *
     * @throws MissingKeyException if the backup is intact, but its key is not here
     */
    static Result fetch(Target target, StoredBackups.Entry backup, Path file)
            throws CloudException, IOException {
        for (int tried = 1;; tried++) {
            try {
                return fetchOnce(target, backup, file);
            } catch (CloudException.Corrupt e) {
                if (tried == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static Result fetchOnce(Target target, StoredBackups.Entry backup, Path file)
            throws CloudException, IOException {
        try (var stat = new BackgroundRequest<>(() -> target.store().recorded(backup.ref().ref()));
                var stored = new ChecksummedInput(target, stat, open(target, backup))) {
            var buffered = new BufferedInputStream(stored, BUFFER_BYTES);
            try {
                Optional<InputStream> decrypted = DecryptingReader.decrypt(buffered, backup.length(),
                        backup.ref().key(), target.keys());
                try (InputStream plain = CompressedFile.decompress(decrypted.orElse(buffered))) {
                    write(plain, file);
                    return new Result(stored.verify(), decrypted.isPresent());
                }
            } catch (MissingKeyException e) {
                // Damage to the header looks the same.
                RemoteObject _ = stored.verify();
                throw e;
            }
        } catch (IOException e) {
            if (e.getCause() instanceof CloudException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private static InputStream open(Target target, StoredBackups.Entry backup) throws CloudException, IOException {
        return backup.length() > ReadAheadWindow.MAX_RANGE && target.store().line().isPresent()
                ? StoredSource.stream(target.store(), backup.ref().ref(), 0, backup.length())
                : StoredSource.stream(target.store().open(backup.ref().ref(), ReadRange.WHOLE));
    }

    private static void write(InputStream plain, Path file) throws IOException, CloudException {
        Files.deleteIfExists(file);
        byte[] buffer = new byte[BUFFER_BYTES];
        Optional<BackgroundRequest<Boolean>> sync = Optional.empty();
        try (var out = new FileOutputStream(file.toFile())) {
            long unsynced = 0;
            for (int read = plain.readNBytes(buffer, 0, buffer.length); read > 0; read = plain.readNBytes(buffer, 0,
                    buffer.length)) {
                out.write(buffer, 0, read);
                unsynced += read;
                if (unsynced >= SYNC_STEP_BYTES) {
                    unsynced = 0;
                    awaitSync(sync);
                    sync = Optional.of(new BackgroundRequest<>(() -> {
                        out.getFD().sync();
                        return true;
                    }));
                }
            }
            awaitSync(sync);
        } finally {
            sync.ifPresent(BackgroundRequest::close);
        }
    }

    private static void awaitSync(Optional<BackgroundRequest<Boolean>> sync) throws IOException, CloudException {
        if (sync.isPresent()) {
            boolean _ = sync.get().get();
        }
    }

    /** Computes the checksums of the stored bytes that pass it. */
    private static final class ChecksummedInput extends BulkInput {
        private final Target target;
        private final BackgroundRequest<StoredObject> stat;
        private final InputStream stored;
        private final RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        private @Nullable ChecksumCalculation likeTarget;
        private long length;

        ChecksummedInput(Target target, BackgroundRequest<StoredObject> stat, InputStream stored) {
            this.target = target;
            this.stat = stat;
            this.stored = stored;
        }

        @Override
        public int read(byte[] into, int offset, int count) throws IOException {
            int read = stored.read(into, offset, count);
            if (read > 0) {
                length += read;
                crc32c.update(into, offset, read);
                likeTarget().update(into, offset, read);
            }
            return read;
        }

        /** The target's kind of checksum is first needed when bytes have come, so the two requests overlap. */
        private ChecksumCalculation likeTarget() throws IOException {
            if (likeTarget == null) {
                try {
                    likeTarget = new ChecksumCalculation(RemoteVerifier.evidenceOf(stat.get()));
                } catch (CloudException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
            return likeTarget;
        }

        /** Reads the remaining bytes, and compares all of them with the target's checksum. */
        RemoteObject verify() throws CloudException, IOException {
            long _ = transferTo(OutputStream.nullOutputStream());
            RemoteObject remote = target.toRemoteObject(stat.get(), length, crc32c.hex());
            RemoteVerifier.requireMatch(stat.get(), remote, likeTarget().finish());
            return remote;
        }

        @Override
        public void close() throws IOException {
            stored.close();
        }
    }
}
