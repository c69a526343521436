package io.spillway.tier.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.RunningChecksum;

/** An immutable file as the source of an upload. */
public record FileSource(Path file, long length, String crc32c) implements CloudSource {
    private static final int BUFFER_BYTES = 64 << 10;

    public static FileSource of(Path file) throws IOException {
        RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                crc32c.update(buffer, 0, read);
            }
        }
        return new FileSource(file, Files.size(file), crc32c.hex());
    }

    @Override
    public InputStream open(long offset) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return Channels.newInputStream(channel.position(offset));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }
}
