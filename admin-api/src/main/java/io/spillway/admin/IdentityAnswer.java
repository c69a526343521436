package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
/**
 * An IAM user, group or role, without secrets.
 *
 * @param policies the names of its inline and attached policies
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record IdentityAnswer(String arn, Instant created, List<String> groups, List<String> policies,
        List<String> activeKeys) {}
