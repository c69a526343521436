package io.spillway.cloud.api;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a target is, apart from how it is reached and paid for: credentials, classes and time-outs may change, and so
 * may the endpoint, if the fingerprint is pinned. Pointers and garbage notes carry the fingerprint, and are never used
 * on a target with another.
 *
 * @param kind of target, as in {@code target add --type}
 * @param endpoint where the service is; empty for the kind's own (AWS), or for a folder
 * @param container the bucket; for a folder the id in its identity file, which moves with it
 * @param prefix of our keys in it, empty or ending with a slash
 * @param pinned the fingerprint that it had before its endpoint changed
 */
public record TargetIdentity(String kind, String endpoint, String container, String prefix, Optional<String> pinned) {
    /** The kind whose requests cost nothing. */
    public static final String FOLDER = "directory";
    /** 128 bits, as 32 hex digits: enough that no two targets share one by chance. */
    private static final int FINGERPRINT_BYTES = 16;
    private static final String PAIR = "pair";

    public TargetIdentity(String kind, String endpoint, String container, String prefix) {
        this(kind, endpoint, container, prefix, Optional.empty());
    }

    /** Returns a pair's identity from its members' fingerprints. An unknown member's fingerprint is empty. */
    public static TargetIdentity pair(String first, String second) {
        return new TargetIdentity(PAIR, "", first + "+" + second, "");
    }

    /**
     * Whether a pointer's fingerprint matches this target. If one member of a pair is unknown, only the other is
     * compared.
     */
    public boolean is(String pointed) {
        String own = fingerprint();
        return own.equals(pointed) || (kind.equals(PAIR) && (own.startsWith("+") && pointed.endsWith(own)
                || own.endsWith("+") && pointed.startsWith(own)));
    }

    public boolean isFolder() {
        return kind.equals(FOLDER);
    }

    @Override
    public String toString() {
        return "the " + kind + " target " + container + (prefix.isEmpty() ? "" : "/" + prefix)
                + (endpoint.isEmpty() ? "" : " at " + endpoint);
    }

    /** Returns a hash of the identity, or for a pair both members' fingerprints joined by a plus. */
    public String fingerprint() {
        if (kind.equals(PAIR)) {
            return container;
        }
        if (pinned.isPresent()) {
            return pinned.get();
        }
        // Length prefixes keep the concatenation unambiguous.
        String text = Stream.of("spillway-target-1", kind, endpoint, container, prefix)
                .map(field -> field.length() + ":" + field).collect(Collectors.joining(","));
        RunningChecksum sum = RunningChecksum.of(Checksum.Algorithm.SHA256);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        sum.update(bytes, 0, bytes.length);
        return HexFormat.of().formatHex(sum.digest(), 0, FINGERPRINT_BYTES);
    }
}
