package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes that somebody made through this API, newest first.
 *
 * @param unreadNodes the nodes whose logs could not be read, so that changes of theirs may be missing
 */
@Serdeable
public record AuditAnswer(List<Change> changes, @Nullable List<String> unreadNodes) {
    /** One audit log entry: the caller, action, subject and result. In a cluster, {@code node} recorded it. */
    @Serdeable
    public record Change(String time, String who, String what, String on, String result, String client,
            @Nullable String node) {}
}
