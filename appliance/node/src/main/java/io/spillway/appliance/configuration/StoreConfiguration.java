package io.spillway.appliance.configuration;

import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;
import io.spillway.cluster.store.StoreSettings;

/**
 * The settings of the local object store.
 *
 * @param inlineMax the maximum size of an object stored in its container's file
 * @param keptChanges the maximum backlog of change log consumers
 * @param longestRetention the maximum object lock period
 * @param accountLimits the default account quotas; absent means unlimited
 */
public record StoreConfiguration(StoragePolicies storagePolicies, DataSize metachunkSize, DataSize inlineMax,
        Duration idleUploads, long keptChanges, Duration longestRetention, Map<Limit, Long> accountLimits,
        int openBuckets) {
    private static final long METACHUNK_ALIGNMENT = 64L << 10;

    public StoreConfiguration {
        long size = metachunkSize.bytes();
        if (size <= 0 || size > ChunkVolume.MAX_CHUNK_BYTES || size % METACHUNK_ALIGNMENT != 0) {
            throw new IllegalArgumentException("%s is %s; choose a multiple of %s, at most %s".formatted(
                    Keys.METACHUNK_SIZE.name(), metachunkSize, new DataSize(METACHUNK_ALIGNMENT),
                    new DataSize(ChunkVolume.MAX_CHUNK_BYTES)));
        }
        if (inlineMax.bytes() > StoreSettings.MAX_INLINE_BYTES) {
            throw new IllegalArgumentException("%s is %s; choose at most %s, or 0B for none".formatted(
                    Keys.INLINE_MAX.name(), inlineMax, new DataSize(StoreSettings.MAX_INLINE_BYTES)));
        }
        if (openBuckets > 0 && openBuckets < 8) {
            throw new IllegalArgumentException(
                    Keys.OPEN_BUCKETS.name() + " is " + openBuckets + "; choose at least 8, or 0 for the default");
        }
        // A part's upload may take 12 hours, and counts as activity only when it completes.
        if (idleUploads.compareTo(Duration.ofDays(1)) < 0) {
            throw new IllegalArgumentException(Keys.IDLE_UPLOADS.name() + " is " + idleUploads.toHours()
                    + " hours; choose at least 1d, or a running upload could be aborted");
        }
        if (longestRetention.compareTo(Duration.ofDays(1)) < 0) {
            throw new IllegalArgumentException(Keys.LONGEST_RETENTION.name() + " is " + longestRetention.toHours()
                    + " hours; choose at least 1d");
        }
    }

    static StoreConfiguration from(Settings settings) throws ConfigurationException {
        return new StoreConfiguration(readStoragePolicies(settings), settings.get(Keys.METACHUNK_SIZE),
                settings.get(Keys.INLINE_MAX),
                settings.get(Keys.IDLE_UPLOADS), settings.get(Keys.KEPT_CHANGES),
                settings.get(Keys.LONGEST_RETENTION), accountLimits(settings), settings.get(Keys.OPEN_BUCKETS));
    }

    private static Map<Limit, Long> accountLimits(Settings settings) throws ConfigurationException {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        limits.put(Limit.BUCKETS, settings.get(Keys.ACCOUNT_BUCKETS).longValue());
        limits.put(Limit.UPLOADS, settings.get(Keys.ACCOUNT_UPLOADS).longValue());
        settings.get(Keys.ACCOUNT_OBJECTS).ifPresent(most -> limits.put(Limit.OBJECTS, most.longValue()));
        settings.get(Keys.ACCOUNT_BYTES).ifPresent(most -> limits.put(Limit.BYTES, most.bytes()));
        return limits;
    }

    private static StoragePolicies readStoragePolicies(Settings settings) throws ConfigurationException {
        Map<StoragePolicyName, StoragePolicy> policies = new LinkedHashMap<>(StoragePolicies.builtIn());
        for (Map.Entry<String, StoragePolicy> entry : settings.valuesByKeySuffix(Keys.STORAGE_POLICIES).entrySet()) {
            policies.put(new StoragePolicyName(entry.getKey()), entry.getValue());
        }
        Optional<String> named = settings.get(Keys.DEFAULT_STORAGE_POLICY);
        StoragePolicies usual = StoragePolicies.single();
        if (named.isEmpty()) {
            return new StoragePolicies(policies, usual.standard(), usual.multiNodeDefault());
        }
        if (policies.keySet().stream().noneMatch(name -> name.value().equals(named.get()))) {
            throw new IllegalArgumentException("%s is %s, which is none of %s (%s); define it there or name another"
                    .formatted(Keys.DEFAULT_STORAGE_POLICY.name(), named.get(), Keys.STORAGE_POLICIES.name(),
                            policies.keySet()));
        }
        return new StoragePolicies(policies, new StoragePolicyName(named.get()));
    }
}
