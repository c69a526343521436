package io.spillway.cluster.registry;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;

/**
 * Creates and removes namespaces. A refusal is an {@link IllegalArgumentException} that names the remedy.
 *
 * @param domain that of the default namespace
 */
public record NamespaceRegistry(RegistryDirectory directory, StoragePolicies policies, Optional<String> domain) {
    private static final String DNS_LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
    private static final int MAX_DOMAIN_LENGTH = 253;

    /** Creates a namespace, or replaces its settings. */
    public void put(Namespace namespace) {
        validate(namespace);
        Outcome.Applied _ = directory.propose(new NamespaceCommand.PutNamespace(namespace))
                .appliedTo("namespace " + namespace.name(), "created");
    }

    /** Checks settings without storing them. */
    public void validate(Namespace namespace) {
        require(!namespace.name().isDefault(),
                "the namespace default always exists; change its settings in the configuration file");
        require(namespace.region().matches("[a-z0-9-]{1,32}"), "the region is not legal; use 1 to 32 of a-z 0-9 -");
        namespace.domain().ifPresent(name -> require(
                name.length() <= MAX_DOMAIN_LENGTH && name.matches(DNS_LABEL + "(\\." + DNS_LABEL + ")+")
                        && !name.matches("[0-9.]+"),
                "the domain is not a host name; write it in lower case, such as s3.lab.example.com"));
        require(domain.filter(namespace::overlaps).isEmpty(), "the domain overlaps s3.domain; choose another");
        require(namespace.slots().stream().allMatch(slot -> slot.matches(NodeFacts.NAME_PATTERN)),
                "a slot name is not legal; use the names of the setting slots");
        List<String> slots = namespace.storagePolicy()
                .map(name -> policies.find(name).orElseThrow(() -> new IllegalArgumentException(
                        "there is no storage policy " + name + "; define it in the configuration of every node")))
                .map(StoragePolicy::slots).orElse(List.of());
        require(namespace.allowsPolicySlots(slots),
                "the default storage policy would use other slots; give --storage-policy one"
                        + " that is defined like: copies(2) on " + String.join(" or ", namespace.slots()));
    }

    public void remove(NamespaceName name) {
        require(!name.isDefault(), "the namespace default cannot be removed");
        Outcome.Applied _ = directory.propose(new NamespaceCommand.RemoveNamespace(name))
                .appliedTo("namespace " + name, "removed");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
