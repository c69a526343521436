package io.spillway.cluster.registry;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;

/**
 * What a site remembers about the settings that it exchanges with its peer; see
 * {@code docs/internals/formats/site-stream.md}.
 */
public record SyncRecord(RegistryDirectory directory, NamespaceName namespace) {
    /** This row holds the other site's name for this site, which its policies use. */
    public static final String OWN_NAME = "name";
    /** The key prefix for each entry's digest at the time when the sites last agreed. */
    public static final String BASE_PREFIX = "base/";
    /** The key prefix that marks entries created here by replication. */
    public static final String RECEIVED_PREFIX = "received/";

    /** This row marks a former primary that was reverted or cloned, until the sites have merged their settings. */
    public static final String DIVERGED_SETTINGS = "diverged-settings";

    /** The name of an entry, for the other site and for people: {@code admin-keys/anna}. */
    public static String entryName(StateKind kind, String id) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + "/" + id;
    }

    public boolean isSecondary() {
        return directory.site(namespace).filter(site -> site.role() == SealedSite.Role.FOLLOWS).isPresent();
    }

    /** Whether an entry came from the primary and waits for a promotion. */
    public boolean isIdle(StateKind kind, String id) {
        return has(RECEIVED_PREFIX + entryName(kind, id)) && isSecondary();
    }

    /** Whether this site is the secondary, and an entry follows the primary's. */
    public boolean isShared(StateKind kind, String id) {
        return isSecondary() && find(BASE_PREFIX + entryName(kind, id)).filter(base -> base.matches("[0-9a-f -]+"))
                .isPresent();
    }

    public boolean has(String key) {
        return find(key).isPresent();
    }

    public Optional<String> find(String key) {
        return directory.stateStore().find(rowName(key));
    }

    /** Returns the values under a prefix, keyed without that prefix. */
    public Map<String, String> list(String prefix) {
        Map<String, String> found = new TreeMap<>();
        directory.stateStore().list(rowName(prefix))
                .forEach((name, value) -> found.put(name.substring(rowName(prefix).length()), value));
        return found;
    }

    public void put(String key, Optional<String> value) throws ObjectStoreException {
        if (!find(key).equals(value)) {
            directory.stateStore().put(rowName(key), value);
        }
    }

    public void setFlag(String key, boolean on) throws ObjectStoreException {
        put(key, on ? Optional.of("") : Optional.empty());
    }

    public void clear() throws ObjectStoreException {
        for (String name : directory.settingNames(rowName(""))) {
            directory.stateStore().delete(name);
        }
    }

    private String rowName(String key) {
        return StateKind.SITE_SYNC.prefix() + namespace + "/" + key;
    }
}
