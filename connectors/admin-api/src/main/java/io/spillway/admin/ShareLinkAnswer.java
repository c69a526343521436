package io.spillway.admin;

import java.time.Instant;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A share link. It also ends with the access key that signed it.
 *
 * @param url null except at creation, since it is not stored
 */
@Serdeable
public record ShareLinkAnswer(String id, String bucket, String key, String accessKeyId, Instant expires,
        @Nullable String url) {}
