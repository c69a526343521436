package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

@Serdeable
public record CheckAnswer(boolean accepted, @Nullable String policy, List<String> rules, List<Finding> problems) {

    /** A problem with its place, from 1; line 0 is of the policy as a whole. */
    @Serdeable
    public record Finding(int line, int column, String message, String remedy) {}
}
