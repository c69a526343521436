package io.spillway.appliance.credentials;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.Map;
import java.util.TreeMap;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import org.slf4j.LoggerFactory;

/**
 * Moves the admin keys of formats 23 and 24, which a file holds with a line for each, into the directory. The leader
 * copies them once and writes a marker; every node then ignores and deletes its file.
 */
public final class AdminKeyFileMigration {
    private static final String MARKER = "admin-keys-moved";

    private final Path file;
    private final RegistryDirectory directory;
    private final SealedStateStore rows;

    public AdminKeyFileMigration(Path data, RegistryDirectory directory, SealedStateStore rows) {
        this.file = data.resolve(SecretFiles.ADMIN_KEYS);
        this.directory = directory;
        this.rows = rows;
    }

    /** Does this node's part of the migration, if any is left. Call it periodically on every node. */
    public void run() {
        if (Files.exists(file)) {
            try {
                if (directory.isLeader()) {
                    copyKeys();
                }
                if (isCopied()) {
                    Files.deleteIfExists(file);
                }
            } catch (IOException | ObjectStoreException e) {
                LoggerFactory.getLogger(AdminKeyFileMigration.class)
                        .warn("The admin keys are not in the metadata yet; retrying: {}", e.getMessage());
            }
        }
    }

    /** Returns the file's keys by name until they have been copied, so that they work from the first request on. */
    Map<String, String> readUnmigratedKeys() throws IOException {
        return isCopied() ? Map.of() : readFile();
    }

    /** Call it before any change of a key, which a later copy would undo. */
    synchronized void copyKeys() throws IOException, ObjectStoreException {
        if (!isCopied()) {
            for (Map.Entry<String, String> key : readFile().entrySet()) {
                rows.save(StateKind.ADMIN_KEYS.prefix() + key.getKey(), key.getValue());
            }
            rows.save(MARKER, "yes");
        }
    }

    private boolean isCopied() {
        return !directory.settingNames(MARKER).isEmpty();
    }

    private Map<String, String> readFile() throws IOException {
        Map<String, String> keys = new TreeMap<>();
        try {
            for (String line : SmallFile.readString(file).lines().toList()) {
                String[] words = line.split(" ", 2);
                var _ = AdminKeys.parse(words[0], words[1]);
                keys.put(words[0], words[1]);
            }
        } catch (NoSuchFileException _) {
            // This node has no keys to migrate.
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
            throw new IOException("the file " + file + " cannot be read (" + e.getMessage()
                    + "); put back a good copy, or remove it and make the administration keys again", e);
        }
        return keys;
    }
}
