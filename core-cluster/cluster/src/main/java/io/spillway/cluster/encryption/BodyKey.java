package io.spillway.cluster.encryption;

import javax.crypto.SecretKey;

import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.Envelope;
/**
 * The key and nonce for one body. Never encrypt a second body with it.
 *
 * @param nonce of a part; empty for a whole object, whose key is used once
 */
public record BodyKey(Envelope envelope, SecretKey key, String nonce) {
    public CipherFormat format() {
        return envelope.format();
    }
}
