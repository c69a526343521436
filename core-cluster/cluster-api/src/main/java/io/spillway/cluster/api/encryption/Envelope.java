package io.spillway.cluster.api.encryption;

import java.util.Optional;
import javax.crypto.SecretKey;

import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException.KeyRefused;
/**
 * The internal metadata that marks an object's stored bytes as ciphertext and holds its wrapped data key. See
 * docs/formats/server-side-encryption.md.
 *
 * @param nonces of all parts in order, in base64; empty if the object was written as one stream
 */
public record Envelope(Encryption encryption, KeyHolder holder, String wrappedKey, String nonces) {
    private static final String ATTRIBUTE = "sse";
    private static final String FORMAT = "1";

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
        if (!fields[0].equals(FORMAT)) {
            throw new IllegalStateException("this release cannot read encryption format " + fields[0] + "; upgrade it");
        }
        return new Envelope(Encryption.parse(fields[1]), KeyHolder.valueOf(fields[2]), fields[3], fields[4]);
    }

    /** Replaces or removes the envelope among these attributes. */
    public static ObjectAttributes replace(ObjectAttributes attributes, Optional<Envelope> envelope) {
        return envelope.isEmpty() && !isIn(attributes)
                ? attributes
                : attributes.withSystem(ATTRIBUTE, envelope.map(Envelope::text));
    }

    public String text() {
        return String.join(" ", FORMAT, encryption.text(), holder.name(), wrappedKey, nonces);
    }

    public Envelope withNonces(String ofParts) {
        return new Envelope(encryption, holder, wrappedKey, ofParts);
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
                    ? "The object was stored using a form of Server Side Encryption. The correct parameters must be provided to retrieve the object."
                    : "The encryption parameters are not applicable to this object.");
        }
        return needed
                ? Optional.of(DataKey.unwrap(given.get(), envelope.get().wrappedKey).orElseThrow(() -> new KeyRefused(
                        KeyRefused.Reason.DENIED,
                        "Requests specifying Server Side Encryption with Customer provided keys must provide the correct secret key.")))
                : Optional.empty();
    }

    /** The ID of the account key that the object depends on; empty if Vault or the customer holds the key. */
    public Optional<String> builtInKeyId() {
        return holder == KeyHolder.BUILT_IN ? Optional.of(wrappedKey.split(":", 2)[0]) : Optional.empty();
    }
}
