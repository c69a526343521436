package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.name.AccountName;

/**
 * The context of every call to the object store.
 *
 * @param requestId identifies the request in logs and error responses
 * @param client the client's address; empty for internal requests
 * @param deadline when the caller stops waiting; a write that exceeds it has an unknown outcome
 * @param operator the administrator who has borrowed the principal's key, and whom the change then names
 */
public record RequestContext(Principal principal, String requestId, Optional<String> client, Instant deadline,
        AccessRequest access, Encryption.Request encryption, Optional<String> operator) {
    public RequestContext(Principal principal, String requestId, Optional<String> client, Instant deadline,
            AccessRequest access) {
        this(principal, requestId, client, deadline, access, Encryption.Request.NONE, Optional.empty());
    }

    /** Creates a context for work done by the operator or by the appliance itself. */
    public RequestContext(Principal principal, String requestId, Optional<String> client, Instant deadline) {
        this(principal, requestId, client, deadline, AccessRequest.OPERATOR);
    }

    public RequestContext(Principal principal, String requestId, Instant deadline) {
        this(principal, requestId, Optional.empty(), deadline);
    }

    /** Adds condition keys that are known only from the request's body. */
    public RequestContext with(Consumer<ConditionKeys> keys) {
        return new RequestContext(principal, requestId, client, deadline, access.withConditionKeys(keys), encryption,
                operator);
    }

    public RequestContext with(Encryption.Request other) {
        return new RequestContext(principal, requestId, client, deadline, access, other, operator);
    }

    public RequestContext withOperator(Optional<String> name) {
        return new RequestContext(principal, requestId, client, deadline, access, encryption, name);
    }

    /** The context in which a copy reads its source. */
    public RequestContext ofCopySource() {
        return with(new Encryption.Request(Optional.empty(), encryption.sourceKey(), Optional.empty()));
    }

    /** The authenticated caller. */
    public sealed interface Principal {
        /** A client whose signature by a key of this account was verified. */
        record AccountPrincipal(AccountName account, String accessKeyId, KeyRights rights,
                Identity identity, Lineage origin) implements Principal {
            /** An unsigned request. Its account only names it in logs and limits, and gives it no permission. */
            public static final AccountPrincipal ANONYMOUS = new AccountPrincipal(new AccountName("anonymous.request"),
                    "anonymous", KeyRights.ALL, Identity.ANONYMOUS);

            public AccountPrincipal(AccountName account, String accessKeyId, KeyRights rights) {
                this(account, accessKeyId, rights, Identity.ACCOUNT);
            }

            public AccountPrincipal(AccountName account, String accessKeyId, KeyRights rights, Identity identity) {
                this(account, accessKeyId, rights, identity, Lineage.NONE);
            }

            /** The keys behind a change that this caller makes now: its own, and those that it comes from. */
            public Lineage lineage(long now) {
                return origin.merge(Lineage.of(accessKeyId, now));
            }

            public boolean isAnonymous() {
                return identity instanceof Identity.Anonymous;
            }
        }

        /** A part of the appliance itself, such as the tiering engine, acting on no client's behalf. */
        record SystemPrincipal(String component) implements Principal {}
    }

    /** The context for a step of the request that needs other permissions. */
    public RequestContext withRequiredPermissions(String... permissions) {
        return access.isOperator()
                ? this
                : new RequestContext(principal, requestId, client, deadline,
                        new AccessRequest(List.of(permissions), Optional.empty(), access.keys(), access.acl()),
                        encryption, operator);
    }
}
