package io.spillway.identity.sso;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import io.spillway.cluster.api.text.SmallFile;
/**
 * The identity providers that the operator has named.
 *
 * @param caFile the authorities of the providers' certificates, instead of Java's
 * @param groupsByRole the groups that get each dashboard role, strongest role first
 * @param session how long a dashboard login lasts
 */
public record SsoSettings(Optional<Oidc> oidc, Optional<Ldap> ldap, Optional<Path> caFile,
        SequencedMap<String, List<String>> groupsByRole, Duration session) {
    /** For each connection to a provider, and for each of its responses. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * @param redirect empty if the provider serves only STS
     * @param audiences that STS accepts besides the client ID
     */
    public record Oidc(URI issuer, String clientId, Optional<Path> secretFile, Optional<URI> redirect,
            List<String> audiences, String scopes, String groupsClaim) {
        public Oidc {
            if (!isProtected(issuer)) {
                throw new IllegalArgumentException(
                        "oidc.issuer is " + issuer + "; write an https URL, since http is accepted only on loopback");
            }
            if (clientId.isEmpty()) {
                throw new IllegalArgumentException("oidc.issuer needs oidc.client-id");
            }
        }

        /** The issuer as ARNs and condition keys write it. */
        public String name() {
            return issuer.toString().replaceFirst("^https?://", "").replaceFirst("/$", "");
        }

        static boolean isProtected(URI url) {
            return url.getHost() != null && ("https".equals(url.getScheme())
                    || "http".equals(url.getScheme()) && url.getHost().matches("localhost|127(\\.\\d+){3}|\\[::1]"));
        }
    }

    /** @param bindDn empty to search anonymously */
    public record Ldap(URI url, boolean startTls, String bindDn, Optional<Path> passwordFile, String userBase,
            String userAttribute, String groupBase, String groupFilter) {
        public Ldap {
            if (url.getHost() == null || !String.valueOf(url.getScheme()).matches("ldaps?")) {
                throw new IllegalArgumentException("ldap.url is " + url + "; write ldaps://HOST or ldap://HOST");
            }
            if (userBase.isEmpty() || groupBase.isEmpty()) {
                throw new IllegalArgumentException("ldap.url needs ldap.user-base and ldap.group-base");
            }
            if (bindDn.isEmpty() != passwordFile.isEmpty()) {
                throw new IllegalArgumentException("set both ldap.bind-dn and ldap.bind-password-file, or neither");
            }
            if (!groupFilter.contains("{dn}") && !groupFilter.contains("{user}")) {
                throw new IllegalArgumentException(
                        "ldap.group-filter must contain {dn} or {user}, or everyone is in every group");
            }
        }
    }

    public SSLContext tls() throws IOException, GeneralSecurityException {
        if (caFile.isEmpty()) {
            return SSLContext.getDefault();
        }
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream pem = new ByteArrayInputStream(SmallFile.readBytes(caFile.get()))) {
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                authorities.setCertificateEntry("ca" + authorities.size(), certificate);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
