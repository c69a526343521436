package io.spillway.replication.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;

/**
 * Encrypts and authenticates the calls between two sites, and rejects replays, on any transport. Each call and each
 * response has its own key, derived by HMAC-SHA256, and a response is bound to its call. No clocks are compared: the
 * called site picks a random session number, and accepts each call of that session once.
 */
public final class PairKey {
    private static final int SALT_BYTES = 16;
    private static final int HEAD_BYTES = SALT_BYTES + 2 * Long.BYTES;
    /** The replay window covers several seconds of calls on a saturated link. */
    private static final int REPLAY_WINDOW = 1024;
    private static final HexFormat HEX = HexFormat.of();

    private final byte[] callKey;
    private final byte[] responseKey;
    private final byte[] ticketKey;
    private final SecureRandom random;
    /** The session number for incoming calls. It changes at each restart. */
    private final long session;
    private long highest;
    /** The latest call numbers received, indexed modulo the window, since concurrent calls may arrive out of order. */
    private final long[] received = new long[REPLAY_WINDOW];

    /** @param secret that both sites have */
    public PairKey(Secret secret, SecureRandom random) {
        byte[] shared = secret.reveal().getBytes(StandardCharsets.UTF_8);
        this.callKey = derive(shared, "call".getBytes(StandardCharsets.US_ASCII));
        this.responseKey = derive(shared, "answer".getBytes(StandardCharsets.US_ASCII));
        this.ticketKey = derive(shared, "door".getBytes(StandardCharsets.US_ASCII));
        this.random = random;
        this.session = random.nextLong();
    }

    static byte[] derive(byte[] key, byte[]... parts) {
        Mac mac = Digests.hmac(new SecretKeySpec(key, "HmacSHA256"));
        for (byte[] part : parts) {
            mac.update(part);
        }
        return mac.doFinal();
    }

    /** A call's position: the called site's session, and an increasing number. */
    record CallSequence(long session, long number) {}

    /**
     * A sealed call.
     *
     * @param head the input from which its keys are derived, with the secret
     * @param ticket authenticates it before its body is read
     */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    record Call(byte[] head, String ticket, SealedBlocks.Sealing sealed) {}

    Call seal(String path, CallSequence sequence, ByteBuffer... message) {
        byte[] head = ByteBuffer.allocate(HEAD_BYTES).put(salt()).putLong(sequence.session).putLong(sequence.number)
                .array();
        byte[] whole = join(head, path.getBytes(StandardCharsets.UTF_8));
        return new Call(whole, HEX.formatHex(head) + ":" + HEX.formatHex(derive(ticketKey, whole)),
                new SealedBlocks.Sealing(derive(callKey, whole), message));
    }

    /** Returns the call's head if its ticket was made with the shared secret for this path. */
    public Optional<byte[]> verifyTicket(String path, String ticket) {
        int colon = ticket.indexOf(':');
        try {
            if (colon != 2 * HEAD_BYTES) {
                return Optional.empty();
            }
            byte[] whole = join(HEX.parseHex(ticket.substring(0, colon)), path.getBytes(StandardCharsets.UTF_8));
            return MessageDigest.isEqual(derive(ticketKey, whole), HEX.parseHex(ticket.substring(colon + 1)))
                    ? Optional.of(whole)
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Records a call, and returns true only if it belongs to this session and is not a replay. */
    public synchronized boolean isNew(byte[] head) {
        ByteBuffer sequence = ByteBuffer.wrap(head, SALT_BYTES, 2 * Long.BYTES);
        if (sequence.getLong() != session) {
            return false;
        }
        long number = sequence.getLong();
        highest = Math.max(highest, number);
        int index = Math.floorMod(number, REPLAY_WINDOW);
        if (number <= highest - REPLAY_WINDOW || received[index] >= number) {
            return false;
        }
        received[index] = number;
        return true;
    }

    /** Returns whether the session is this site's own, which means that the site has called itself. */
    boolean isOwnSession(CallSequence sequence) {
        return sequence.session == session;
    }

    /** Returns the position at which a caller with an unknown session or a stale number must continue. */
    public synchronized CallSequence nextSequence() {
        return new CallSequence(session, highest + 1);
    }

    /** @throws SealException if it was not sealed with this key, or has another head */
    public ByteBuffer openCall(byte[] head, byte[] sealed) throws SealException {
        return SealedBlocks.open(derive(callKey, head), sealed, 0);
    }

    public byte[] sealAnswer(byte[] head, ByteBuffer... message) {
        byte[] salt = salt();
        return SealedBlocks.seal(derive(responseKey, head, salt), salt, message);
    }

    ByteBuffer openAnswer(Call to, byte[] sealed) throws SealException {
        if (sealed.length < SALT_BYTES) {
            throw new SealException("a response of " + sealed.length + " bytes is too short");
        }
        return SealedBlocks.open(derive(responseKey, to.head, Arrays.copyOf(sealed, SALT_BYTES)), sealed, SALT_BYTES);
    }

    private byte[] salt() {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return salt;
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }

    /** The message failed authentication with this pair's key. */
    public static final class SealException extends Exception {
        SealException(String message) {
            super(message);
        }
    }
}
