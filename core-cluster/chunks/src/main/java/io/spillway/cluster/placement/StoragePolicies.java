package io.spillway.cluster.placement;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;

/**
 * The storage policies of a namespace.
 *
 * @param standard the default if neither the request nor the container names one
 * @param multiNodeDefault the default with {@value #MIN_NODES_FOR_DOUBLE} or more nodes
 */
public record StoragePolicies(Map<StoragePolicyName, StoragePolicy> policies, StoragePolicyName standard,
        StoragePolicyName multiNodeDefault) {
    /** Three nodes can store two replicas while one node is offline. */
    private static final int MIN_NODES_FOR_DOUBLE = 3;
    /** The built-in policies with one and two replicas. */
    private static final StoragePolicyName SINGLE = new StoragePolicyName("single");
    private static final StoragePolicyName DOUBLE = new StoragePolicyName("double");

    public StoragePolicies {
        policies = Map.copyOf(policies);
        if (!policies.containsKey(standard)) {
            throw new IllegalArgumentException("the namespace's storage policy " + standard + " is not among "
                    + names(policies));
        }
    }

    /** Uses one default policy for any number of nodes. */
    public StoragePolicies(Map<StoragePolicyName, StoragePolicy> policies, StoragePolicyName standard) {
        this(policies, standard, standard);
    }

    /** Returns the built-in policies, {@code single} and {@code double}. */
    public static Map<StoragePolicyName, StoragePolicy> builtIn() {
        return Map.of(SINGLE, StoragePolicy.ofReplicas(1), DOUBLE, StoragePolicy.ofReplicas(2));
    }

    /** Returns the built-in policies, defaulting to one replica, and to two once there are enough nodes. */
    public static StoragePolicies single() {
        return new StoragePolicies(builtIn(), SINGLE, DOUBLE);
    }

    /** The policies that a namespace may use, with its default. */
    public StoragePolicies of(Namespace namespace) throws ObjectStoreException.UnknownStoragePolicy {
        if (namespace.storagePolicy().isEmpty()) {
            return this;
        }
        Map<StoragePolicyName, StoragePolicy> allowed = new HashMap<>(policies);
        allowed.values().removeIf(policy -> !namespace.allowsPolicySlots(policy.slots()));
        StoragePolicyName own = namespace.storagePolicy().get();
        if (!allowed.containsKey(own)) {
            throw new ObjectStoreException.UnknownStoragePolicy("the default storage policy " + own
                    + " is missing on this node, or uses other slots than its namespace; correct the configuration");
        }
        return new StoragePolicies(allowed, own);
    }

    /** The names that a namespace may use; the default namespace has no settings, and may use all. */
    public Set<String> namesIn(Optional<Namespace> namespace) {
        return policies.entrySet().stream()
                .filter(policy -> namespace.map(own -> own.allowsPolicySlots(policy.getValue().slots())).orElse(true))
                .map(policy -> policy.getKey().value()).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the default policy for a cluster of this size. */
    public StoragePolicyName defaultForNodeCount(int nodes) {
        return nodes >= MIN_NODES_FOR_DOUBLE ? multiNodeDefault : standard;
    }

    /**
     * The fewest copies of an object for which nobody names a policy. An erasure code as the default converts nothing
     * that exists.
     */
    public int standardCopies(int nodes) {
        DataSecurity security = Objects
                .requireNonNull(policies.get(defaultForNodeCount(nodes)), "the standard policy is one of them")
                .security();
        if (security.code().isPresent()) {
            return nodes >= MIN_NODES_FOR_DOUBLE ? 2 : 1;
        }
        return security.volumes();
    }

    /** Returns a checksum by which nodes detect that their policies differ. */
    public String digest() {
        CRC32C crc = new CRC32C();
        crc.update((standard + " " + multiNodeDefault + " " + policies.entrySet().stream()
                .map(Object::toString).sorted().toList()).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** A storage policy with its name. */
    public record NamedPolicy(StoragePolicyName name, StoragePolicy policy) {}

    public Optional<StoragePolicy> find(StoragePolicyName name) {
        return Optional.ofNullable(policies.get(name));
    }

    public NamedPolicy get(StoragePolicyName name) throws ObjectStoreException.UnknownStoragePolicy {
        @Nullable
        StoragePolicy policy = policies.get(name);
        if (policy == null) {
            throw new ObjectStoreException.UnknownStoragePolicy("this namespace has no storage policy " + name
                    + "; it has " + names(policies));
        }
        return new NamedPolicy(name, policy);
    }

    /** The policy of a new object: the request's, else the container's, else the namespace's. */
    public NamedPolicy choose(Optional<StoragePolicyName> request, Optional<StoragePolicyName> container, int nodes)
            throws ObjectStoreException.UnknownStoragePolicy {
        return get(request.or(() -> container).orElse(defaultForNodeCount(nodes)));
    }

    /**
     * Chooses the policy of an object from another site, whose default may be too weak here or need too many nodes.
     *
     * @param sourcePolicy the object's policy at the other site
     * @param container the container's policy, which both sites share
     */
    public NamedPolicy chooseForSiteReplica(StoragePolicyName sourcePolicy, Optional<StoragePolicyName> container,
            int nodes)
            throws ObjectStoreException.UnknownStoragePolicy {
        boolean isNamed = container.isPresent() || !sourcePolicy.equals(standard)
                && !sourcePolicy.equals(multiNodeDefault);
        return get(isNamed && policies.containsKey(sourcePolicy) ? sourcePolicy : defaultForNodeCount(nodes));
    }

    private static List<String> names(Map<StoragePolicyName, StoragePolicy> policies) {
        return policies.keySet().stream().map(StoragePolicyName::value).sorted().toList();
    }
}
