package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AccountAnswer.Share;

/** A bucket. */
@Serdeable
public record BucketAnswer(String bucket, Share objects, Share bytes) {}
