package io.spillway.cluster.api.account;

import java.util.Optional;

/** A bucket's exact usage and its quotas. An empty quota is unlimited. */
public record ContainerQuota(long objects, long bytes, Optional<Long> mostObjects, Optional<Long> mostBytes) {}
