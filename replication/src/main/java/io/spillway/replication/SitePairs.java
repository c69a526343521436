package io.spillway.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.transport.LeaderForwarder;
import io.spillway.replication.transport.PeerCall;

/**
 * One {@link SitePair} for each namespace, with its own peer, role and epoch. A pair starts when it is first needed.
 */
public final class SitePairs implements AutoCloseable {
    private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(1);

    private final Namespaces namespaces;
    private final SealedSites sites;
    private final Function<NamespaceName, SiteContext> contexts;
    private final Map<NamespaceName, SitePair> pairs = new ConcurrentHashMap<>();
    private final PeriodicTask watch;
    private boolean closed;

    public SitePairs(Namespaces namespaces, SealedSites sites, Function<NamespaceName, SiteContext> contexts) {
        this.namespaces = namespaces;
        this.sites = sites;
        this.contexts = contexts;
        start(NamespaceName.DEFAULT);
        reconcile();
        this.watch = PeriodicTask.of("site-pairs", RECONCILE_INTERVAL, this::reconcile).start();
    }

    /** Follows what other nodes have paired or removed. */
    private void reconcile() {
        List<NamespaceName> paired = sites.pairedNamespaces();
        paired.forEach(this::of);
        for (NamespaceName namespace : List.copyOf(pairs.keySet())) {
            if (!namespaces.exists(namespace) && !paired.contains(namespace)) {
                Optional.ofNullable(pairs.remove(namespace)).ifPresent(SitePair::close);
            }
        }
    }

    /** The pair of an existing namespace, whether or not it has a peer. */
    public SitePair of(NamespaceName namespace) {
        SitePair running = pairs.get(namespace);
        return running == null ? start(namespace) : running;
    }

    private synchronized SitePair start(NamespaceName namespace) {
        SitePair pair = pairs.computeIfAbsent(namespace, _ -> new SitePair(contexts.apply(namespace)));
        if (closed) {
            pair.close();
        }
        return pair;
    }

    /** Like {@link #of}, but starts nothing for a namespace that has no peer. */
    public Optional<SitePair> find(NamespaceName namespace) {
        return Optional.ofNullable(pairs.get(namespace)).or(() -> sites.forNamespace(namespace).find()
                .map(_ -> of(namespace)));
    }

    public Map<NamespaceName, SitePair> running() {
        return Map.copyOf(pairs);
    }

    /** Routes {@link SitePair#admit}. An unknown namespace is refused like a wrong ticket. */
    public Optional<PeerCall> admit(String path, String authorization) {
        return byPath(path).flatMap(pair -> pair.admit(path, authorization));
    }

    /** Routes {@link SitePair#handleForwardedCall}. */
    public byte[] handleForwardedCall(byte[] call) throws IOException {
        return byPath(LeaderForwarder.Call.decode(call).path())
                .orElseThrow(() -> new IOException("the namespace has been removed")).handleForwardedCall(call);
    }

    private Optional<SitePair> byPath(String path) {
        String operation = path.substring(path.lastIndexOf('/') + 1);
        return namespaces.names().stream().filter(namespace -> namespace.contains(operation)).findFirst().map(this::of);
    }

    @Override
    public void close() {
        watch.close();
        synchronized (this) {
            closed = true;
        }
        pairs.values().forEach(SitePair::close);
    }
}
