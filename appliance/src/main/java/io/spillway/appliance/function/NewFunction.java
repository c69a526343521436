package io.spillway.appliance.function;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.appliance.admin.Parameter;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.functions.registry.FunctionSettings;
import io.spillway.policy.DurationText;
import org.jspecify.annotations.Nullable;
/**
 * A deployment. An absent setting keeps the current version's value, and an empty one clears it.
 *
 * @param parts the IDs of the module's uploaded parts, in order
 * @param module in Base64: the whole module, or what follows the parts
 * @param on triggers, such as created:BUCKET/PREFIX
 * @param environment variables to set; an empty value removes one
 * @param memory such as 64MiB
 * @param timeout such as 500ms or 10s
 */
@Serdeable
record NewFunction(@Nullable String name, @Nullable String account, @Nullable List<String> parts,
        @Nullable String module, @Nullable List<String> on,
        @Nullable String filter, @Nullable String role, @Nullable Map<String, String> environment,
        @Nullable List<String> hosts, @Nullable String memory,
        @Nullable String timeout, @Nullable String maxOutput, @Nullable Integer retries) {
    FunctionSettings mergeInto(FunctionSettings old) {
        Map<String, String> variables = new HashMap<>(old.environment());
        variables.putAll(environment == null ? Map.of() : environment);
        variables.values().removeIf(value -> value == null || value.isEmpty());
        return new FunctionSettings(list(on, old.on()), filter == null ? old.filter() : filter.strip(),
                role == null ? old.role() : role.strip(), variables,
                list(hosts, old.hosts()), parseBytesOrDefault(memory, old.memoryBytes()),
                parseMillisOrDefault(timeout, old.timeoutMillis()),
                parseBytesOrDefault(maxOutput, old.outputBytes()), retries == null ? old.retries() : retries);
    }

    static List<String> list(@Nullable List<String> given, List<String> old) {
        return given == null ? old : given.stream().filter(text -> text != null && !text.isBlank()).toList();
    }

    static long parseBytesOrDefault(@Nullable String given, long old) {
        return given == null ? old : Parameter.read(DataSize::parse, given).bytes();
    }

    static long parseMillisOrDefault(@Nullable String given, long old) {
        if (given == null) {
            return old;
        }
        return given.matches("\\d{1,9}ms")
                ? Long.parseLong(given.replace("ms", ""))
                : DurationText.parse(given).orElseThrow(() -> new HttpStatusException(HttpStatus.BAD_REQUEST,
                        "\"" + given + "\" is not a valid duration; write it like 500ms, 10s or 5m")).toMillis();
    }

    @Override
    public String toString() {
        return "function " + name;
    }
}
