package io.spillway.functions.trigger;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.functions.api.Invocation;
/**
 * The cause of an asynchronous invocation, as it is stored and sent to other nodes.
 *
 * @param key empty if the event has no object, and so is {@code version}
 */
public record FunctionEvent(String name, long epochMillis, String bucket, String key, String version, long size,
        int depth) {
    static FunctionEvent of(String name, Instant time, String bucket) {
        return new FunctionEvent(name, time.toEpochMilli(), bucket, "", "", 0, 0);
    }

    Optional<ObjectRef> object() {
        return key.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ObjectRef.current(new ContainerName(bucket), new ObjectKey(key))
                                .atVersion(new VersionId(version)));
    }

    boolean removes() {
        return name.startsWith("ObjectRemoved") || name.startsWith("LifecycleExpiration");
    }

    Invocation invocation() {
        return new Invocation(name, Instant.ofEpochMilli(epochMillis), object(), size, Map.of(), depth, false);
    }
}
