package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;

/**
 * A bucket that has objects under compliance retention in a target which does not lock them, and what to do about it.
 */
@Serdeable
public record RetentionGapAnswer(String bucket, String target, String what, String remedy) {}
