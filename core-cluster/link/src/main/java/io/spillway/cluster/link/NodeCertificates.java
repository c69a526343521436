package io.spillway.cluster.link;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.datadirectory.PrivateFile;

/**
 * A node's certificate and the cluster's CA, in one PKCS #12 file. Every node has the CA's key, so any of them can
 * admit a new node.
 */
public final class NodeCertificates {
    private static final String AUTHORITY = "authority";
    private static final String NODE = "node";
    private static final String KEY_STORE_TYPE = "PKCS12";
    /** PKCS #12 requires a password. The real protection is the file's owner-only permissions. */
    private static final String PASSWORD = "spillway";
    /** The certificate is renewed this long before it expires. */
    private static final Duration RENEW_BEFORE_EXPIRY = Duration.ofDays(120);
    private static final Pattern SUBJECT_PATTERN = Pattern.compile("CN=([0-9a-f-]{36})");

    private final Path file;
    private volatile Keys keys;
    private volatile Set<NodeId> revoked = Set.of();

    private record Keys(X509ExtendedKeyManager own, X509ExtendedTrustManager trusted, X509Certificate authority,
            X509Certificate node) {}

    private NodeCertificates(Path file) throws IOException {
        this.file = file;
        this.keys = read(file);
    }

    /** Creates a cluster's CA and this node's certificate. */
    public static NodeCertificates createForNewCluster(Path file, ClusterId cluster, NodeId node, String host)
            throws IOException {
        try {
            return install(file, issue(CertificateAuthority.create(cluster), node, host));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot issue a certificate for " + host + ": " + e.getMessage(), e);
        }
    }

    /** Loads an existing certificate file. */
    public static NodeCertificates open(Path file) throws IOException {
        return new NodeCertificates(file);
    }

