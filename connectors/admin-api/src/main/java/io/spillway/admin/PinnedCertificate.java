package io.spillway.admin;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.cluster.api.text.SmallFile;

/**
 * Trusts only the certificates in one PEM file, such as those of all nodes. It ignores host names, so that local addresses and self-signed
 * certificates work. On a mismatch the file is read again, because the appliance also reloads it.
 */
final class PinnedCertificate extends X509ExtendedTrustManager {
    private final Path file;
    private volatile List<Certificate> pinned;

    private PinnedCertificate(Path file) throws CertificateException, IOException {
        this.file = file;
        this.pinned = read(file);
    }

    private static List<Certificate> read(Path file) throws CertificateException, IOException {
        List<Certificate> all = List.copyOf(CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(SmallFile.readBytes(file))));
        if (all.isEmpty()) {
            throw new CertificateException("it holds no certificate");
        }
        return all;
    }

    /** TLS that accepts only the certificates in this file. */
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
        if (chain.length > 0 && pinned.contains(chain[0])) {
            return;
        }
        try {
            List<Certificate> now = read(file);
            if (chain.length > 0 && now.contains(chain[0])) {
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
