package io.spillway.keys;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.KeyAgreement;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

import io.spillway.cluster.api.digest.Digests;

/**
 * The private recovery key, which the operator keeps and the appliance does not. Keys are wrapped with its public key,
 * using ephemeral X25519, HKDF-SHA256 and AES-256-GCM.
 */
public final class RecoveryKey {
    private static final int KEY_BYTES = 32;
    /** The length of the appended checksum, which distinguishes a typing error from a wrong key. */
    private static final int CHECK_BYTES = 3;
    private static final String BASE32_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int GROUP_LENGTH = 4;
    /** The time of parsing grows with the square of the length. */
    private static final int MAX_PARSED_CHARS = 4096;
    /** A word processor adds dashes, spaces and quotes of its own, and invisible marks such as soft hyphens. */
    private static final String SEPARATORS = "\\s\\p{Z}\\p{Pd}\\u2212\\p{Cf}\\p{Pi}\\p{Pf}\"'";
    private static final Pattern FOREIGN = Pattern.compile("[^A-Za-z2-7" + SEPARATORS + "]");
    private static final String MASTER_DERIVATION_LABEL = "spillway recovery of master key 1";
    private static final BigInteger BASE_POINT = BigInteger.valueOf(9);

    private final byte[] secret;

    private RecoveryKey(byte[] secret) {
        this.secret = secret;
    }

    /** Derives the substitute keys used until the operator has a recovery key, with the current one first. */
    public static List<RecoveryKey> derivedFrom(MasterKey master) {
        return master.derive(MASTER_DERIVATION_LABEL).stream().map(RecoveryKey::new).toList();
    }

    /** Derives the fallback recovery keys from a copy of master.key. */
    public static List<RecoveryKey> derivedFrom(Path masterKey, MasterKeySource source) throws IOException {
        return MasterKey.derive(masterKey, source, MASTER_DERIVATION_LABEL).stream().map(RecoveryKey::new).toList();
    }

    public static RecoveryKey create(SecureRandom random) {
        byte[] secret = new byte[KEY_BYTES];
        random.nextBytes(secret);
        return new RecoveryKey(secret);
    }

    /**
     * Reads what {@link #text} wrote, in capitals or not, with or without its dashes.
     *
     * @throws IllegalArgumentException if it was written wrongly; the message never repeats it
     */
    public static RecoveryKey parse(String written) {
        if (written.startsWith("{\\rtf") || written.startsWith("%PDF-")) {
            throw new IllegalArgumentException("this is a formatted document; save the recovery key as plain text");
        }
        if (written.length() > MAX_PARSED_CHARS) {
            throw new IllegalArgumentException("a recovery key has 14 groups of 4 letters; this is far longer");
        }
        Matcher foreign = FOREIGN.matcher(written);
        if (foreign.find()) {
            int point = written.codePointAt(foreign.start());
            throw new IllegalArgumentException(
                    "a recovery key has the letters A to Z and the digits 2 to 7 only; character %d is %s".formatted(
                            foreign.start() + 1, point >= '0' && point <= '9'
                                    ? "the digit " + (char) point
                                    : "U+%04X %s".formatted(point, Character.getName(point))));
        }
        String letters = written.replaceAll("[" + SEPARATORS + "]", "").toUpperCase(Locale.ROOT);
        BigInteger number = BigInteger.ZERO;
        for (int at = 0; at < letters.length(); at++) {
            number = number.shiftLeft(5).add(BigInteger.valueOf(BASE32_ALPHABET.indexOf(letters.charAt(at))));
        }
        if (letters.length() != (KEY_BYTES + CHECK_BYTES) * 8 / 5) {
            throw new IllegalArgumentException("a recovery key has 14 groups of 4 letters; this has "
                    + letters.length() + " letters");
        }
        byte[] all = toFixedLength(number, KEY_BYTES + CHECK_BYTES);
        byte[] secret = Arrays.copyOf(all, KEY_BYTES);
        if (!Arrays.equals(all, KEY_BYTES, all.length, checksum(secret), 0, CHECK_BYTES)) {
            throw new IllegalArgumentException("a letter of the recovery key is wrong or in the wrong place");
        }
        return new RecoveryKey(secret);
    }

    /** Returns the key in base32, in groups of four characters. */
    public String text() {
        BigInteger number = new BigInteger(1,
                ByteBuffer.allocate(KEY_BYTES + CHECK_BYTES).put(secret).put(checksum(secret)).array());
        StringBuilder text = new StringBuilder();
        for (int left = (KEY_BYTES + CHECK_BYTES) * 8 / 5 - 1; left >= 0; left--) {
            text.append(BASE32_ALPHABET.charAt(number.shiftRight(5 * left).intValue() & 31));
            if (left > 0 && left % GROUP_LENGTH == 0) {
                text.append('-');
            }
        }
        return text.toString();
    }

