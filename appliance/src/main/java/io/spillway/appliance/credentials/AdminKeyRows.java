package io.spillway.appliance.credentials;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.membership.ClusterMembership;
import org.slf4j.LoggerFactory;

/**
 * Admin keys in the directory, from format level 25. There a deletion has a quorum, and backups and the second site
 * have them. The leader copies the file's keys once and writes a marker; every node then ignores and deletes its file.
 */
public final class AdminKeyRows implements AdminKeys.Store {
    private static final String PREFIX = StateKind.ADMIN_KEYS.prefix();
    private static final String MIGRATION_MARKER = "admin-keys-moved";

    private final AdminKeys.KeyFile file;
    private final ClusterMembership membership;
    private final RegistryDirectory directory;
    private final SealedStateStore rows;

    public AdminKeyRows(AdminKeys.KeyFile file, ClusterMembership membership, SealedStateStore rows) {
        this.file = file;
        this.membership = membership;
        this.directory = membership.cluster().registry();
        this.rows = rows;
    }

    @Override
    public Object stamp() {
        return directory.settingsStamp();
    }

    @Override
    public Map<String, String> read() throws IOException {
        Map<String, String> keys = new TreeMap<>();
        for (String name : directory.settingNames(PREFIX)) {
            try {
                rows.find(name).ifPresent(key -> keys.put(name.substring(PREFIX.length()), key));
            } catch (DamagedRowException _) {
                // The directory reports the damage, and the other keys keep working.
            }
        }
        if (!isMoved()) {
            keys.putAll(file.read());
        }
        return keys;
    }

    @Override
    public boolean isReplica(String name) {
        return new SyncRecord(directory, NamespaceName.DEFAULT).isIdle(StateKind.ADMIN_KEYS, name);
    }

    @Override
    public synchronized void write(String name, Optional<String> key) throws IOException {
        if (!directory.levels().current().isAtLeast(FormatLevel.V25)) {
            file.write(name, key);
            membership.secrets().replicateToMajority();
            return;
        }
        try {
            move();
            rows.put(PREFIX + name, key);
        } catch (ObjectStoreException e) {
            throw new IOException("admin key " + name + " may be unchanged: " + e.getMessage() + "; try again", e);
        }
    }

    /** Moves the file's keys into the directory once the format level allows it. Call it periodically on every node. */
    public void migrate() {
        if (Files.exists(file.path()) && directory.levels().current().isAtLeast(FormatLevel.V25)) {
            try {
                if (directory.isLeader()) {
                    move();
                }
                if (isMoved()) {
                    Files.deleteIfExists(file.path());
                }
            } catch (IOException | ObjectStoreException e) {
                LoggerFactory.getLogger(AdminKeyRows.class)
                        .warn("The admin keys are not in the metadata yet; retrying: {}", e.getMessage());
            }
        }
    }

    private synchronized void move() throws IOException, ObjectStoreException {
        if (!isMoved()) {
            for (Map.Entry<String, String> key : file.read().entrySet()) {
                rows.save(PREFIX + key.getKey(), key.getValue());
            }
            rows.save(MIGRATION_MARKER, "yes");
        }
    }

    private boolean isMoved() {
        return !directory.settingNames(MIGRATION_MARKER).isEmpty();
    }
}
