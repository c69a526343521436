package io.spillway.dashboard;

import java.net.URI;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;

/** Exchanges a login at an identity provider for an admin token. The appliance implements this. */
public interface ExternalLogin {
    /** Whether OpenID Connect is configured for the dashboard. */
    boolean offersRedirect();

    /** Whether LDAP is configured. */
    boolean offersPassword();

    /**
     * Returns the provider's login page, with a {@code state} parameter in URL-safe Base64.
     *
     * @param attempt a random secret that the browser keeps until it returns
     */
    URI redirect(String attempt) throws IamException;

    Secret withCode(String attempt, String state, String code) throws IamException;

    Secret withPassword(String user, String password) throws IamException;
}
