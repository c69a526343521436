package io.spillway.dashboard;

import java.net.URI;

import io.micronaut.http.HttpRequest;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.cluster.api.access.Client;

/** Gives the dashboard access to the admin API. The appliance implements this. */
public interface AdministrationApi {
    /**
     * Returns a client that authenticates with the token. The appliance closes it.
     *
     * @param browser the user's address and scheme, for the audit log and policy conditions
     */
    AdminClient client(String token, Client browser) throws UnreachableException;

    /** Returns the original sender of a request, in front of any trusted proxy or forwarding node. */
    Client clientOf(HttpRequest<?> request);

    /** Returns the dashboard's public URL, or else the admin port's address with the bound port. */
    URI address();
}
