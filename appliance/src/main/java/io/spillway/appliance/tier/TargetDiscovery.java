package io.spillway.appliance.tier;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;

/** Completes the settings of a target that is being added, and refuses those that would close the way back from an upgrade. */
record TargetDiscovery(TargetConnector connector, FormatLevels levels) {
    Map<String, String> complete(TargetRequest request, Map<String, String> given, Optional<TargetRecord> known)
            throws TierException {
        try {
            requireLevel(given);
            Map<String, String> settings = connector.discover(request,
                    known.isEmpty() && levels.current().isAtLeast(FormatLevel.V24) ? withDefaultProxy(given) : given,
                    known.filter(record -> record.kind().equals(request.type())).map(TargetRecord::settings));
            requireLevel(settings);
            return settings;
        } catch (CloudException | ObjectStoreException.UpgradeUnfinished | IllegalArgumentException e) {
            throw new TierException("target " + request.name() + " was not added: " + e.getMessage(), e);
        }
    }

    /** A new target in a cloud follows the environment's proxy. */
    static Map<String, String> withDefaultProxy(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        if (all.containsKey(TargetRequest.BUCKET)) {
            all.putIfAbsent(TargetRequest.PROXY, NetworkSettings.ENVIRONMENT);
        }
        return all;
    }

    private void requireLevel(Map<String, String> settings) throws ObjectStoreException.UpgradeUnfinished {
        Optional<String> feature = connector.newerThanFormat23(settings);
        if (feature.isPresent()) {
            levels.require(FormatLevel.V24, feature.get());
        }
    }
}
