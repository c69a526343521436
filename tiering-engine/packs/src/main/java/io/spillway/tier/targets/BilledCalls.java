package io.spillway.tier.targets;

import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

import io.spillway.cloud.api.MeteredCloudStore;
import io.spillway.cloud.api.MeteredCloudStore.CloudOperation;
import io.spillway.policy.forecast.Traffic;

/** Translates a target's meters into the requests that providers bill. */
public final class BilledCalls {
    private BilledCalls() {}

    public static Traffic of(MeteredCloudStore store) {
        MeteredCloudStore.CloudUsage usage = store.usage();
        ToDoubleFunction<CloudOperation> made = operation -> (double) usage.of(operation).made();
        return new Traffic(
                Stream.of(CloudOperation.PUT, CloudOperation.RETAIN, CloudOperation.RESTORE).mapToDouble(made).sum(),
                (double) store.parts(),
                Stream.of(CloudOperation.LIST, CloudOperation.UPLOADS).mapToDouble(made).sum(),
                Stream.of(CloudOperation.OPEN, CloudOperation.STAT).mapToDouble(made).sum()
                        + Traffic.READS_PER_INSPECTION * made.applyAsDouble(CloudOperation.INSPECT),
                0,
                (double) usage.of(CloudOperation.PUT).bytes(), (double) usage.of(CloudOperation.OPEN).bytes(), 0);
    }
}
