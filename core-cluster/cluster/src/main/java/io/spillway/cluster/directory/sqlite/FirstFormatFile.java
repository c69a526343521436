package io.spillway.cluster.directory.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A database of the first release (data format 1), whose rows had no checksums. It is only read, to be converted. */
public final class FirstFormatFile {
    /** Of containers' files and of the namespace's alike. */
    private static final int VERSION = 2;
    /** Where SQLite keeps {@code user_version} in a file's header. */
    private static final int VERSION_OFFSET = 60;

    private FirstFormatFile() {}

    /** Whether a copy, which has no write-ahead log, is one. */
    public static boolean is(Path copy) throws IOException {
        try (InputStream in = Files.newInputStream(copy)) {
            byte[] header = in.readNBytes(VERSION_OFFSET + Integer.BYTES);
            return header.length == VERSION_OFFSET + Integer.BYTES
                    && ByteBuffer.wrap(header).getInt(VERSION_OFFSET) == VERSION;
        }
    }

    /** @param today the format that files of its kind have now */
    public static Database open(Path path, FileFormat today) {
        Database file = Database.openToRead(path,
                new FileFormat(today.kind(), today.applicationId(), VERSION, List.of(), List.of()));
        try {
            file.requireIntegrity();
            return file;
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }
}
