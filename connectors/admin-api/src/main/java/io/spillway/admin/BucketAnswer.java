package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AccountAnswer.Share;

/** The usage and quotas of a bucket. */
@Serdeable
public record BucketAnswer(String bucket, Share objects, Share bytes) {}
