package io.spillway.replication.failover;

import java.io.IOException;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.site.SiteContext;

/**
 * Remembers that an operator has declared the peer lost, until the peer is heard again. Below format level 27 a restart
 * forgets the mark, and the peer counts as alive.
 */
final class LostPeerMark {
    private static final String ROW = "peer-lost";

    private final SiteDirectory directory;
    private final SyncRecord record;
    private volatile boolean lost;

    LostPeerMark(SiteContext context) {
        this.directory = context.directory();
        this.record = new SyncRecord(directory, context.namespace());
        this.lost = record.has(ROW);
    }

    boolean isSet() {
        return lost;
    }

    synchronized void set(boolean on) throws IOException {
        try {
            if (directory.levels().has(FormatFeature.PEER_RECORDS)) {
                record.setFlag(ROW, on);
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        lost = on;
    }
}
