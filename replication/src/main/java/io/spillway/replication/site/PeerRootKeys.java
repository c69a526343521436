package io.spillway.replication.site;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.registry.SyncRecord;

/**
 * The peer's root keys. They are replicated like other access keys, so that clients survive a failover, but whoever has
 * the peer's disks can read them. So they end with the pairing.
 */
public final class PeerRootKeys {
    private static final String ROW_PREFIX = "peer-root/";

    private final SiteContext site;
    private final SyncRecord record;

    public PeerRootKeys(SiteContext site) {
        this.site = site;
        this.record = new SyncRecord(site.directory(), site.namespace());
    }

    /** Returns the ID of this site's root key, if it belongs to the paired namespace. */
    public Optional<String> own() {
        return site.keys().list().stream()
                .filter(key -> site.keys().isRoot(key.id()) && site.namespace().contains(key.account()))
                .map(key -> key.id()).findFirst();
    }

    /** Records the ID that the peer has reported. Releases from format level 25 on ignore the row. */
    public void remember(Optional<String> id) throws ObjectStoreException {
        if (id.isPresent() && site.directory().levels().current().isAtLeast(FormatLevel.V25)) {
            record.setFlag(ROW_PREFIX + id.get(), true);
        }
    }

    /** Returns the IDs of those that this site has. */
    public List<String> list() {
        var reported = record.list(ROW_PREFIX).keySet();
        return site.keys().list().stream().filter(key -> site.namespace().contains(key.account())).map(key -> key.id())
                .filter(id -> reported.contains(id) && !site.keys().isRoot(id)).toList();
    }

    public void delete() {
        List<String> ids = list();
        site.keys().list().stream().filter(key -> ids.contains(key.id()))
                .forEach(key -> site.keys().applyReplicatedKey(key.account(), key.id(), Optional.empty()));
    }
}
