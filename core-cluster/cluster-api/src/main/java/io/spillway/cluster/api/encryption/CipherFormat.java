package io.spillway.cluster.api.encryption;

import java.util.Arrays;

/**
 * How a body is encrypted: an object that was written as one stream, or a part. See
 * docs/internals/formats/server-side-encryption.md.
 */
public enum CipherFormat {
    /** AES-CTR keeps the length, and authenticates nothing. No new object or upload gets this format. */
    CTR("1", DataKey.BYTES, 0),
    /** AES-GCM appends an authentication tag to each block. */
    GCM("2", 2 * DataKey.BYTES, 16);

    /**
     * The plaintext bytes of a block, as in encrypted targets. Larger blocks would delay the JIT compiler, which counts
     * calls before it uses AES instructions.
     */
    public static final int BLOCK_BYTES = 16 << 10;

    private final String number;
    private final int keyBytes;
    private final int tagBytes;

    CipherFormat(String number, int keyBytes, int tagBytes) {
        this.number = number;

        this.keyBytes = keyBytes;
        this.tagBytes = tagBytes;
    }

    static CipherFormat parse(String number) {
        return Arrays.stream(values()).filter(format -> format.number.equals(number)).findFirst().orElseThrow(
                () -> new IllegalStateException(
                        "this release cannot read encryption format " + number + "; upgrade it"));
    }

    String number() {
        return number;
    }

    /**
     * The length of a data key. Every key holder authenticates it, so a key does not work under another format's
     * number.
     */
    public int keyBytes() {
        return keyBytes;
    }

    public int tagBytes() {
        return tagBytes;
    }

    public long storedLength(long plain) {
        return plain + tagBytes * Math.ceilDiv(plain, BLOCK_BYTES);
    }

    /** Reverses {@link #storedLength}. For a length that ends inside a block, the result is up to a tag too low. */
    public long plainLength(long stored) {
        return stored - tagBytes * Math.ceilDiv(stored, BLOCK_BYTES + tagBytes);
    }
}
