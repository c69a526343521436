package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

@Serdeable
public record CheckAnswer(boolean accepted, @Nullable String policy, List<String> rules, List<Finding> problems) {

    /** A problem at a 1-based line and column. Line 0 refers to the whole policy. */
    @Serdeable
    public record Finding(int line, int column, String message, String remedy) {}
}
