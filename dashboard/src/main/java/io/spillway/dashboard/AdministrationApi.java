package io.spillway.dashboard;

import java.net.InetAddress;
import java.net.URI;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.UnreachableException;

/** Gives the dashboard access to the admin API. The appliance implements this. */
public interface AdministrationApi {
    /**
     * Returns a client that authenticates with the token. The appliance closes it.
     *
     * @param browser the user's address, for the audit log
     */
    AdminClient client(String token, InetAddress browser) throws UnreachableException;

    /** Returns the admin API's address, with the actual port if port 0 was configured. */
    URI address();
}
