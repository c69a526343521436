package io.spillway.cluster.api.account;

import java.util.Optional;

import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal;

/** The access keys by which requests are verified. */
@FunctionalInterface
public interface AccessKeys {
    /**
     * Returns the key with this ID, unless it is disabled or expired. The lookup uses only memory, because every
     * request needs it.
     */
    Optional<AccessKey> find(String id);

    /**
     * The key of a request that may carry a session token.
     *
     * @throws IamException if the token is invalid or expired, or a revocation cannot be ruled out
     */
    default Optional<AccessKey> find(String id, Optional<Secret> token) throws IamException {
        if (token.isPresent()) {
            throw new IamException(IamException.Code.INVALID_TOKEN,
                    "Session tokens are not issued here; sign with an access key alone");
        }
        return find(id);
    }

    /** A key pair with which requests of an account are signed. */
    record AccessKey(String id, Secret secret, AccountName account, KeyRights rights, Identity identity,
            Lineage origin) {
        /** A key that no other key has created. */
        public AccessKey(String id, Secret secret, AccountName account, KeyRights rights, Identity identity) {
            this(id, secret, account, rights, identity, Lineage.NONE);
        }

        /** A key of the account itself. */
        public AccessKey(String id, Secret secret, AccountName account, KeyRights rights) {
            this(id, secret, account, rights, Identity.ACCOUNT);
        }

        /** A key that may do everything that its account may. */
        public AccessKey(String id, Secret secret, AccountName account) {
            this(id, secret, account, KeyRights.ALL);
        }

        /** Returns the principal of a request that this key has signed. */
        public Principal.AccountPrincipal principal() {
            return new Principal.AccountPrincipal(account, id, rights, identity, origin);
        }

        public AccessKey withPermissions(KeyRights other) {
            return new AccessKey(id, secret, account, other, identity, origin);
        }
    }
}