    /** Stores a certificate file issued by {@link #issueFor}. */
    public static NodeCertificates install(Path file, byte[] given) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        PrivateFile.write(file, given);
        return new NodeCertificates(file);
    }

    /** Issues a certificate file for another node, including the CA. */
    public byte[] issueFor(NodeId node, String host) throws IOException {
        try {
            return issue(
                    new CertificateAuthority((KeyStore.PrivateKeyEntry) load(file).getEntry(AUTHORITY, protection())),
                    node, host);
        } catch (GeneralSecurityException e) {
            throw unusable(file, e);
        }
    }

    private static byte[] issue(CertificateAuthority authority, NodeId node, String host)
            throws IOException, GeneralSecurityException {
        KeyStore store = emptyKeyStore();
        store.setEntry(AUTHORITY, authority.entry(), protection());
        store.setEntry(NODE, authority.issue(node, host), protection());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.store(out, PASSWORD.toCharArray());
        return out.toByteArray();
    }

    private static KeyStore.PasswordProtection protection() {
        return new KeyStore.PasswordProtection(PASSWORD.toCharArray());
    }

    /**
     * Renews the certificate if it expires soon. Existing connections are unaffected.
     *
     * @return whether it was renewed
     */
    public boolean renewIfDue(Instant now, NodeId node, String host) throws IOException {
        if (Duration.between(now, keys.node.getNotAfter().toInstant()).compareTo(RENEW_BEFORE_EXPIRY) > 0) {
            return false;
        }
        PrivateFile.write(file, issueFor(node, host));
        keys = read(file);
        return true;
    }

    /** Sets the nodes whose certificates no longer count. */
    public void revoke(Set<NodeId> nodes) {
        revoked = Set.copyOf(nodes);
    }

    public boolean isRevoked(NodeId node) {
        return revoked.contains(node);
    }

    public boolean isRevoked(SSLSession session) {
        try {
            return !revoked.isEmpty() && nodeOf(session.getPeerCertificates()).filter(revoked::contains).isPresent();
        } catch (SSLPeerUnverifiedException _) {
            return true;
        }
    }

    /** A value that only holders of the authority's key can compute. Publishing it declares the authority retired. */
    public String retirementToken() throws IOException {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(
                    ((ECPrivateKey) load(file).getKey(AUTHORITY, PASSWORD.toCharArray())).getS().toByteArray(),
                    mac.getAlgorithm()));
            return HexFormat.of().formatHex(mac.doFinal("retired".getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException e) {
            throw unusable(file, e);
        }
    }

    public Instant expiresAt() {
        return keys.node.getNotAfter().toInstant();
    }

    /** Returns the first half of the CA certificate's SHA-256, which a joining node pins. */
    public byte[] fingerprint() {
        return fingerprint(keys.authority);
    }

    static byte[] fingerprint(X509Certificate authority) {
        try {
            byte[] whole = MessageDigest.getInstance("SHA-256").digest(authority.getEncoded());
            return Arrays.copyOf(whole, whole.length / 2);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Returns a key manager that presents this node's current certificate. */
    public X509ExtendedKeyManager keyManager() {
        return new ReloadedCertificate();
    }

    /** Trusts the nodes of this cluster, and nobody else. */
    public X509ExtendedTrustManager trustManager() {
        return keys.trusted;
    }

    /** The node that a certificate of this cluster belongs to. */
    static Optional<NodeId> nodeOf(Certificate[] chain) {
        return chain.length > 0 && chain[0] instanceof X509Certificate certificate
                ? Optional.of(SUBJECT_PATTERN.matcher(certificate.getSubjectX500Principal().getName()))
                        .filter(Matcher::find)
                        .map(name -> new NodeId(UUID.fromString(name.group(1))))
                : Optional.empty();
    }

    private static KeyStore load(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KEY_STORE_TYPE);
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD.toCharArray());
        }
        return store;
    }

    private static Keys read(Path file) throws IOException {
        try {
            KeyStore store = load(file);
            X509Certificate authority = (X509Certificate) store.getCertificate(AUTHORITY);
            Certificate[] chain = store.getCertificateChain(NODE);
            KeyStore own = emptyKeyStore();
            own.setKeyEntry(NODE, store.getKey(NODE, PASSWORD.toCharArray()), PASSWORD.toCharArray(), chain);
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(own, PASSWORD.toCharArray());
            return new Keys((X509ExtendedKeyManager) managers.getKeyManagers()[0], trustManagerFor(authority),
                    authority,
                    (X509Certificate) chain[0]);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw unusable(file, e);
        }
    }

    /** Returns a trust manager that accepts certificates of the CA with this fingerprint. */
    static X509TrustManager trustManagerFor(byte[] fingerprint) {
        return new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
                X509Certificate authority = chain[chain.length - 1];
                try {
                    if (chain.length == 2 && MessageDigest.isEqual(fingerprint(authority), fingerprint)) {
                        chain[0].verify(authority.getPublicKey());
                        return;
                    }
                } catch (GeneralSecurityException e) {
                    throw new CertificateException("its certificate is not signed by its authority", e);
                }
                throw new CertificateException("its certificate belongs to another cluster than the invitation");
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
                throw new CertificateException("a joining node accepts no connections");
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
    }

    private static X509ExtendedTrustManager trustManagerFor(X509Certificate authority)
            throws IOException, GeneralSecurityException {
        KeyStore trusted = emptyKeyStore();
        trusted.setCertificateEntry(AUTHORITY, authority);
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        return (X509ExtendedTrustManager) managers.getTrustManagers()[0];
    }

    private static KeyStore emptyKeyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KEY_STORE_TYPE);
        store.load(null, null);
        return store;
    }

    private static IOException unusable(Path file, Exception e) {
        return new IOException("the certificates in " + file + " cannot be read (" + e.getMessage()
                + "); restore the file from a backup, or have this node join again", e);
    }

    /** Asks for the certificate at each handshake, so that a new one needs no restart. */
    private final class ReloadedCertificate extends X509ExtendedKeyManager {
        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return keys.own.getClientAliases(type, issuers);
        }

        @Override
        public String chooseClientAlias(String[] type, Principal[] issuers, Socket socket) {
            return keys.own.chooseClientAlias(type, issuers, socket);
        }

        @Override
        public String chooseEngineClientAlias(String[] type, Principal[] issuers, SSLEngine engine) {
            return keys.own.chooseEngineClientAlias(type, issuers, engine);
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return keys.own.getServerAliases(type, issuers);
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return keys.own.chooseServerAlias(type, issuers, socket);
        }

        @Override
        public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            return keys.own.chooseEngineServerAlias(type, issuers, engine);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return keys.own.getCertificateChain(alias);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return keys.own.getPrivateKey(alias);
        }
    }
}
