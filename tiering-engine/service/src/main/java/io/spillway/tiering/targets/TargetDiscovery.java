package io.spillway.tiering.targets;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.NetworkSettings;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tiering.TierException;

/** Completes a new target's settings by asking its service. */
public record TargetDiscovery(TargetProviders providers) {
    public Map<String, String> complete(TargetRequest request, Map<String, String> given, Optional<TargetRecord> known)
            throws TierException {
        TargetProvider provider = providers.of(request.type());
        try {
            return provider.discover(providers.options(request), known.isEmpty() ? withDefaultProxy(given) : given,
                    known.filter(record -> record.kind().equals(request.type())).map(TargetRecord::settings));
        } catch (InvalidTargetException e) {
            throw new TierException(e);
        } catch (CloudException | IllegalArgumentException e) {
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
}
