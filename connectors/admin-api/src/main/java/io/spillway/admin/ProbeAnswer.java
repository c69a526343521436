package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a target probe, which uses a test object. A finished probe also reports the target's owner, capabilities
 * and settings.
 *
 * @param left the test data that may remain in the target; null if none
 * @param line the latest network measurement, by this probe or an earlier one
 */
@Serdeable
public record ProbeAnswer(String id, String target, boolean over, String owner, boolean usable, List<Step> steps,
        List<Ability> abilities, List<Finding> findings, @Nullable String left, @Nullable LineAnswer line) {

    /** A call: {@code done}, {@code failed} or {@code skipped}, what it showed, and what to do if it failed. */
    @Serdeable
    public record Step(String step, String outcome, String shown, @Nullable String remedy, long milliseconds) {}

    @Serdeable
    public record Ability(String ability, String value) {}

    /** Something about the target's settings: {@code NOTE}, or {@code DANGER} to data. */
    @Serdeable
    public record Finding(String severity, String what, String remedy) {}
}
