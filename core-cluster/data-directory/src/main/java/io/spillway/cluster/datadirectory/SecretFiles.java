package io.spillway.cluster.datadirectory;

import java.util.Optional;
/**
 * The names of the key files in a data directory, shared by the code that writes them and the code that replicates
 * them.
 */
public final class SecretFiles {
    public static final String ADMIN_KEYS = "admin-keys";
    /** The folder of the accounts' encryption keys. */
    public static final String ACCOUNT_KEYS = "encryption";
    public static final String KEY_SUFFIX = ".key";
    public static final String TOMBSTONE_SUFFIX = ".destroyed";

    private SecretFiles() {}

    /** Returns the file that records the destruction of a key; empty if {@code file} is not a key file. */
    public static Optional<String> tombstoneOf(String file) {
        return file.endsWith(KEY_SUFFIX)
                ? Optional.of(file.substring(0, file.length() - KEY_SUFFIX.length()) + TOMBSTONE_SUFFIX)
                : Optional.empty();
    }
}
