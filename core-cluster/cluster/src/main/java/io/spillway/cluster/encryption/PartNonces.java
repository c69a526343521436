package io.spillway.cluster.encryption;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.stream.IntStream;

import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.Envelope;

/** The nonces of an upload's parts. With GCM each begins with its part's number, which authenticates their order. */
final class PartNonces {
    /** A multiple of three, so that the base64 forms can be joined and cut. */
    private static final int NONCE_BYTES = 9;
    private static final int NONCE_BASE64_LENGTH = NONCE_BYTES / 3 * 4;
    private static final SecureRandom RANDOM = new SecureRandom();

    private PartNonces() {}

    static String generate(CipherFormat format, int partNumber) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        if (format == CipherFormat.GCM) {
            ByteBuffer.wrap(nonce).putShort((short) partNumber);
        }
        return Base64.getEncoder().encodeToString(nonce);
    }

    /** Returns a part's nonce; empty for a single-part object. */
    static String of(Envelope envelope, int index) {
        return envelope.nonces().isEmpty()
                ? ""
                : envelope.nonces().substring(index * NONCE_BASE64_LENGTH, (index + 1) * NONCE_BASE64_LENGTH);
    }

    /** Whether there is a nonce for each part, in the order of the part numbers. */
    static boolean areValid(Envelope envelope, int parts) {
        ByteBuffer nonces = ByteBuffer.wrap(Base64.getDecoder().decode(envelope.nonces()));
        return nonces.limit() == parts * NONCE_BYTES && (envelope.format() == CipherFormat.CTR || IntStream.range(1,
                parts)
                .allMatch(part -> nonces.getShort((part - 1) * NONCE_BYTES) < nonces.getShort(part * NONCE_BYTES)));
    }
}
