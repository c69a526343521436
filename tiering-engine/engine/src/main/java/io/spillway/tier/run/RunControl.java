package io.spillway.tier.run;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;

/** Tells a policy run where to resume and when to stop, and receives its progress. */
public interface RunControl {
    RunReport EMPTY_REPORT = new RunReport(0, 0, 0, 0, List.of(), List.of());

    /** Runs over all containers without reporting progress. */
    RunControl FULL_RUN = new RunControl() {
    };

    /** Returns the single container to scan; empty for all that the policy governs. */
    default Optional<ContainerEntry> only() {
        return Optional.empty();
    }

    /** Returns the last container completed before an interruption. */
    default Optional<ContainerName> resumeAfter() {
        return Optional.empty();
    }

    /** Returns the report up to that interruption. */
    default RunReport before() {
        return EMPTY_REPORT;
    }

    /** Is called before each page. After false, the run ends with a partial report. */
    default boolean shouldContinue() {
        return true;
    }

    default void onContainerDone(ContainerName container, RunReport soFar) {}
}
