package io.spillway.cluster.api.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.policy.access.AccessPolicy;
/** Identifies a caller within its account. */
public sealed interface Identity {
    Identity ACCOUNT = new Account();
    Identity ANONYMOUS = new Anonymous();

    /**
     * The account itself, by a key that an operator made. It is the account's root user, capped by the key's
     * permissions.
     */
    record Account() implements Identity {}

    /** An unsigned request. */
    record Anonymous() implements Identity {}

    /**
     * An IAM user or a session.
     *
     * @param arns by which policies can name it; the first is aws:PrincipalArn
     * @param session policies that narrow whatever else allows
     * @param keys condition keys in lower case, such as aws:username
     */
    record Iam(List<String> arns, List<AccessPolicy> policies, Optional<List<AccessPolicy>> session,
            Map<String, List<String>> keys) implements Identity {}
}
