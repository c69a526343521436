package io.spillway.cluster.registry;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Remembered;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.RegistryDirectory;
import io.spillway.keys.MasterKey;

/**
 * Stores the peer site with its secret encrypted, and caches it because every write checks the site's role. Any node
 * can read it; only the leader changes it.
 */
public final class SealedSites implements SecretStore {
    private static final String PURPOSE = "the other site";
    /** A space cannot occur in a URI. */
    private static final String BETWEEN_ENDPOINTS = " ";

    private final RegistryDirectory directory;
    private final MasterKey master;
    /** The peer sites by namespace. All instances share this cache and the lock. */
    private final Remembered<Site> known;
    private final Object lock;
    private final NamespaceName namespace;

    private SealedSites(RegistryDirectory directory, MasterKey master, Remembered<Site> known, Object lock,
            NamespaceName namespace) {
        this.directory = directory;
        this.master = master;
        this.known = known;
        this.lock = lock;
        this.namespace = namespace;
    }

    /** Opens the pairing of the default namespace. */
    public static SealedSites open(RegistryDirectory directory, MasterKey master) {
        Remembered<Site> known = new Remembered<>(directory, () -> directory.sites().entrySet().stream()
                .collect(Collectors.toMap(site -> site.getKey().value(), site -> open(site.getValue(), master))));
        return new SealedSites(directory, master, known, new Object(), NamespaceName.DEFAULT);
    }

    public SealedSites in(NamespaceName other) {
        return new SealedSites(directory, master, known, lock, other);
    }

    public NamespaceName namespace() {
        return namespace;
    }

    /** The namespaces that have another site. */
    public List<NamespaceName> paired() {
        return known.now().keySet().stream().map(NamespaceName::new).toList();
    }

    private static Site open(SealedSite stored, MasterKey master) {
        return new Site(stored.name(), stored.id(),
                stored.endpoint().stream().flatMap(all -> Stream.of(all.split(BETWEEN_ENDPOINTS, -1))).map(URI::create)
                        .toList(),
                master.open(stored.secret(), PURPOSE), stored.role(), stored.epoch(), stored.buckets(),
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

        /** Returns whether the bucket's changes must replicate in strict order. */
        public boolean isStrict(ContainerName bucket) {
            return strict.stream().anyMatch(pattern -> Pattern.matches(
                    Pattern.quote(pattern).replace("*", "\\E.*\\Q"), bucket.local()));
        }

        public Site inOrder(List<String> patterns) {
            return new Site(name, id, endpoints, secret, role, epoch, buckets, complete, patterns);
        }

        public Site in(Role other, long since) {
            return new Site(name, id, endpoints, secret, other, since, buckets, complete, strict);
        }

        public Site at(List<URI> others) {
            return new Site(name, id, others, secret, role, epoch, buckets, complete, strict);
        }

        public Site getting(List<String> patterns) {
            return new Site(name, id, endpoints, secret, role, epoch, patterns, complete, strict);
        }

        public Site completeUpTo(Instant time) {
            return new Site(name, id, endpoints, secret, role, epoch, buckets, time, strict);
        }
    }

    /** Returns the peer site; empty if this site is not paired. */
    public Optional<Site> find() {
        return Optional.ofNullable(known.now().get(namespace.value()));
    }

    /** @throws IllegalStateException if this node is not the leader */
    public void put(Site other) {
        synchronized (lock) {
            put(leading(), other);
        }
    }

    private void put(long term, Site other) {
        Optional<String> endpoint = other.endpoints.isEmpty()
                ? Optional.empty()
                : Optional.of(other.endpoints.stream().map(URI::toString)
                        .collect(Collectors.joining(BETWEEN_ENDPOINTS)));
        propose(term, "stored",
                NamespaceCommand.pairing(namespace,
                        Optional.of(new SealedSite(other.name, other.id, endpoint, master.seal(other.secret, PURPOSE),
                                other.role, other.epoch, other.buckets, other.complete, other.strict))));
        known.now().put(namespace.value(), other);
    }

    /**
     * Updates the peer site, if there is one.
     *
     * @throws IllegalStateException if this node is not the leader
     */
    public void change(UnaryOperator<Site> change) {
        synchronized (lock) {
            long term = leading();
            find().map(change).ifPresent(site -> put(term, site));
        }
    }

    public void remove() {
        synchronized (lock) {
            propose(leading(), "removed", NamespaceCommand.pairing(namespace, Optional.empty()));
            known.now().remove(namespace.value());
        }
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.PAIRING, StateKind.NAMESPACE_PAIRINGS);
    }

    @Override
    public void sealAgain() {
        long _ = leading();
        paired().forEach(each -> in(each).change(same -> same));
    }

    /**
     * Returns this leader's term. Call it before reading, so that a change of leader rejects an update based on stale
     * state.
     */
    private long leading() {
        long term = directory.term();
        if (!directory.leads()) {
            throw new IllegalStateException("this node is no longer the leader, and cannot change the site pairing; try again");
        }
        return term;
    }

    private void propose(long term, String done, NamespaceCommand command) {
        Outcome.Applied _ = directory.proposeHere(term, command).appliedTo("the other site", done);
    }
}
