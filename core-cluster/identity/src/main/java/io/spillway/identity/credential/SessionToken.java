package io.spillway.identity.credential;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;

/**
 * A session token: issuer, claims and an HMAC of both. Sessions are not stored, so issuing one writes nothing, and any
 * node of either site can verify it. The session's secret key is a second HMAC, which the token does not reveal.
 *
 * @param issuer names the access key or role whose secret signs the token
 * @param claims JSON, parsed only after verification
 */
record SessionToken(String issuer, String claims) {
    private static final String HMAC = "HmacSHA256";

    /** Splits a token without verifying it. */
    static Optional<SessionToken> split(Secret token) {
        String[] parts = token.reveal().split("\\.", 4);
        try {
            return parts.length == 3
                    ? Optional.of(new SessionToken(decode(parts[0]), decode(parts[1])))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    Secret signedWith(Secret key) {
        return new Secret(body() + "." + hmac(key, "session token " + body()));
    }

    Secret secretKey(Secret key) {
        return new Secret(hmac(key, "session secret " + body()));
    }

    private String body() {
        return encode(issuer) + "." + encode(claims);
    }

    /** 160 bits, in the 40 characters that clients expect of a secret key. */
    static String hmac(Secret key, String text) {
        // The prefix keeps these apart from Signature Version 2 and 4 with the same secret.
        Mac mac = Digests.hmac(new SecretKeySpec(("STS" + key.reveal()).getBytes(StandardCharsets.UTF_8), HMAC));
        return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)), 0, 20);
    }

    private static String encode(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decode(String text) {
        return new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
    }
}
