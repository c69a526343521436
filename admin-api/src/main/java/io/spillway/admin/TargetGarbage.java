package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;

/**
 * What waits in a target for its removal.
 *
 * @param objects of the target; each may have the bytes of many deleted objects
 */
@Serdeable
public record TargetGarbage(long objects, long bytes) {}
