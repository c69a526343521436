package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;
/**
 * Who can reach a bucket or object.
 *
 * @param publicAccess whether the policy, the bucket's ACL or the named object's ACL lets everyone in
 * @param blocks the settings of the public access block that are on
 * @param decision about the request, if one was described
 */
@Serdeable
public record AccessAnswer(String bucket, String owner, String ownership, boolean publicAccess, List<String> blocks,
        List<Grant> grants, @Nullable Decision decision) {
    /** A key, statement or ACL entry. */
    @Serdeable
    public record Grant(String who, String what, String source) {}

    /** Whether a request is allowed, and by what. */
    @Serdeable
    public record Decision(boolean allowed, String reason) {
        public String summary() {
            return (allowed ? "Allowed: " : "Denied: ") + reason + ".";
        }
    }

    /** Returns the access settings as sentences for display. */
    public List<String> summary() {
        return List.of(
                "Bucket " + bucket + " belongs to account " + owner + ". Public access: "
                        + (publicAccess ? "yes." : "no."),
                "Object ownership: " + ownership
                        + (ownership.equals("BucketOwnerEnforced")
                                ? ", so ACLs are off."
                                : ", so each object's own ACL can allow more."),
                "Public access block: " + (blocks.isEmpty() ? "off" : String.join(", ", blocks)) + ".");
    }
}
