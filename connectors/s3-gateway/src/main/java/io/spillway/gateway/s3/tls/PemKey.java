package io.spillway.gateway.s3.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Reads a PEM private key in PKCS#8 (certbot, mkcert, OpenSSL), PKCS#1 ({@code RSA PRIVATE KEY}) or SEC 1
 * ({@code EC PRIVATE KEY}, from acme.sh). Java reads only PKCS#8, so the others are wrapped in it.
 */
final class PemKey {
    private static final Pattern BLOCK = Pattern
            .compile("-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----([^-]+)-----END \\1-----");
    private static final String REMEDY = "convert it: openssl pkey -in OLD -out NEW";

    private PemKey() {}

    /** @param algorithm of the certificate that the key belongs to */
    static PrivateKey read(byte[] pem, String algorithm) throws GeneralSecurityException {
        Matcher block = BLOCK.matcher(new String(pem, StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new InvalidKeyException("it holds no key in PEM, which begins with -----BEGIN PRIVATE KEY-----");
        }
        String form = block.group(1);
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(switch (form) {
                case "PRIVATE KEY" -> der;
                case "RSA PRIVATE KEY" -> Pkcs8.ofRsa(der);
                case "EC PRIVATE KEY" -> Pkcs8.ofEc(der);
                case "ENCRYPTED PRIVATE KEY" ->
                    throw new InvalidKeyException("it has a passphrase; remove it with: openssl pkey -in OLD -out NEW");
                case String other -> throw new InvalidKeyException("a key of the form " + other + "; " + REMEDY);
            }));
        } catch (InvalidKeySpecException e) {
            throw new InvalidKeyException("it is the key of another certificate, or damaged", e);
        } catch (IOException | RuntimeException e) {
            throw new InvalidKeyException("the key is damaged; " + REMEDY, e);
        }
    }

    /** A class of its own, so that a start with a key in PKCS#8 does not load Bouncy Castle. */
    private static final class Pkcs8 {
        static byte[] ofRsa(byte[] der) throws IOException {
            return new PrivateKeyInfo(new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
                    der).getEncoded();
        }

        static byte[] ofEc(byte[] der) throws IOException, InvalidKeyException {
            var curve = ECPrivateKey.getInstance(der).getParametersObject();
            if (curve == null) {
                throw new InvalidKeyException("the key does not name its curve; " + REMEDY);
            }
            return new PrivateKeyInfo(new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, curve), der)
                    .getEncoded();
        }
    }
}
