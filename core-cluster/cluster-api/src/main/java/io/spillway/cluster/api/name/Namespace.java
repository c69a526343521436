package io.spillway.cluster.api.name;

import java.util.List;
import java.util.Optional;

/**
 * The settings of a namespace other than the default one. Each site has its own.
 *
 * @param domain the host name by which unsigned requests select it
 * @param storagePolicy of objects for which neither the request nor the bucket names one
 * @param slots if there are any, only storage policies that are confined to them may be used
 */
public record Namespace(NamespaceName name, String region, Optional<String> domain,
        Optional<StoragePolicyName> storagePolicy, List<String> slots) {
    public Namespace {
        slots = List.copyOf(slots);
    }

    /** Whether a storage policy with these slots may be used. One without slots uses all volumes. */
    public boolean allowsPolicySlots(List<String> policySlots) {
        return slots.isEmpty() || (!policySlots.isEmpty() && slots.containsAll(policySlots));
    }

    /** Whether a host name is the domain, or below it. */
    public boolean serves(String host) {
        return domain.filter(own -> isWithin(host, own)).isPresent();
    }

    /** Whether some host name would belong to both domains. */
    public boolean overlaps(String other) {
        return serves(other) || domain.filter(own -> isWithin(own, other)).isPresent();
    }

    private static boolean isWithin(String host, String domain) {
        return host.equals(domain) || host.endsWith("." + domain);
    }
}
