package io.spillway.gateway.s3.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;

/** The key of one day, region and service, derived from a secret. */
final class SigningKey {
    private static final String HMAC = "HmacSHA256";

    private final SecretKeySpec key;

    private SigningKey(byte[] key) {
        this.key = new SecretKeySpec(key, HMAC);
    }

    static SigningKey derive(Secret secret, SignatureClaim.Scope scope) {
        SigningKey date = new SigningKey(("AWS4" + secret.reveal()).getBytes(StandardCharsets.UTF_8))
                .deriveNextKey(scope.date());
        return date.deriveNextKey(scope.region()).deriveNextKey(scope.service()).deriveNextKey(scope.terminator());
    }

    private SigningKey deriveNextKey(String text) {
        return new SigningKey(Digests.hmac(key).doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the signature in lower-case hex. The text is ASCII, except for header values in ISO 8859-1. */
    String sign(String stringToSign) {
        return HexFormat.of().formatHex(Digests.hmac(key).doFinal(stringToSign.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Checks the text's signature in constant time. */
    boolean isSignatureValid(String stringToSign, String signature) {
        return MessageDigest.isEqual(sign(stringToSign).getBytes(StandardCharsets.ISO_8859_1),
                signature.getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Caches derived signing keys, since four of a request's five HMACs are the same all day. Only verified scopes are
     * cached, so unauthenticated clients cannot fill the cache.
     */
    static final class Cache {
        /** Exceeds the number of keys used in a day. A full cache is cleared. */
        private static final int MAX_ENTRIES = 1024;

        private final Map<SignatureClaim.Scope, Derived> byScope = new ConcurrentHashMap<>();

        /** A signing key with its source secret, which may be replaced under the same key ID. */
        private record Derived(Secret from, SigningKey key) {}

        SigningKey of(AccessKey key, SignatureClaim.Scope scope) {
            Derived derived = byScope.get(scope);
            return derived != null && derived.from().equals(key.secret())
                    ? derived.key()
                    : SigningKey.derive(key.secret(), scope);
        }

        void put(AccessKey key, SignatureClaim.Scope scope, SigningKey signing) {
            Derived derived = byScope.get(scope);
            if (derived != null && derived.from().equals(key.secret())) {
                return;
            }
            if (byScope.size() >= MAX_ENTRIES) {
                byScope.clear();
            }
            byScope.put(scope, new Derived(key.secret(), signing));
        }
    }
}
