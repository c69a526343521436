package io.spillway.admin;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

import io.spillway.admin.AdminClient.UnreachableException;

/**
 * Trusts only the certificate in one PEM file, ignoring its host name, so that local addresses and self-signed
 * certificates work. On a mismatch the file is read again, because the appliance also reloads it.
 */
final class PinnedCertificate extends X509ExtendedTrustManager {
    private final Path file;
    private volatile Certificate pinned;

    private PinnedCertificate(Path file) throws CertificateException, IOException {
        this.file = file;
        this.pinned = read(file);
    }

    private static Certificate read(Path file) throws CertificateException, IOException {
        try (InputStream text = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(text);
        }
    }

    /** TLS that accepts this certificate alone. */
    static SSLContext context(Path file) throws UnreachableException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[]{new PinnedCertificate(file)}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new UnreachableException("the certificate " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        if (chain.length > 0 && chain[0].equals(pinned)) {
            return;
        }
        try {
            Certificate now = read(file);
            if (chain.length > 0 && chain[0].equals(now)) {
                pinned = now;
                return;
            }
        } catch (IOException e) {
            throw new CertificateException("the certificate " + file + " cannot be read again: " + e.getMessage(), e);
        }
        throw new CertificateException("the appliance presents a different TLS certificate from the one in " + file);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
