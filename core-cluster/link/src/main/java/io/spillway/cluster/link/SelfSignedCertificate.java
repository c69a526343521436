package io.spillway.cluster.link;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.UUID;
import javax.security.auth.x500.X500Principal;

import io.spillway.cluster.api.account.Secret;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.util.IPAddress;

/** A server's certificate and key in PEM. It is no CA, so a client that trusts it trusts no other certificate. */
public record SelfSignedCertificate(String certificate, Secret key) {
    /** Every client needs a copy of the certificate, so it should outlast the node. */
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /** @param hosts the server's names and IP addresses */
    public static SelfSignedCertificate create(Collection<String> hosts) throws GeneralSecurityException, IOException {
        KeyPair keys = CertificateAuthority.newKeys();
        // Clients look trusted certificates up by subject, so those of two nodes must differ.
        var subject = new X500Principal("CN=Spillway " + UUID.randomUUID());
        var names = new GeneralNames(hosts.stream()
                .map(host -> new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
                .toArray(GeneralName[]::new));
        var template = CertificateAuthority.template(subject, subject, keys, VALIDITY)
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                .addExtension(Extension.subjectAlternativeName, false, names);
        return new SelfSignedCertificate(
                pem("CERTIFICATE", CertificateAuthority.sign(template, keys.getPrivate()).getEncoded()),
                new Secret(pem("PRIVATE KEY", keys.getPrivate().getEncoded())));
    }

    private static String pem(String label, byte[] encoded) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(encoded)
                + "\n-----END " + label + "-----\n";
    }
}
