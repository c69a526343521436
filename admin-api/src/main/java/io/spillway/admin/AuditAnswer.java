package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;

/** The latest changes that somebody made through this API, newest first. */
@Serdeable
public record AuditAnswer(List<Change> changes) {
    /** Who asked for what, on what, and with which result; all as the log has it. */
    @Serdeable
    public record Change(String time, String who, String what, String on, String result, String client) {}
}
