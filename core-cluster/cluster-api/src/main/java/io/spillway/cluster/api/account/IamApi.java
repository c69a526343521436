package io.spillway.cluster.api.account;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
/** The actions of IAM and STS, without their wire format. */
@FunctionalInterface
public interface IamApi {
    /**
     * Authorises and performs an action. A change is durable, and in force on every node, when this returns.
     *
     * @return the elements of the result: each a map of elements, a collection of members, or a scalar
     */
    Map<String, ?> perform(Request request) throws IamException;

    /** Whether the account has a user or role with exactly this ARN, or the role that a session's ARN names. */
    default boolean hasPrincipal(AccountName account, String arn) throws IamException {
        return false;
    }

    /**
     * A request whose signature, if it has one, was verified.
     *
     * @param parameters all but the action, the version and the signature
     * @param secure whether it came over TLS
     */
    record Request(String action, Map<String, String> parameters, Optional<Signer> signer, String client,
            boolean secure) {
        @Override
        public String toString() {
            return action + " from " + client;
        }
    }

    /** The credentials that signed a request. */
    record Signer(String accessKeyId, Optional<Secret> sessionToken) {}
}
