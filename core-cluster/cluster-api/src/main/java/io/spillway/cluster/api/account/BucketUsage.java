package io.spillway.cluster.api.account;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;

public record BucketUsage(AccountName account, ContainerName bucket, Usage usage) {}
