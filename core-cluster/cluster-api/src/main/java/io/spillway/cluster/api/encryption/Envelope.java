package io.spillway.cluster.api.encryption;

import java.util.List;
import java.util.Optional;
import javax.crypto.SecretKey;

import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException.KeyRefused;
/**
 * The internal metadata that marks an object's stored bytes as ciphertext and holds its wrapped data key. See
 * docs/internals/formats/server-side-encryption.md.
 *
 * @param nonces of all parts in order, in base64; empty if the object was written as one stream
 */
public record Envelope(CipherFormat format, Encryption encryption, KeyHolder holder, String wrappedKey, String nonces) {
    private static final String ATTRIBUTE = "sse";

    /** Who can unwrap the data key. The names are stored. */
    public enum KeyHolder {
        BUILT_IN, VAULT, CUSTOMER
    }

    public static boolean isIn(ObjectAttributes attributes) {
        return attributes.system(ATTRIBUTE).isPresent();
    }

    /** Returns the envelope of an object; empty if it is stored as plaintext. */
    public static Optional<Envelope> of(ObjectAttributes attributes) {
        return attributes.system(ATTRIBUTE).map(Envelope::parse);
    }

    public static Envelope parse(String text) {
        String[] fields = text.split(" ", -1);
        return new Envelope(CipherFormat.parse(fields[0]), Encryption.parse(fields[1]), KeyHolder.valueOf(fields[2]),
                fields[3], fields[4]);
    }

    /** The length of an object's stored bytes: its size and any authentication tags. */
    public static long storedSize(ObjectAttributes attributes, long size, List<Long> partSizes) {
        return of(attributes).map(envelope -> size + envelope.bodyLengths(size, partSizes).stream()
                .mapToLong(body -> envelope.format.storedLength(body) - body).sum()).orElse(size);
    }

    public static long storedSize(ObjectStat object) {
        return storedSize(object.attributes(), object.size(), object.partSizes());
    }

    /** The stored length of a part of the upload with these attributes. */
    public static long storedPartSize(ObjectAttributes upload, long size) {
        return storedSize(upload, size, List.of(size));
    }

    /** The lengths that were encrypted separately. A copy or an import keeps a part layout, but is one body. */
    public List<Long> bodyLengths(long size, List<Long> partSizes) {
        return nonces.isEmpty() ? List.of(size) : partSizes;
    }

    /** Replaces or removes the envelope among these attributes. */
    public static ObjectAttributes replace(ObjectAttributes attributes, Optional<Envelope> envelope) {
        return envelope.isEmpty() && !isIn(attributes)
                ? attributes
                : attributes.withSystem(ATTRIBUTE, envelope.map(Envelope::text));
    }

    public String text() {
        return String.join(" ", format.number(), encryption.text(), holder.name(), wrappedKey, nonces);
    }

    public Envelope withNonces(String ofParts) {
        return new Envelope(format, encryption, holder, wrappedKey, ofParts);
    }

    /**
     * Checks a request's customer key against an object.
     *
     * @return the data key of an SSE-C object; empty for any other
     * @throws KeyRefused if the key is missing, wrong, or given for an object that needs none
     */
    public static Optional<SecretKey> checkCustomerKey(Optional<Envelope> envelope, Optional<SecretKey> given)
            throws KeyRefused {
        boolean needed = envelope.isPresent() && envelope.get().holder == KeyHolder.CUSTOMER;
        if (needed != given.isPresent()) {
            throw new KeyRefused(KeyRefused.Reason.INVALID, needed
                    ? "The object was stored using a form of Server Side Encryption. The correct parameters must be"
                            + " provided to retrieve the object."
                    : "The encryption parameters are not applicable to this object.");
        }
        return needed
                ? Optional.of(DataKey.unwrap(given.get(), envelope.get().wrappedKey).orElseThrow(() -> new KeyRefused(
                        KeyRefused.Reason.DENIED,
                        "Requests specifying Server Side Encryption with Customer provided keys must provide the"
                                + " correct secret key.")))
                : Optional.empty();
    }

    /** The ID of the account key that the object depends on; empty if Vault or the customer holds the key. */
    public Optional<String> builtInKeyId() {
        return holder == KeyHolder.BUILT_IN ? Optional.of(wrappedKey.split(":", 2)[0]) : Optional.empty();
    }
}
