package io.spillway.transfer.s3;

import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.cluster.api.digest.Digests;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A version or delete marker as the source lists it.
 *
 * @param id empty in a bucket that never had versions
 * @param etag without quotes; empty for a delete marker
 */
record SourceVersion(String key, Optional<String> id, Instant modified, long size, String etag, boolean marker,
        boolean latest, String storageClass) {
    private static final Pattern MD5_ETAG = Pattern.compile("[0-9a-fA-F]{32}");
    private static final Pattern LEGAL_ETAG = Pattern.compile("[!#-~]{1,128}");

    boolean hasMd5Etag() {
        return MD5_ETAG.matcher(etag).matches();
    }

    /** The number of parts that a multipart ETag names; 0 for any other. */
    int parts() {
        return etag.matches("[0-9a-fA-F]{32}-[1-9]\\d{0,4}")
                ? Integer.parseInt(etag.substring(etag.indexOf('-') + 1))
                : 0;
    }

    /** The ETag of its copy. One that HTTP does not allow is replaced, by a value that no client takes for an MD5. */
    String storedEtag() {
        return marker || LEGAL_ETAG.matcher(etag).matches()
                ? etag
                : HexFormat.of().formatHex(Digests.md5().digest((etag + modified + size).getBytes(UTF_8))) + "-1";
    }

    /** Returns whether a response's ETag is consistent with this version. */
    boolean matchesEtag(String answered) {
        return etag.isEmpty() || answered.isEmpty()
                || etag.replace("W/", "").equalsIgnoreCase(answered.replace("W/", ""));
    }

    SourceVersion withoutId() {
        return new SourceVersion(key, Optional.empty(), modified, size, etag, marker, latest, storageClass);
    }

    @Override
    public String toString() {
        return (marker ? "delete marker" : "version") + id.map(text -> " " + text).orElse("") + " of " + modified;
    }
}
