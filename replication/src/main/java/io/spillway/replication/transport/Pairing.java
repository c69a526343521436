package io.spillway.replication.transport;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import javax.crypto.KeyAgreement;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ClusterId;

/**
 * Establishes the shared secret of two sites. A one-time token authenticates them to each other. The secret itself
 * comes from an X25519 key agreement, so a token that leaks later, from shell history or an instance's user data, is
 * useless.
 */
public final class Pairing {
    private static final String CURVE = "X25519";

    private final KeyPair keyPair;

    public Pairing() {
        try {
            keyPair = KeyPairGenerator.getInstance(CURVE).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + CURVE, e);
        }
    }

    /**
     * A site's identity and public key.
     *
     * @param name the name that the peer is to use for it
     */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    public record Greeting(ClusterId id, String name, byte[] key) {}

    public byte[] key() {
        return keyPair.getPublic().getEncoded();
    }

    public Secret secretWith(byte[] theirs) {
        try {
            KeyAgreement agreement = KeyAgreement.getInstance(CURVE);
            agreement.init(keyPair.getPrivate());
            agreement.doPhase(KeyFactory.getInstance(CURVE).generatePublic(new X509EncodedKeySpec(theirs)), true);
            return new Secret(HexFormat.of().formatHex(PairKey.derive(agreement.generateSecret(), new byte[]{1})));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the other site sent an invalid public key", e);
        }
    }

    /** Generates 25 letters and digits in five groups, since an operator may have to type them. */
    public static String newToken(SecureRandom random) {
        String alphabet = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789";
        StringBuilder token = new StringBuilder();
        for (int i = 0; i < 25; i++) {
            token.append(i > 0 && i % 5 == 0 ? "-" : "").append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return token.toString();
    }
}
