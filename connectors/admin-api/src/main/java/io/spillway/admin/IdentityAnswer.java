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
        List<String> activeKeys) {
    /** A managed policy, and the ARNs that it is attached to. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record IamPolicy(String arn, String name, boolean builtIn, String document, List<String> attachedTo) {}

    /** A new key of a user. Its secret is returned only once. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record UserKey(String accessKeyId, String secretAccessKey) {
        @Override
        public String toString() {
            return accessKeyId;
        }
    }
}
