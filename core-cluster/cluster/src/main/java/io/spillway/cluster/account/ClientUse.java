package io.spillway.cluster.account;

import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;

/** Allows what another authoriser does, and knows whether clients use the store just now. */
public final class ClientUse implements Authoriser {
    /** Whoever asks now and then is there in between too. */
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

    /** Another node has clients. It says so once a second. */
    public void noteElsewhere() {
        lastElsewhere = System.nanoTime();
    }

    /** Whether a client has asked this node for anything in the last second. */
    public boolean isRecentHere() {
        return System.nanoTime() - last < LATELY;
    }

    /** The same for any node. Only the one that leads hears of the others. */
    public boolean isRecent() {
        return isRecentHere() || System.nanoTime() - lastElsewhere < 2 * LATELY;
    }
}
