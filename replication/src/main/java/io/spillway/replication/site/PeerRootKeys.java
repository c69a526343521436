package io.spillway.replication.site;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;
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

    /**
     * Names this site's root key as {@code ID/FINGERPRINT}, if it belongs to the paired namespace. The fingerprint tells a
     * key that both sites share from two keys with the same ID.
     */
    public Optional<String> own() {
        return site.keys().findRoot().filter(key -> site.namespace().contains(key.account()))
                .map(key -> key.id() + "/" + HexFormat.of()
                        .formatHex(Digests.sha256().digest(key.secret().reveal().getBytes(StandardCharsets.UTF_8)), 0,
                                8));
    }

    /** Records the ID of the key that the peer has named. The release of format 26 ignores the row. */
    public void remember(Optional<String> named) throws ObjectStoreException {
        if (named.isPresent()) {
            String id = named.get().split("/", 2)[0];
            record.setFlag(ROW_PREFIX + id, !site.keys().isRoot(id) || named.equals(own()));
        }
    }

    /** Returns the IDs of those that this site has, which include its own root key if the peer shares it. */
    public List<String> list() {
        var reported = record.list(ROW_PREFIX).keySet();
        return site.keys().list().stream().filter(key -> site.namespace().contains(key.account())).map(key -> key.id())
                .filter(reported::contains).toList();
    }

    public void delete() {
        list().forEach(site.keys().roots()::removeOfFormerPeer);
    }
}
