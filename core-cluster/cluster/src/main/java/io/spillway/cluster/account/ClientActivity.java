package io.spillway.cluster.account;

import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;

/** An authoriser decorator that tracks whether clients are active. */
public final class ClientActivity implements Authoriser {
    /** A client counts as active for this long after each request. */
    private static final long ACTIVE_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Authoriser next;
    private volatile long lastRequestNanos = System.nanoTime() - ACTIVE_WINDOW_NANOS;
    private volatile long lastPeerActivityNanos = System.nanoTime() - 2 * ACTIVE_WINDOW_NANOS;

    public ClientActivity(Authoriser next) {
        this.next = next;
    }

    @Override
    public void authorise(RequestContext context, Action action, Resource resource, ResourceState stored)
            throws ObjectStoreException {
        if (context.principal() instanceof Principal.AccountPrincipal client
                && !client.accessKeyId().equals(ObjectImports.ACCESS_KEY)
                && !client.accessKeyId().startsWith(Origin.FUNCTION_PREFIX)) {
            lastRequestNanos = System.nanoTime();
        }
        next.authorise(context, action, resource, stored);
    }

    /** Records that another node has active clients, which it reports once a second. */
    public void recordPeerActivity() {
        lastPeerActivityNanos = System.nanoTime();
    }

    /** Whether a client has asked this node for anything in the last second. */
    public boolean isRecentHere() {
        return System.nanoTime() - lastRequestNanos < ACTIVE_WINDOW_NANOS;
    }

    /** Returns whether any node has active clients. Only the leader gets other nodes' reports. */
    public boolean isRecent() {
        return isRecentHere() || System.nanoTime() - lastPeerActivityNanos < 2 * ACTIVE_WINDOW_NANOS;
    }
}