    /** Shows only the public key. */
    @Override
    public String toString() {
        return "recovery key of " + publicHalf();
    }

    public RecoveryPublicKey publicHalf() {
        return new RecoveryPublicKey(HexFormat.of().formatHex(sharedSecret(BASE_POINT)));
    }

    /** Derives the secret that signs key backups. It cannot be derived from the public key. */
    public byte[] signingSecret() {
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(HKDFParameterSpec.ofExtract().addIKM(secret)
                    .thenExpand("spillway recovery signing 1".getBytes(StandardCharsets.US_ASCII), KEY_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK 25 has HKDF-SHA256", e);
        }
    }

    /**
     * Unwraps a secret.
     *
     * @throws IllegalArgumentException if it was wrapped with another key or for another purpose
     */
    public byte[] unwrap(byte[] wrapped, String purpose) {
        byte[] ephemeral = Arrays.copyOf(wrapped, KEY_BYTES);
        try {
            return crypt(Cipher.DECRYPT_MODE, deriveWrappingKey(sharedSecret(fromLittleEndian(ephemeral)), ephemeral,
                    publicHalf()), purpose,
                    Arrays.copyOfRange(wrapped, KEY_BYTES, wrapped.length));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("it was wrapped for another recovery key", e);
        }
    }

    /** The public recovery key, which the appliance stores. It can wrap but not unwrap. */
    public record RecoveryPublicKey(String hex) {
        /** Returns a short prefix that identifies the recovery key. */
        public String fingerprint() {
            return hex.substring(0, 16);
        }

        public byte[] wrap(byte[] clear, String purpose, SecureRandom random) {
            RecoveryKey ephemeral = create(random);
            byte[] own = HexFormat.of().parseHex(ephemeral.publicHalf().hex());
            try {
                byte[] sealed = crypt(Cipher.ENCRYPT_MODE,
                        deriveWrappingKey(ephemeral.sharedSecret(fromLittleEndian(HexFormat.of().parseHex(hex))), own,
                                this),
                        purpose, clear);
                return ByteBuffer.allocate(own.length + sealed.length).put(own).put(sealed).array();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("a key cannot be wrapped", e);
            }
        }

        @Override
        public String toString() {
            return hex;
        }
    }

    /** Computes the X25519 shared secret with a public key. */
    private byte[] sharedSecret(BigInteger other) {
        try {
            KeyFactory keys = KeyFactory.getInstance("X25519");
            PrivateKey own = keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, secret));
            PublicKey theirs = keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, other));
            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(own);
            agreement.doPhase(theirs, true);
            return agreement.generateSecret();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("this is not a valid public recovery key", e);
        }
    }

    /** Derives a single-use key, which makes a constant nonce safe. */
    private static SecretKey deriveWrappingKey(byte[] shared, byte[] ephemeral, RecoveryPublicKey recovery)
            throws GeneralSecurityException {
        byte[] purpose = ("spillway recovery 1 " + recovery).getBytes(StandardCharsets.US_ASCII);
        return KDF.getInstance("HKDF-SHA256").deriveKey("AES",
                HKDFParameterSpec.ofExtract().addIKM(shared).addSalt(ephemeral).thenExpand(purpose, KEY_BYTES));
    }

    private static byte[] crypt(int mode, SecretKey key, String purpose, byte[] bytes)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(128, new byte[12]));
        cipher.updateAAD(purpose.getBytes(StandardCharsets.UTF_8));
        return cipher.doFinal(bytes);
    }

    /** Decodes a little-endian number, as in RFC 7748. */
    private static BigInteger fromLittleEndian(byte[] littleEnd) {
        byte[] turned = new byte[littleEnd.length];
        for (int i = 0; i < turned.length; i++) {
            turned[i] = littleEnd[littleEnd.length - 1 - i];
        }
        return new BigInteger(1, turned);
    }

    private static byte[] toFixedLength(BigInteger number, int length) {
        byte[] bytes = number.toByteArray();
        byte[] fixed = new byte[length];
        int from = Math.max(0, bytes.length - length);
        System.arraycopy(bytes, from, fixed, length - (bytes.length - from), bytes.length - from);
        return fixed;
    }

    private static byte[] checksum(byte[] secret) {
        return Arrays.copyOf(Digests.sha256().digest(secret), CHECK_BYTES);
    }
}
