package io.spillway.replication.status;

import io.spillway.cluster.api.verdict.Assessment;

/** A report, and the verdict that follows from it. */
public record Assessed<T>(T report, Assessment assessment) {}
