package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;

/**
 * Data in a target that awaits deletion.
 *
 * @param objects remote objects, each of which may hold many deleted objects
 */
@Serdeable
public record TargetGarbage(long objects, long bytes) {}
