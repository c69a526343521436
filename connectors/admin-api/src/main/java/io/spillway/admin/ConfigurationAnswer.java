package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;

/** The effective value of every configuration key. */
@Serdeable
public record ConfigurationAnswer(List<Setting> settings) {
    /**
     * A key.
     *
     * @param value as it was written; empty for none
     * @param origin where it was given, such as {@code spillway.yaml line 3}; empty for the default
     * @param fallback the default; empty for none
     */
    @Serdeable
    public record Setting(String key, String value, String origin, String fallback, String meaning) {}
}
