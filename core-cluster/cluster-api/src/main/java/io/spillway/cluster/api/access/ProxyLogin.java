package io.spillway.cluster.api.access;

import java.net.Authenticator;
import java.net.http.HttpClient;
/** The JDK's HTTP client follows the JVM's default proxy, but not the default login for it. */
public final class ProxyLogin {
    private ProxyLogin() {}

    public static HttpClient.Builder httpClient() {
        Authenticator login = Authenticator.getDefault();
        return login == null ? HttpClient.newBuilder() : HttpClient.newBuilder().authenticator(login);
    }
}
