package io.spillway.cloud.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * Writes a source and its trailer to a staging file, and syncs it. An earlier attempt's data may be unsynced, so it is
 * compared with the source and rewritten from the first difference.
 */
final class StagedWrite {
    private static final int BUFFER_BYTES = 256 * 1024;
    /** Syncing at this interval bounds how long other syncs on the same disk must wait. */
    private static final long SYNC_INTERVAL_BYTES = 4 << 20;

    private final UploadId upload;
    private final CloudSource source;
    private final FileChannel file;
    private final RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
    private final byte[] staged = new byte[BUFFER_BYTES];
    private long reusableBytes;

    private StagedWrite(UploadId upload, CloudSource source, FileChannel file, long reusableBytes) {
        this.upload = upload;
        this.source = source;
        this.file = file;
        this.reusableBytes = reusableBytes;
    }

    /**
     * Writes and syncs the file.
     *
     * @throws IOException if the source fails
     * @throws CloudException if the folder fails
     */
    static void run(UploadId upload, CloudSource source, Path to) throws IOException, CloudException {
        FileChannel file = openForWriting(upload, to);
        try {
            new StagedWrite(upload, source, file, Math.min(size(upload, file), source.length())).run();
        } finally {
            close(file);
        }
    }

    private static FileChannel openForWriting(UploadId upload, Path to) throws CloudException {
        try {
            return FileChannel.open(to, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw translate(upload, e);
        }
    }

    private static long size(UploadId upload, FileChannel file) throws CloudException {
        try {
            return file.size();
        } catch (IOException e) {
            throw translate(upload, e);
        }
    }

    private static void close(FileChannel file) {
        try {
            file.close();
        } catch (IOException _) {
            // Either the file is already synced, or an earlier error is being thrown.
        }
    }

    private static CloudException translate(UploadId upload, IOException e) {
        return DirectoryExceptions.translate("writing \"" + upload.key() + "\"", e);
    }

    private void run() throws IOException, CloudException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = source.openToSend(0)) {
            for (long at = 0; at < source.length();) {
                int wanted = (int) Math.min(buffer.length, source.length() - at);
                int read = in.readNBytes(buffer, 0, wanted);
                if (read < wanted) {
                    throw new CorruptSourceException(upload.key(),
                            "they end at " + (at + read) + " of " + source.length());
                }
                crc32c.update(buffer, 0, read);
                keepOrWrite(buffer, read, at);
                at += read;
                if (at % SYNC_INTERVAL_BYTES == 0) {
                    sync();
                }
            }
            if (in.read() >= 0) {
                throw new CorruptSourceException(upload.key(), "there are more than " + source.length());
            }
        }
        String found = crc32c.hex();
        if (!found.equals(source.crc32c())) {
            throw new CorruptSourceException(upload.key(), "CRC-32C " + found + ", not " + source.crc32c());
        }
        finish();
    }

    private void keepOrWrite(byte[] bytes, int length, long at) throws CloudException {
        try {
            if (at + length <= reusableBytes && matchesStaged(bytes, length, at)) {
                return;
            }
            reusableBytes = 0;
            write(ByteBuffer.wrap(bytes, 0, length), at);
        } catch (IOException e) {
            throw translate(upload, e);
        }
    }

    private void sync() throws CloudException {
        try {
            file.force(false);
        } catch (IOException e) {
            throw translate(upload, e);
        }
    }

    private boolean matchesStaged(byte[] bytes, int length, long at) throws IOException {
        ByteBuffer there = ByteBuffer.wrap(staged, 0, length);
        int read = 0;
        while (there.hasRemaining() && read >= 0) {
            read = file.read(there, at + there.position());
        }
        return !there.hasRemaining() && Arrays.equals(bytes, 0, length, staged, 0, length);
    }

    private void write(ByteBuffer bytes, long at) throws IOException {
        long to = at - bytes.position();
        while (bytes.hasRemaining()) {
            file.write(bytes, to + bytes.position());
        }
    }

    private void finish() throws CloudException {
        try {
            write(new Trailer(source.length(), upload.id(), Checksum.crc32c(source.crc32c())).encode(),
                    source.length());
            file.truncate(source.length() + Trailer.BYTES);
            file.force(true);
        } catch (IOException e) {
            throw translate(upload, e);
        }
    }
}
