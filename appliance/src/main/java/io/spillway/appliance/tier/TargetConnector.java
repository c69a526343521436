package io.spillway.appliance.tier;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.appliance.encryption.TargetKeys.Encryption;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.policy.price.Place;

/** How targets of one type are described and opened. A new kind of cloud is one more of these. */
interface TargetConnector {
    /** The type as {@code target add --type} names it. */
    String type();

    /**
     * Turns what an operator gave into the settings that are kept; may mark a place as a target.
     *
     * @throws TierException if something is missing, not legal, or would be ignored
     */
    Map<String, String> settings(TargetRequest request) throws TierException;

    /**
     * Refuses a place that lies inside that of another target, or around it: each would take the other's objects for its own.
     */
    default void requireApart(TargetRequest request, List<TargetRecord> others) throws TierException {
        // Buckets do not lie in each other.
    }

    /** The same for a place that has been made a target before; it is left as it is. */
    default Map<String, String> settingsOfExisting(TargetRequest request) throws TierException {
        return settings(request);
    }

    /**
     * Completes the settings by what only the service can tell.
     *
     * @param known the settings that the target has, if it was added before
     */
    default Map<String, String> discover(TargetRequest request, Map<String, String> settings,
            Optional<Map<String, String>> known) throws TierException, CloudException {
        return settings;
    }

    /** The same for a place that is a target already, without writing to it. */
    default Map<String, String> discoverExisting(TargetRequest request, Map<String, String> settings)
            throws TierException, CloudException {
        return settings;
    }

    /** What in these settings a release of format 23 would ignore, and then fail at the target or misread it. */
    default Optional<String> newerThanFormat23(Map<String, String> settings) {
        return Optional.empty();
    }

    /** How the target is reached and verified, for people; a line each, without secrets. */
    default List<String> details(TargetRecord target) {
        return List.of();
    }

    /** Opens without a call. The credentials are asked for at each request, so that they can change under way. */
    CloudStore open(Map<String, String> settings, Supplier<Map<String, Secret>> credentials);

    /** Whether bytes are encrypted there unless an operator wants it otherwise: yes, where the disks are somebody else's. */
    default Encryption usualEncryption() {
        return Encryption.ON;
    }

    /** Where the target is, for people. */
    String where(Map<String, String> settings);

    /** What its provider's prices are found by; empty where there is no provider, or none that is known. */
    default Optional<Place> place(Map<String, String> settings) {
        return Optional.empty();
    }
}
