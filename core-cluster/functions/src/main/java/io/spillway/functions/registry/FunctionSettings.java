package io.spillway.functions.registry;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Trigger;
import io.spillway.functions.trigger.TriggerFilter;
import io.spillway.functions.trigger.Triggers;

/**
 * The options of a deployment, as they are stored.
 *
 * @param on the triggers, as {@link Triggers} reads them
 * @param filter of all triggers that concern objects; empty for none
 * @param role empty for none
 */
public record FunctionSettings(List<String> on, String filter, String role, Map<String, String> environment,
        List<String> hosts,
        long memoryBytes, long timeoutMillis, long outputBytes, int retries) {
    public static final FunctionSettings DEFAULT = new FunctionSettings(List.of(), "", "", Map.of(), List.of(),
            64 << 20, 10_000, 64 << 20, 3);
    /** All versions of a function fit one log entry. */
    private static final int MAX_BYTES = 8 << 10;
    private static final int MAX_TRIGGERS = 16;

    public FunctionSettings {
        on = on.stream().distinct().toList();
        environment = Map.copyOf(environment);
        hosts = List.copyOf(hosts);
    }

    Deployment.Limits limits() {
        return new Deployment.Limits(memoryBytes, Duration.ofMillis(timeoutMillis), outputBytes);
    }

    /** Does not compile the filter, which would delay the node's start. */
    List<Trigger> triggers(NamespaceName namespace) throws FunctionException {
        List<Trigger> triggers = new ArrayList<>();
        for (String text : on) {
            triggers.add(switch (Triggers.parse(text, "")) {
                case Trigger.Event(var event, var bucket, var prefix, _) ->
                    new Trigger.Event(event, bucket.inNamespace(namespace), prefix, filter);
                case Trigger.Get(var bucket, var prefix, _) -> new Trigger.Get(bucket.inNamespace(namespace), prefix,
                        filter);
                case Trigger.Put(var bucket, var prefix, _) -> new Trigger.Put(bucket.inNamespace(namespace), prefix,
                        filter);
                case Trigger.Schedule schedule -> schedule;
            });
        }
        return triggers;
    }

    /** Returns the trigger's bucket, or empty for a schedule. */
    public static Optional<ContainerName> bucket(Trigger trigger) {
        return switch (trigger) {
            case Trigger.Event event -> Optional.of(event.bucket());
            case Trigger.Get get -> Optional.of(get.bucket());
            case Trigger.Put put -> Optional.of(put.bucket());
            case Trigger.Schedule _ -> Optional.empty();
        };
    }

    void check(List<String> allowedHosts) throws FunctionException {
        require(Json.encode(this).getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES,
                "the settings exceed " + new DataSize(MAX_BYTES) + "; keep large values in an object");
        require(on.size() <= MAX_TRIGGERS,
                "a function has at most " + MAX_TRIGGERS + " triggers; use shorter prefixes and a filter");
        require(memoryBytes >= 64 << 10 && memoryBytes <= 1 << 30,
                "the memory limit is out of range; choose from 64KiB to 1GiB");
        require(timeoutMillis > 0 && timeoutMillis <= 900_000, "the timeout is out of range; choose from 1ms to 15m");
        require(outputBytes <= 5L << 30, "the output limit is out of range; choose up to 5GiB");
        require(retries >= 0 && retries <= 10, "the number of retries is out of range; choose from 0 to 10");
        require(environment.keySet().stream().allMatch(name -> name.matches("[A-Za-z_]\\w*")),
                "an environment variable has an illegal name; use letters, digits and _");
        for (String host : hosts) {
            require(allowedHosts.stream().anyMatch(host::equalsIgnoreCase), "functions may not call " + host
                    + "; an operator can add it to the setting functions.allowed-hosts");
        }
        if (!filter.isEmpty()) {
            require(triggers(NamespaceName.DEFAULT).stream().anyMatch(trigger -> bucket(trigger).isPresent()),
                    "a filter needs a trigger on a bucket; add one, or give an empty filter");
            var _ = TriggerFilter.compile(filter);
        }
    }

    private static void require(boolean condition, String message) throws FunctionException {
        if (!condition) {
            throw new FunctionException(message);
        }
    }

    /** Leaves out the environment, which may hold secrets. */
    @Override
    public String toString() {
        return "on " + on;
    }
}
