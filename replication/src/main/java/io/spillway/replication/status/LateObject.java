package io.spillway.replication.status;

import java.time.Instant;

/** An object version that could not be replicated yet, and why. */
public record LateObject(String key, String version, String reason, Instant since) {}
