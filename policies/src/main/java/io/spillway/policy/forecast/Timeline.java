package io.spillway.policy.forecast;

import java.util.List;
import java.util.Optional;

/**
 * What the rules want of a version from tick to tick, wherever its bytes are. Before the first step it does not exist.
 */
record Timeline(List<Step> steps) {
    static final int NO_RULE = -1;

    enum Kind {
        /** The rule decides over the version's placement until the next step. */
        DECIDES,
        /** The rule wants to delete the version, and object lock prevents that. */
        LOCKED,
        /** The rule puts a delete marker on top of the version. */
        HIDES,
        DELETES
    }

    /** @param rule its position in the policy */
    record Step(int tick, Kind kind, int rule) {}

    int ruleAt(int tick) {
        int rule = NO_RULE;
        for (Step step : steps) {
            if (step.tick <= tick) {
                rule = step.kind == Kind.DECIDES ? step.rule : NO_RULE;
            }
        }
        return rule;
    }

    int nextChange(int tick) {
        for (Step step : steps) {
            if (step.tick > tick) {
                return step.tick;
            }
        }
        return Integer.MAX_VALUE;
    }

    Optional<Step> first(Kind kind) {
        for (Step step : steps) {
            if (step.kind == kind) {
                return Optional.of(step);
            }
        }
        return Optional.empty();
    }

    boolean isIdle() {
        return steps.size() == 1 && steps.getFirst().rule == NO_RULE;
    }

    /**
     * Rounds the steps up to spans of {@code grain} ticks, so that similar timelines become equal. The first run stays
     * separate.
     */
    Timeline coarse(int grain) {
        return grain == 1
                ? this
                : new Timeline(steps.stream()
                        .map(step -> new Step(Math.ceilDiv(step.tick, grain), step.kind, step.rule)).toList());
    }
}
