package io.spillway.appliance.survey;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A survey of an absolute {@code folder}, or of an {@code smb://} address with {@code credentials} as for an offload. With the text of a {@code policy}, it counts what that policy would tier in
 * {@code bucket}. Otherwise it suggests policies for {@code bucket} and {@code target}. {@code locations} are written
 * PROVIDER:REGION:CLASS, {@code localCost} is per TiB-month, and {@code speed} is in bytes a second.
 */
@Serdeable
public record SurveyRequest(@Nullable String folder, @Nullable String policy, @Nullable String bucket,
        @Nullable String target, @Nullable List<String> exclude, @Nullable Boolean ignoreAccessTimes,
        @Nullable List<String> locations, @Nullable Double localCost, @Nullable Long speed,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, String> credentials) {
    /** Returns the request as a job stores it, without the credentials. */
    SurveyRequest withoutCredentials() {
        return new SurveyRequest(folder, policy, bucket, target, exclude, ignoreAccessTimes, locations, localCost,
                speed, null);
    }

    @Override
    public String toString() {
        return "a survey";
    }
}
