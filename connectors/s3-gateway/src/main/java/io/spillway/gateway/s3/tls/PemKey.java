package io.spillway.gateway.s3.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a private key as tools write it: PKCS#8 (certbot, mkcert, today's OpenSSL), PKCS#1 ({@code RSA PRIVATE KEY}) and
 * SEC 1 ({@code EC PRIVATE KEY}, as acme.sh has it). Java reads the first alone, so the others are put into its envelope.
 */
final class PemKey {
    private static final Pattern BLOCK = Pattern
            .compile("-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----([^-]+)-----END \\1-----");
    private static final String REMEDY = "convert it: openssl pkey -in OLD -out NEW";
    private static final byte[] VERSION = {2, 1, 0};
    /** The algorithm identifiers of RFC 5280: rsaEncryption with its NULL, and id-ecPublicKey without its curve. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 4;
    /** The field of SEC 1 that names the curve. */
    private static final byte PARAMETERS = (byte) 0xa0;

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
                case "RSA PRIVATE KEY" -> element(SEQUENCE, VERSION, element(SEQUENCE, RSA), element(OCTETS, der));
                case "EC PRIVATE KEY" ->
                    element(SEQUENCE, VERSION, element(SEQUENCE, EC, curve(der)), element(OCTETS, der));
                case "ENCRYPTED PRIVATE KEY" ->
                    throw new InvalidKeyException("it has a passphrase; take it off: openssl pkey -in OLD -out NEW");
                case String other -> throw new InvalidKeyException("a key of the form " + other + "; " + REMEDY);
            }));
        } catch (InvalidKeySpecException e) {
            throw new InvalidKeyException("it is the key of another certificate, or damaged", e);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new InvalidKeyException("the key is damaged; " + REMEDY, e);
        }
    }

    /** An element of DER with these parts in it. */
    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.write(tag);
        // Two bytes of length hold any key; DER wants the short form where it fits.
        int length = content.size();
        whole.writeBytes(switch (length >> 7) {
            case 0 -> new byte[]{(byte) length};
            case 1 -> new byte[]{(byte) 0x81, (byte) length};
            default -> new byte[]{(byte) 0x82, (byte) (length >> 8), (byte) length};
        });
        whole.writeBytes(content.toByteArray());
        return whole.toByteArray();
    }

    /** The object identifier of the curve, which SEC 1 keeps inside the key and PKCS#8 beside it. */
    private static byte[] curve(byte[] key) throws InvalidKeyException {
        ByteBuffer fields = content(ByteBuffer.wrap(key));
        while (fields.hasRemaining()) {
            boolean found = fields.get(fields.position()) == PARAMETERS;
            ByteBuffer field = content(fields);
            if (found) {
                byte[] curve = new byte[field.remaining()];
                field.get(curve);
                return curve;
            }
        }
        throw new InvalidKeyException("the key does not name its curve; " + REMEDY);
    }

    /** Steps over an element of DER and answers what it holds. */
    private static ByteBuffer content(ByteBuffer in) {
        in.get();
        int length = in.get() & 0xff;
        if (length >= 0x80) {
            int bytes = length & 0x7f;
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = (length << 8) | (in.get() & 0xff);
            }
        }
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }
}
