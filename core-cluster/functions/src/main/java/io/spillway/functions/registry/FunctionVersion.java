package io.spillway.functions.registry;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Trigger;
/**
 * One stored version of a function. Times are in milliseconds since 1970.
 *
 * @param since when version 1 was created; tells a function from a removed one of the same name
 * @param bytes of the module
 */
public record FunctionVersion(int number, long created, long since, String sha256, int bytes,
        FunctionSettings settings) {
    /** Stands for a record that cannot be read. It has no module, so every invocation fails. */
    public static final FunctionVersion DAMAGED = new FunctionVersion(0, 0, 0, "", 0, FunctionSettings.DEFAULT);

    Deployment deployment(FunctionId id, List<Trigger> triggers) {
        return new Deployment(id, number, Instant.ofEpochMilli(created), sha256, triggers,
                Optional.of(settings.role()).filter(role -> !role.isEmpty()),
                settings.environment(), settings.hosts(), settings.limits(), settings.retries());
    }
}
