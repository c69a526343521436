package io.spillway.cloud.api.provider;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;

/**
 * One type of target: how its options are validated and how it is opened. A vendor module registers its implementation
 * with {@link java.util.ServiceLoader}. Implementations are stateless. The settings that they return are stored, so
 * every later release must accept them.
 */
public interface TargetProvider {
    /** The value of {@code target add --type}. */
    String type();

    /** The providers on the class path. */
    static List<TargetProvider> installed() {
        return ServiceLoader.load(TargetProvider.class).stream().map(ServiceLoader.Provider::get).toList();
    }

    static Optional<TargetProvider> installed(String type) {
        return installed().stream().filter(provider -> provider.type().equals(type)).findFirst();
    }

    TargetForm form();

    /**
     * Finds this type's credentials in one profile of a credentials file; absent if they are an access key pair. The
     * function gets the fields by their names in lower case without separators, and a file's only line under the empty
     * name. It returns the credentials by their stored names, which it must accept too, or none.
     */
    default Optional<UnaryOperator<Map<String, String>>> credentialSpellings() {
        return Optional.empty();
    }

    /** The options of this type, besides those that every target has. The caller refuses all others. */
    Set<String> options();

    /** The options that name a source of credentials, and so replace stored keys. */
    default Set<String> credentialOptions() {
        return Set.of();
    }

    /**
     * Validates the options and returns the settings to store. May initialise the location as a target. A {@code class}
     * among them replaces the given one: clients and the engine know an archive only by the names of S3.
     */
    Map<String, String> settings(TargetOptions options) throws InvalidTargetException;

    /** Validates the options for a location that is a target already. Writes nothing. */
    default Map<String, String> settingsOfExisting(TargetOptions options) throws InvalidTargetException {
        return settings(options);
    }

    /** Refuses a location that is nested with one of {@code others}: the settings of this type's targets, by name. */
    default void requireApart(TargetOptions options, Map<String, Map<String, String>> others)
            throws InvalidTargetException {
        // Buckets cannot be nested.
    }

    /**
     * Completes the settings by asking the service. {@code known} has the stored settings, if the target was added
     * before.
     */
    default Map<String, String> discover(TargetOptions options, Map<String, String> settings,
            Optional<Map<String, String>> known) throws InvalidTargetException, CloudException {
        return settings;
    }

    /** Completes the settings of a location that is a target already. Writes nothing. */
    default Map<String, String> discoverExisting(TargetOptions options, Map<String, String> settings)
            throws InvalidTargetException, CloudException {
        return settings;
    }

    /**
     * Opens the target without sending a request.
     *
     * @param credentials asked when a request needs them
     * @param holdsObjectData selects the keys that go to the target's storage class; all others must stay readable at
     *     once
     */
    CloudStore open(Map<String, String> settings, Supplier<TargetCredentials> credentials,
            Predicate<CloudKey> holdsObjectData);

    /** Whether a node can use the mount that a target needs. */
    enum Mount {
        USABLE, MISSING, ACCESS_DENIED
    }

    /** Looks at the target's mount on this node. A hung share counts as missing, after some seconds. */
    default Mount mount(Map<String, String> settings) {
        return Mount.USABLE;
    }

    /** Describes the location in one line. */
    String where(Map<String, String> settings);

    /** Describes how the target is reached and verified, a line for each fact and without secrets. */
    default List<String> details(Map<String, String> settings, TargetCredentials credentials) {
        return List.of();
    }

    /** Returns the target's entry in the price books; empty if list prices do not apply. */
    default Optional<PriceKey> priceKey(Map<String, String> settings) {
        return Optional.empty();
    }

    /** Selects a tariff in the price books. */
    record PriceKey(String vendor, String region, String storageClass) {}
}
