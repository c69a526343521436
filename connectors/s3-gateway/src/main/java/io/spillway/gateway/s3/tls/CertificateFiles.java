package io.spillway.gateway.s3.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.text.SmallFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's certificate and its key, from two PEM files that are read again when they change. A port takes
 * {@link #keyManager} once, and every handshake then uses the newest pair. Files that cannot be used leave the former
 * pair in service, and the log says why.
 */
public final class CertificateFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);
    /** Polling two small files is cheap, whereas watching a folder misses changes behind symbolic links. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    private final Path certificateFile;
    private final Path keyFile;
    private final PeriodicTask watcher;
    private int checks;
    /** The contents last read, valid or not, so that a broken file is logged only once. */
    private PemContents lastRead;
    private volatile CertificateAndKey pair;
    /** The previous pair, for handshakes that chose it before the files changed. */
    private volatile CertificateAndKey previous;

    @SuppressWarnings("ArrayRecordComponent") // compared by Arrays.equals only
    private record PemContents(byte[] certificate, byte[] key) {
        boolean isSame(PemContents other) {
            return Arrays.equals(certificate, other.certificate) && Arrays.equals(key, other.key);
        }
    }

    /** A certificate chain and its private key. */
    @SuppressWarnings("ArrayRecordComponent") // as JSSE wants it; never compared
    private record CertificateAndKey(String name, X509Certificate[] chain, PrivateKey key) {}

    CertificateFiles(Path certificateFile, Path keyFile, Duration interval) throws CertificateException {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        this.lastRead = read();
        this.pair = parse(lastRead, "0");
        this.previous = pair;
        this.watcher = PeriodicTask.of("certificate-reload", interval,
                () -> reloadIfChanged(Integer.toString(++checks))).start();
    }

    /**
     * Reads the files and begins to watch them.
     *
     * @throws CertificateException if they cannot be used; the message names the file and the remedy
     */
    public static CertificateFiles open(Path certificate, Path key) throws CertificateException {
        return new CertificateFiles(certificate, key, POLL_INTERVAL);
    }

    /** Returns the certificate in use. */
    public X509Certificate current() {
        return pair.chain()[0];
    }

    /** Returns a key manager that gives each handshake the latest certificate, for {@code SSLContext.init} or Netty. */
    public X509ExtendedKeyManager keyManager() {
        return new ReloadedCertificate();
    }

    @Override
    public void close() {
        watcher.close();
    }

    private void reloadIfChanged(String name) {
        try {
            PemContents now = read();
            if (now.isSame(lastRead)) {
                return;
            }
            lastRead = now;
            CertificateAndKey newest = parse(now, name);
            previous = pair;
            pair = newest;
            LOG.info("the new certificate in {} is in service; it expires on {}", certificateFile,
                    newest.chain()[0].getNotAfter().toInstant());
        } catch (CertificateException e) {
            LOG.warn("the certificate files changed and cannot be used, so the former certificate stays in service: {}",
                    e.getMessage());
        }
    }

    private PemContents read() throws CertificateException {
        return new PemContents(read(certificateFile), read(keyFile));
    }

    private static byte[] read(Path file) throws CertificateException {
        try {
            return SmallFile.readBytes(file);
        } catch (NoSuchFileException _) {
            throw new CertificateException("there is no file " + file);
        } catch (IOException e) {
            throw new CertificateException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private CertificateAndKey parse(PemContents text, String name) throws CertificateException {
        X509Certificate[] chain = new X509Certificate[0];
        try {
            chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(text.certificate())).toArray(X509Certificate[]::new);
        } catch (CertificateException e) {
            LOG.debug("{} cannot be parsed as a certificate", certificateFile, e);
        }
        if (chain.length == 0) {
            throw new CertificateException(certificateFile + " holds no certificate; expected PEM text in UTF-8 or"
                    + " ASCII, which begins with -----BEGIN CERTIFICATE-----");
        }
        try {
            PrivateKey key = PemKey.read(text.key(), chain[0].getPublicKey().getAlgorithm());
            requireMatchingKey(key, chain[0]);
            return new CertificateAndKey(name, chain, key);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(keyFile + " cannot be used with the certificate in " + certificateFile + ": "
                    + e.getMessage(), e);
        }
    }

    /** Checks that the key matches the certificate; otherwise the error would appear only in handshakes. */
    private static void requireMatchingKey(PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case String other -> other;
        });
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("it is the key of another certificate");
        }
    }

    /** Looks pairs up by alias, so that a handshake never mixes one pair's certificate with another's key. */
    private final class ReloadedCertificate extends X509ExtendedKeyManager {
        private @Nullable CertificateAndKey findByAlias(String name) {
            return Stream.of(pair, previous).filter(each -> each.name().equals(name)).findFirst().orElse(null);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers,
                @Nullable SSLEngine engine) {
            CertificateAndKey newest = pair;
            return newest.key().getAlgorithm().equals(keyType) ? newest.name() : null;
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers,
                @Nullable Socket socket) {
            return chooseEngineServerAlias(keyType, issuers, null);
        }

        @Override
        public X509Certificate @Nullable [] getCertificateChain(String name) {
            CertificateAndKey found = findByAlias(name);
            return found == null ? null : found.chain().clone();
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String name) {
            CertificateAndKey found = findByAlias(name);
            return found == null ? null : found.key();
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            String name = chooseEngineServerAlias(keyType, issuers, null);
            return name == null ? null : new String[]{name};
        }

        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers,
                @Nullable Socket socket) {
            return null;
        }
    }
}
