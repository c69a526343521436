package io.spillway.tiering.targets;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.NetworkSettings;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tiering.TierException;

/** Completes a new target's settings, and rejects those that would prevent rolling back an upgrade. */
public record TargetDiscovery(TargetProviders providers, FormatLevels levels) {
    public Map<String, String> complete(TargetRequest request, Map<String, String> given, Optional<TargetRecord> known)
            throws TierException {
        TargetProvider provider = providers.of(request.type());
        try {
            requireLevel(provider, given);
            Map<String, String> settings = provider.discover(providers.options(request),
                    known.isEmpty() && levels.current().isAtLeast(FormatLevel.V24) ? withDefaultProxy(given) : given,
                    known.filter(record -> record.kind().equals(request.type())).map(TargetRecord::settings));
            requireLevel(provider, settings);
            return settings;
        } catch (InvalidTargetException e) {
            throw new TierException(e);
        } catch (CloudException | ObjectStoreException.UpgradeUnfinished | IllegalArgumentException e) {
            throw new TierException("target " + request.name() + " was not "
                    + (known.isPresent() ? "changed: " : "added: ") + e.getMessage(), e);
        }
    }

    /** A new target in a cloud follows the environment's proxy. */
    public static Map<String, String> withDefaultProxy(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        if (all.containsKey(TargetOptions.BUCKET)) {
            all.putIfAbsent(TargetOptions.PROXY, NetworkSettings.ENVIRONMENT);
        }
        return all;
    }

    private void requireLevel(TargetProvider provider, Map<String, String> settings)
            throws ObjectStoreException.UpgradeUnfinished {
        String type = "a target of type " + provider.type();
        levels.require(FormatLevel.of(provider.formatLevel(), type), type);
        Optional<String> feature = provider.newerThanFormat23(settings);
        if (feature.isPresent()) {
            levels.require(FormatLevel.V24, feature.get());
        }
    }
}
