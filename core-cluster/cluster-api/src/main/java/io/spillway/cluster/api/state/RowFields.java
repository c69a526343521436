package io.spillway.cluster.api.state;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The fields of one row, by the names that its {@link RowLayout} declares. */
public record RowFields(Map<String, String> values) {
    public String text(String name) {
        return Objects.requireNonNull(values.get(name), () -> "the layout has no field " + name);
    }

    public long number(String name) {
        return Long.parseLong(text(name));
    }

    public int integer(String name) {
        return Integer.parseInt(text(name));
    }

    public Instant time(String name) {
        return Instant.parse(text(name));
    }

    /** Returns empty if the field is empty or was left out. */
    public Optional<String> optional(String name) {
        return Optional.of(text(name)).filter(value -> !value.isEmpty());
    }
}
