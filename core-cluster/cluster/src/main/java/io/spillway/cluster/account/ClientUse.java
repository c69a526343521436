package io.spillway.cluster.account;

import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;

/** An authoriser decorator that tracks whether clients are active. */
public final class ClientUse implements Authoriser {
    /** A client counts as active for this long after each request. */
    private static final long LATELY = TimeUnit.SECONDS.toNanos(1);

    private final Authoriser next;
    private volatile long last = System.nanoTime() - LATELY;
    private volatile long lastElsewhere = System.nanoTime() - 2 * LATELY;

    public ClientUse(Authoriser next) {
        this.next = next;
    }

    @Override
    public void authorise(RequestContext context, Action action, Resource resource, Stored stored)
            throws ObjectStoreException {
        if (context.principal() instanceof Principal.AccountPrincipal client
                && !client.accessKeyId().equals(ObjectImports.ACCESS_KEY)
                && !client.accessKeyId().startsWith(Origin.FUNCTION)) {
            last = System.nanoTime();
        }
        next.authorise(context, action, resource, stored);
    }

    /** Records that another node has active clients, which it reports once a second. */
    public void noteElsewhere() {
        lastElsewhere = System.nanoTime();
    }

    /** Whether a client has asked this node for anything in the last second. */
    public boolean isRecentHere() {
        return System.nanoTime() - last < LATELY;
    }

    /** Returns whether any node has active clients. Only the leader gets other nodes' reports. */
    public boolean isRecent() {
        return isRecentHere() || System.nanoTime() - lastElsewhere < 2 * LATELY;
    }
}
