package io.spillway.format1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FileFormat;

/** The two kinds of SQLite file that are migrated. */
enum Format1File {
    NAMESPACE("directory file", 0x53704469), CONTAINER("container file", 0x53704374);

    /** The {@code user_version} of both kinds, and its offset in SQLite's header. */
    private static final int VERSION = 2;
    private static final int VERSION_OFFSET = 60;

    private final String kind;
    private final int applicationId;

    Format1File(String kind, int applicationId) {
        this.kind = kind;
        this.applicationId = applicationId;
    }

    /** Whether a backup, which has no write-ahead log, has format 1. */
    static boolean hasFormat1Header(Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            byte[] header = in.readNBytes(VERSION_OFFSET + Integer.BYTES);
            return header.length == VERSION_OFFSET + Integer.BYTES
                    && ByteBuffer.wrap(header).getInt(VERSION_OFFSET) == VERSION;
        }
    }

    /**
     * Opens a copy, which replaces any earlier one: even a reader of the original would checkpoint its write-ahead log.
     */
    Database openCopy(Path original, Path copy) throws IOException {
        Database.deleteWithCompanions(copy);
        Files.copy(original, copy);
        if (Files.exists(Database.walOf(original))) {
            Files.copy(Database.walOf(original), Database.walOf(copy));
        }
        return open(copy);
    }

    Database open(Path copy) {
        Database file = Database.open(copy, new FileFormat(kind, applicationId, VERSION, List.of(), List.of()));
        try {
            file.requireIntegrity();
            return file;
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }
}
