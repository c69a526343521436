package io.spillway.identity.credential;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.identity.store.Entity;
/**
 * Valid credentials, and whom they stand for.
 *
 * @param user the IAM user, if it is one
 * @param keyEnd when the long-term key behind these credentials stops working
 * @param session present for temporary credentials
 * @param sources the key and the roles that these credentials derive from; revoking any of them revokes these
 */
public record Caller(AccessKey key, String arn, String userId, Optional<Entity> user, Optional<Instant> keyEnd,
        Optional<SessionClaims> session, List<String> sources) {
    /** The ARNs by which a policy can name the caller. */
    public List<String> arns() {
        return key.identity() instanceof Identity.Iam iam ? iam.arns() : List.of(arn);
    }

    /** The condition keys that describe the caller, in lower case. */
    public Map<String, List<String>> conditionKeys() {
        return key.identity() instanceof Identity.Iam iam
                ? iam.keys()
                : Map.of("aws:principalarn", List.of(arn), "aws:principalaccount", List.of(key.account().value()),
                        "aws:principaltype", List.of("Account"), "aws:userid", List.of(userId));
    }

    /** Caps the expiry of derived credentials at the expiry of these credentials. */
    public Instant capExpiry(Instant wanted) {
        return Stream.concat(keyEnd.stream(), session.stream().map(claims -> Instant.ofEpochSecond(claims.expires())))
                .filter(wanted::isAfter).min(Comparator.naturalOrder()).orElse(wanted);
    }
}
