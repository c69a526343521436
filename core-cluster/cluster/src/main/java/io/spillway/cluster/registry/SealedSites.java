package io.spillway.cluster.registry;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.RegistryCache;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.keys.MasterKey;

/**
 * Stores the peer site with its secret encrypted, and caches it because every write checks the site's role. Any node
 * can read it; only the leader changes it.
 */
public final class SealedSites implements SecretStore {
    private static final String ASSOCIATED_DATA = "the other site";
    /** A space cannot occur in a URI. */
    private static final String ENDPOINT_SEPARATOR = " ";

    private final RegistryDirectory directory;
    private final MasterKey master;
    /** The peer sites by namespace. All instances share this cache and the lock. */
    private final RegistryCache<Site> cache;
    private final Object lock;
    private final NamespaceName namespace;

    private SealedSites(RegistryDirectory directory, MasterKey master, RegistryCache<Site> cache, Object lock,
            NamespaceName namespace) {
        this.directory = directory;
        this.master = master;
        this.cache = cache;
        this.lock = lock;
        this.namespace = namespace;
    }

    /** Opens the pairing of the default namespace. */
    public static SealedSites open(RegistryDirectory directory, MasterKey master) {
        RegistryCache<Site> cache = new RegistryCache<>(directory, () -> directory.sites().entrySet().stream()
                .collect(Collectors.toMap(site -> site.getKey().value(), site -> open(site.getValue(), master))));
        return new SealedSites(directory, master, cache, new Object(), NamespaceName.DEFAULT);
    }

    public SealedSites forNamespace(NamespaceName other) {
        return new SealedSites(directory, master, cache, lock, other);
    }

    public NamespaceName namespace() {
        return namespace;
    }

    /** The namespaces that have another site. */
    public List<NamespaceName> pairedNamespaces() {
        return cache.entries().keySet().stream().map(NamespaceName::new).toList();
    }

    private static Site open(SealedSite stored, MasterKey master) {
        // A lost secret is replaced by one that nobody knows, so that no peer is admitted.
        Secret secret = stored.secret().bytes().length == 0
                ? new Secret(UUID.randomUUID().toString())
                : master.open(stored.secret(), ASSOCIATED_DATA);
        return new Site(stored.name(), stored.id(),
                stored.endpoint().stream().flatMap(all -> Stream.of(all.split(ENDPOINT_SEPARATOR, -1))).map(URI::create)
                        .toList(),
                secret, stored.role(), stored.epoch(), stored.buckets(),
                stored.complete(), stored.strict());
    }

    /**
     * The peer site, with the fields that {@link SealedSite} describes.
     *
     * @param endpoints its interchangeable addresses; empty if it connects to this site
     * @param secret the shared secret, in hexadecimal
     */
    public record Site(String name, ClusterId id, List<URI> endpoints, Secret secret, Role role, long epoch,
            List<String> buckets, Instant complete, List<String> strict) {
        public Site {
            endpoints = List.copyOf(endpoints);
            buckets = List.copyOf(buckets);
            strict = List.copyOf(strict);
        }

        /** Creates a newly paired site with no replication history. */
        public Site(String name, ClusterId id, List<URI> endpoints, Secret secret, Role role, long epoch) {
            this(name, id, endpoints, secret, role, epoch, List.of(), Instant.EPOCH, List.of());
        }

        public Site withStrictOrder(List<String> patterns) {
            return new Site(name, id, endpoints, secret, role, epoch, buckets, complete, patterns);
        }

        public Site withRole(Role other, long since) {
            return new Site(name, id, endpoints, secret, other, since, buckets, complete, strict);
        }

        public Site withEndpoints(List<URI> others) {
            return new Site(name, id, others, secret, role, epoch, buckets, complete, strict);
        }

        public Site withBuckets(List<String> patterns) {
            return new Site(name, id, endpoints, secret, role, epoch, patterns, complete, strict);
        }

        public Site completeUpTo(Instant time) {
            return new Site(name, id, endpoints, secret, role, epoch, buckets, time, strict);
        }
    }

    /** Returns the peer site; empty if this site is not paired. */
    public Optional<Site> find() {
        return Optional.ofNullable(cache.entries().get(namespace.value()));
    }

    /** @throws IllegalStateException if this node is not the leader */
    public void put(Site other) {
        synchronized (lock) {
            put(requireLeaderTerm(), other);
        }
    }

    private void put(long term, Site other) {
        Optional<String> endpoint = other.endpoints.isEmpty()
                ? Optional.empty()
                : Optional.of(other.endpoints.stream().map(URI::toString)
                        .collect(Collectors.joining(ENDPOINT_SEPARATOR)));
        propose(term, "stored",
                NamespaceCommand.forSitePairing(namespace,
                        Optional.of(new SealedSite(other.name, other.id, endpoint, master.seal(other.secret,
                                ASSOCIATED_DATA),
                                other.role, other.epoch, other.buckets, other.complete, other.strict))));
        cache.entries().put(namespace.value(), other);
    }

    /**
     * Updates the peer site, if there is one.
     *
     * @throws IllegalStateException if this node is not the leader
     */
    public void update(UnaryOperator<Site> change) {
        synchronized (lock) {
            long term = requireLeaderTerm();
            find().map(change).ifPresent(site -> put(term, site));
        }
    }

    public void remove() {
        synchronized (lock) {
            propose(requireLeaderTerm(), "removed", NamespaceCommand.forSitePairing(namespace, Optional.empty()));
            cache.entries().remove(namespace.value());
        }
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.PAIRING, StateKind.NAMESPACE_PAIRINGS);
    }

    @Override
    public void reseal() {
        long _ = requireLeaderTerm();
        pairedNamespaces().forEach(each -> forNamespace(each).update(same -> same));
    }

    /**
     * Returns this leader's term. Call it before reading, so that a change of leader rejects an update based on stale
     * state.
     */
    private long requireLeaderTerm() {
        long term = directory.term();
        if (!directory.isLeader()) {
            throw new IllegalStateException(
                    "this node is no longer the leader, and cannot change the site pairing; try again");
        }
        return term;
    }

    private void propose(long term, String done, NamespaceCommand command) {
        Outcome.Applied _ = directory.proposeAsLeader(term, command).appliedTo("the other site", done);
    }
}
