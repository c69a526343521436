package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes that somebody made through this API, newest first.
 *
 * @param unreadNodes the nodes whose logs could not be read, so that changes of theirs may be missing
 */
@Serdeable
public record AuditAnswer(List<Change> changes, @Nullable List<String> unreadNodes,
        @Nullable AssessmentAnswer assessment) {
    /** Assesses whether the logs of all nodes were read. */
    public AuditAnswer(List<Change> changes, @Nullable List<String> unreadNodes) {
        this(changes, unreadNodes,
                AssessmentAnswer.of(CommandClaims.report(unreadNodes != null && unreadNodes.isEmpty(),
                        "the entries of a node that does not answer may be missing")));
    }

    /** One audit log entry: the caller, action, subject and result. In a cluster, {@code node} recorded it. */
    @Serdeable
    public record Change(String time, String who, String what, String on, String result, String client,
            @Nullable String node) {}
}
