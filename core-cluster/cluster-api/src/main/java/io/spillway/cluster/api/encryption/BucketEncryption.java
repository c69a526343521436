package io.spillway.cluster.api.encryption;

import java.util.Optional;

import io.spillway.cluster.api.object.Encryption;
/**
 * A bucket's encryption configuration.
 *
 * @param byDefault for new objects that request no encryption
 * @param blocksCustomerKeys whether new SSE-C objects are refused
 */
public record BucketEncryption(Optional<Encryption> byDefault, boolean blocksCustomerKeys) {
    /** The kind of the bucket's settings document. */
    public static final String KIND = "encryption";
    public static final BucketEncryption NONE = new BucketEncryption(Optional.empty(), false);

    public static BucketEncryption parse(String document) {
        String[] fields = document.split(" ", -1);
        return new BucketEncryption(Optional.of(fields[0]).filter(text -> !text.isEmpty()).map(Encryption::parse),
                Boolean.parseBoolean(fields[1]));
    }

    public String document() {
        return byDefault.map(Encryption::text).orElse("") + " " + blocksCustomerKeys;
    }
}
