package io.spillway.cluster.link;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.security.auth.x500.X500Principal;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** The cluster's CA. Bouncy Castle encodes the certificates; keys and signatures (ECDSA on P-256) are the JDK's. */
record CertificateAuthority(PrivateKeyEntry entry) {
    private static final Duration CA_VALIDITY = Duration.ofDays(36_500);
    private static final Duration NODE_VALIDITY = Duration.ofDays(365);
    /** A node whose clock is behind must accept a new certificate. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    static CertificateAuthority create(ClusterId cluster) throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        var name = new X500Principal("CN=Spillway cluster " + cluster);
        var certificate = template(name, name, keys, CA_VALIDITY)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new CertificateAuthority(
                new PrivateKeyEntry(keys.getPrivate(), new Certificate[]{sign(certificate, keys.getPrivate())}));
    }

    /** Issues a key and a certificate with which a node is both TLS server and client. */
    PrivateKeyEntry issue(NodeId node, String host) throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        var issuer = (X509Certificate) entry.getCertificate();
        String bare = host.replaceAll("^\\[|]$", "");
        var address = new GeneralName(IPAddress.isValid(bare) ? GeneralName.iPAddress : GeneralName.dNSName, bare);
        var certificate = template(issuer.getSubjectX500Principal(), new X500Principal("CN=" + node), keys,
                NODE_VALIDITY)
                .addExtension(Extension.authorityKeyIdentifier, false,
                        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey()))
                .addExtension(Extension.extendedKeyUsage, false,
                        new ExtendedKeyUsage(
                                new KeyPurposeId[]{KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}))
                .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(address));
        return new PrivateKeyEntry(keys.getPrivate(),
                new Certificate[]{sign(certificate, entry.getPrivateKey()), issuer});
    }

    static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    static X509v3CertificateBuilder template(X500Principal issuer, X500Principal subject, KeyPair keys,
            Duration validity) throws GeneralSecurityException, IOException {
        Instant from = Instant.now().minus(BACKDATING);
        return new JcaX509v3CertificateBuilder(issuer, new BigInteger(127, new SecureRandom()), Date.from(from),
                Date.from(from.plus(validity)), subject, keys.getPublic())
                .addExtension(Extension.subjectKeyIdentifier, false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
    }

    static X509Certificate sign(X509v3CertificateBuilder certificate, PrivateKey key)
            throws GeneralSecurityException {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }
}
