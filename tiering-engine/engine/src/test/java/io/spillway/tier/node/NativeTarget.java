package io.spillway.tier.node;

import java.nio.file.Path;
import java.time.Clock;
import java.util.Set;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.memory.InMemoryCloudStore;
import io.spillway.tier.targets.Target;

/** A bucket in memory that keeps versions, where objects stand under their own names. It outlives its node. */
public final class NativeTarget implements TestTarget {
    private final CloudStore store;

    public NativeTarget(Clock clock) {
        store = new InMemoryCloudStore(Versions.KEPT, Set.of(PutCondition.Kind.ALWAYS), clock);
    }

    @Override
    public CloudStore open(Path folder) {
        return store;
    }

    @Override
    public Target.Layout layout() {
        return Target.Layout.NATIVE;
    }
}
