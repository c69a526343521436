package io.spillway.gateway.s3.auth;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

import io.spillway.cluster.api.digest.Digests;

/** The hashes of signed texts. */
final class Sha256 {
    private Sha256() {}

    /** Returns the text's SHA-256 in lower-case hex, treating each char as one byte. */
    static String hex(String text) {
        return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
