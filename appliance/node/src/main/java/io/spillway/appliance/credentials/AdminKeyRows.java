package io.spillway.appliance.credentials;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.registry.SyncRecord;

/** Admin keys in the directory. There a deletion has a quorum, and backups and the second site have them. */
public final class AdminKeyRows implements AdminKeys.Store {
    private static final String PREFIX = StateKind.ADMIN_KEYS.prefix();

    private final AdminKeyFileMigration migration;
    private final RegistryDirectory directory;
    private final SealedStateStore rows;

    public AdminKeyRows(RegistryDirectory directory, SealedStateStore rows, AdminKeyFileMigration migration) {
        this.directory = directory;
        this.rows = rows;
        this.migration = migration;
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
        keys.putAll(migration.readUnmigratedKeys());
        return keys;
    }

    @Override
    public boolean isReplica(String name) {
        return new SyncRecord(directory, NamespaceName.DEFAULT).isIdle(StateKind.ADMIN_KEYS, name);
    }

    @Override
    public synchronized void write(String name, Optional<String> key) throws IOException {
        try {
            migration.copyKeys();
            rows.put(PREFIX + name, key);
        } catch (ObjectStoreException e) {
            throw new IOException("admin key " + name + " may be unchanged: " + e.getMessage() + "; try again", e);
        }
    }
}
