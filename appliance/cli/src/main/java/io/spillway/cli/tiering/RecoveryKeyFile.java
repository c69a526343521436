package io.spillway.cli.tiering;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.admin.AdminClient.RefusedException;

/** Reads the file that {@code --recovery-key} names. */
public final class RecoveryKeyFile {
    /** A key has 69 characters; this leaves room for any white space around it. */
    public static final int MAX_BYTES = 4096;

    private RecoveryKeyFile() {}

    public static String read(Path file) throws RefusedException {
        if (!Files.isRegularFile(file)) {
            // The argument may be the key itself, so the message must not quote it.
            throw new RefusedException("--recovery-key must name a file; write the key into a file, and name that");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] text = in.readNBytes(MAX_BYTES + 1);
            if (text.length > MAX_BYTES) {
                throw new RefusedException("--recovery-key " + file
                        + " is far too large for a recovery key, which has 14 groups of 4 letters; name the right file");
            }
            return new String(text, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new RefusedException("--recovery-key " + file + " cannot be read: " + e);
        }
    }
}
