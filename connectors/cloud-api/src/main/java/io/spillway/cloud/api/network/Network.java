package io.spillway.cloud.api.network;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * How a connector reaches its service.
 *
 * @param authorities that are trusted in addition to those of the Java runtime
 */
public record Network(Route route, List<X509Certificate> authorities) {
    public static final Network DEFAULT = new Network(Route.SDK_DEFAULT, List.of());

    private static volatile List<X509Certificate> globalAuthorities = List.of();

    public Network {
        authorities = List.copyOf(authorities);
    }

    /**
     * The certificates of a PEM text. Anything else in it, such as a private key, is skipped.
     *
     * @throws IllegalArgumentException if there is none, or one is malformed
     */
    public static List<X509Certificate> certificates(String pem) {
        List<X509Certificate> found = new ArrayList<>();
        Matcher block = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----").matcher(pem);
        try {
            while (block.find()) {
                found.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(block.group().getBytes(UTF_8))));
            }
        } catch (CertificateException e) {
            throw new IllegalArgumentException("a certificate in it is malformed: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException("it holds no certificate; expected PEM text in UTF-8 or ASCII,"
                    + " which begins with -----BEGIN CERTIFICATE-----");
        }
        return found;
    }

    /** The inverse of {@link #certificates}. */
    public static String pem(List<X509Certificate> certificates) {
        StringBuilder pem = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                pem.append("-----BEGIN CERTIFICATE-----\n")
                        .append(Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(certificate.getEncoded()))
                        .append("\n-----END CERTIFICATE-----\n");
            }
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate that was parsed can be encoded", e);
        }
        return pem.toString();
    }

    /**
     * Adds authorities for all connections of this process that use the JVM's default or {@link #trustManagers}. Links
     * between nodes use neither.
     */
    public static void trustEverywhere(List<X509Certificate> authorities) {
        globalAuthorities = List.copyOf(authorities);
        SSLContext.setDefault(DEFAULT.tls());
    }

    /** Whether a library's own default, the runtime's trust store, would miss an authority. */
    public boolean addsAuthorities() {
        return !authorities.isEmpty() || !globalAuthorities.isEmpty();
    }

    public SSLContext tls() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has TLS", e);
        }
    }

    /** Trust managers for the runtime's authorities and the additional ones. */
    public TrustManager[] trustManagers() {
        try {
            List<X509Certificate> all = new ArrayList<>(authorities);
            all.addAll(globalAuthorities);
            for (TrustManager manager : trustManagersFor(null)) {
                if (manager instanceof X509TrustManager runtime) {
                    all.addAll(List.of(runtime.getAcceptedIssuers()));
                }
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < all.size(); i++) {
                store.setCertificateEntry("authority-" + i, all.get(i));
            }
            return trustManagersFor(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the Java runtime's trust store cannot be read", e);
        }
    }

    private static TrustManager[] trustManagersFor(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Whether a request failed because no trusted authority has signed the service's certificate. */
    public static boolean isUntrusted(Throwable failure) {
        return failure instanceof CertificateException || failure.getCause() != null && isUntrusted(failure.getCause());
    }

    /** What an operator can do when {@link #isUntrusted} holds. */
    public static String untrustedRemedy() {
        return "the service's certificate is not trusted; if a private CA issued it, add --ca FILE to target add, or"
                + " set network.ca-file";
    }
}
