package io.spillway.gateway.s3.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's certificate and its key, from two PEM files that are read again when they change. A port takes
 * {@link #keyManager} once, and every handshake then uses the newest pair. Files that cannot be used leave the former pair
 * in service, and the log says why.
 */
public final class CertificateFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);
    /** Polling two small files is cheap, whereas watching a folder misses changes behind symbolic links. */
    private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
    /** A certificate chain has a few KiB, so a larger file is the wrong one. */
    private static final long MAX_BYTES = 1 << 20;

    private final Path certificateFile;
    private final Path keyFile;
    private final PeriodicTask watcher;
    private int checks;
    /** The contents last read, valid or not, so that a broken file is logged only once. */
    private Text seen;
    private volatile Pair pair;
    /** The previous pair, for handshakes that chose it before the files changed. */
    private volatile Pair former;

    @SuppressWarnings("ArrayRecordComponent") // compared by Arrays.equals only
    private record Text(byte[] certificate, byte[] key) {
        boolean isSame(Text other) {
            return Arrays.equals(certificate, other.certificate) && Arrays.equals(key, other.key);
        }
    }

    /** A certificate chain and its private key. */
    @SuppressWarnings("ArrayRecordComponent") // as JSSE wants it; never compared
    private record Pair(String name, X509Certificate[] chain, PrivateKey key) {}

    CertificateFiles(Path certificateFile, Path keyFile, Duration every) throws CertificateException {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        this.seen = read();
        this.pair = parse(seen, "0");
        this.former = pair;
        this.watcher = PeriodicTask.of("certificate-reload", every, () -> look(Integer.toString(++checks))).start();
    }

    /**
     * Reads the files and begins to watch them.
     *
     * @throws CertificateException if they cannot be used; the message names the file and the remedy
     */
    public static CertificateFiles open(Path certificate, Path key) throws CertificateException {
        return new CertificateFiles(certificate, key, LOOK_EVERY);
    }

    /** Returns the certificate in use. */
    public X509Certificate current() {
        return pair.chain()[0];
    }

    /** Returns a key manager that gives each handshake the latest certificate, for {@code SSLContext.init} or Netty. */
    public X509ExtendedKeyManager keyManager() {
        return new Newest();
    }

    @Override
    public void close() {
        watcher.close();
    }

    private void look(String name) {
        try {
            Text now = read();
            if (now.isSame(seen)) {
                return;
            }
            seen = now;
            Pair newest = parse(now, name);
            former = pair;
            pair = newest;
            LOG.info("the new certificate in {} is in service; it expires on {}", certificateFile,
                    newest.chain()[0].getNotAfter().toInstant());
        } catch (CertificateException e) {
            LOG.warn("the certificate files changed and cannot be used, so the former certificate stays in service: {}",
                    e.getMessage());
        }
    }

    private Text read() throws CertificateException {
        return new Text(read(certificateFile), read(keyFile));
    }

    private static byte[] read(Path file) throws CertificateException {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new CertificateException(file + " is larger than 1 MiB, too large for a certificate or key");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException _) {
            throw new CertificateException("there is no file " + file);
        } catch (IOException e) {
            throw new CertificateException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private Pair parse(Text text, String name) throws CertificateException {
        X509Certificate[] chain = new X509Certificate[0];
        try {
            chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(text.certificate())).toArray(X509Certificate[]::new);
        } catch (CertificateException e) {
            LOG.debug("{} cannot be parsed as a certificate", certificateFile, e);
        }
        if (chain.length == 0) {
            throw new CertificateException(certificateFile
                    + " holds no certificate; one in PEM begins with -----BEGIN CERTIFICATE-----");
        }
        try {
            PrivateKey key = PemKey.read(text.key(), chain[0].getPublicKey().getAlgorithm());
            requireOwner(key, chain[0]);
            return new Pair(name, chain, key);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(keyFile + " cannot be used with the certificate in " + certificateFile + ": "
                    + e.getMessage(), e);
        }
    }

    /** Checks that the key matches the certificate; otherwise the error would appear only in handshakes. */
    private static void requireOwner(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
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
    private final class Newest extends X509ExtendedKeyManager {
        private @Nullable Pair named(String name) {
            return Stream.of(pair, former).filter(each -> each.name().equals(name)).findFirst().orElse(null);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers,
                @Nullable SSLEngine engine) {
            Pair newest = pair;
            return newest.key().getAlgorithm().equals(keyType) ? newest.name() : null;
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers,
                @Nullable Socket socket) {
            return chooseEngineServerAlias(keyType, issuers, null);
        }

        @Override
        public X509Certificate @Nullable [] getCertificateChain(String name) {
            Pair found = named(name);
            return found == null ? null : found.chain().clone();
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String name) {
            Pair found = named(name);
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
