package io.spillway.membership;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;

import io.spillway.cluster.link.NodeAddress;

/**
 * A single-use join token, written as {@code HOST:PORT/...}, with a CA fingerprint and a secret.
 *
 * @param node the inviting node
 * @param authority the fingerprint of the cluster's CA
 */
@SuppressWarnings("ArrayRecordComponent") // compared by matches alone
record Invitation(NodeAddress node, byte[] authority, byte[] secret) {
    private static final int LENGTH = 16;

    static Invitation generate(NodeAddress node, byte[] authority, SecureRandom random) {
        byte[] secret = new byte[LENGTH];
        random.nextBytes(secret);
        return new Invitation(node, authority, secret);
    }

    static Invitation parse(String token) {
        int slash = token.lastIndexOf('/');
        try {
            byte[] both = Base64.getUrlDecoder().decode(token.substring(slash + 1).strip());
            if (slash > 0 && both.length == 2 * LENGTH) {
                return new Invitation(NodeAddress.parse(token.substring(0, slash).strip()),
                        Arrays.copyOf(both, LENGTH), Arrays.copyOfRange(both, LENGTH, 2 * LENGTH));
            }
        } catch (IllegalArgumentException _) {
            // The message below says more.
        }
        throw new IllegalArgumentException("\"" + token
                + "\" is not a valid invitation; copy all of what \"spillway node invite\" prints on a node of"
                + " the cluster");
    }

    boolean matches(byte[] given) {
        return MessageDigest.isEqual(secret, given);
    }

    @Override
    public String toString() {
        byte[] both = Arrays.copyOf(authority, 2 * LENGTH);
        System.arraycopy(secret, 0, both, LENGTH, LENGTH);
        return node + "/" + Base64.getUrlEncoder().withoutPadding().encodeToString(both);
    }
}
