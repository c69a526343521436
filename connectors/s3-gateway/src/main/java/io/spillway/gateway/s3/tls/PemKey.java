package io.spillway.gateway.s3.tls;

import java.io.IOException;
import java.io.StringReader;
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

import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/**
 * Reads a PEM private key in PKCS#8 (certbot, mkcert, OpenSSL), PKCS#1 ({@code RSA PRIVATE KEY}) or SEC 1
 * ({@code EC PRIVATE KEY}, from acme.sh). Java reads only PKCS#8, so Bouncy Castle converts the others.
 */
final class PemKey {
    private static final Pattern BLOCK = Pattern
            .compile("-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----(.+?)-----END \\1-----", Pattern.DOTALL);
    private static final String REMEDY = "convert it: openssl pkey -in OLD -out NEW";

    private PemKey() {}

    /** @param algorithm of the certificate that the key belongs to */
    static PrivateKey read(byte[] pem, String algorithm) throws GeneralSecurityException {
        Matcher block = BLOCK.matcher(new String(pem, StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new InvalidKeyException("it holds no key; expected PEM text in UTF-8 or ASCII,"
                    + " which begins with -----BEGIN PRIVATE KEY-----");
        }
        if (block.group().contains("ENCRYPTED")) {
            throw new InvalidKeyException("it has a passphrase; remove it with: openssl pkey -in OLD -out NEW");
        }
        String form = block.group(1);
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(switch (form) {
                case "PRIVATE KEY" -> Base64.getMimeDecoder().decode(block.group(2));
                case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> Pkcs8.convert(form, block.group(2));
                case String other -> throw new InvalidKeyException("a key of the form " + other + "; " + REMEDY);
            }));
        } catch (InvalidKeySpecException e) {
            throw new InvalidKeyException("it is the key of another certificate, or damaged", e);
        } catch (IOException | RuntimeException e) {
            throw new InvalidKeyException("the key is damaged; " + REMEDY, e);
        }
    }

    /** A class of its own, so that a start with a key in PKCS#8 does not load and verify Bouncy Castle's signed jars. */
    private static final class Pkcs8 {
        static byte[] convert(String form, String base64) throws IOException {
            // The parser finds a boundary only at the start of a line, and a pasted key may be indented.
            String pem = "-----BEGIN " + form + "-----\n" + base64 + "\n-----END " + form + "-----";
            try (var parser = new PEMParser(new StringReader(pem))) {
                return ((PEMKeyPair) parser.readObject()).getPrivateKeyInfo().getEncoded();
            }
        }
    }
}
