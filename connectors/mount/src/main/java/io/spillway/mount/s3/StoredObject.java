package io.spillway.mount.s3;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.transfer.folder.ForeignEntry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An object as HEAD or a listing describes it.
 *
 * @param etag {@link Bucket#ABSENT} for a common prefix that has no marker
 * @param headers content and encryption headers, which a rewrite sends again; a listing gives only the type of an empty
 *     object
 * @param place local, both or remote; only a listing gives it
 * @param modeLost whether it was imported with a mode, which a client has since dropped
 */
public record StoredObject(String key, long size, String etag, Instant modified, Map<String, String> metadata,
        Map<String, String> headers, String place, boolean modeLost) {
    static final String META = "x-amz-meta-";
    private static final Set<String> PRESERVED_HEADERS = Set.of("content-type", "content-encoding", "content-language",
            "content-disposition", "cache-control", "expires", "x-amz-website-redirect-location",
            "x-amz-server-side-encryption",
            "x-amz-server-side-encryption-aws-kms-key-id");

    static StoredObject of(String key, Connection head) {
        Map<String, String> metadata = new HashMap<>();
        Map<String, String> headers = new HashMap<>();
        head.headers.forEach((name, value) -> {
            if (name.startsWith(META)) {
                metadata.put(name.substring(META.length()), value);
            } else if (PRESERVED_HEADERS.contains(name)) {
                headers.put(name, value);
            }
        });
        return new StoredObject(key, Long.parseLong(head.headers.getOrDefault("content-length", "0")),
                head.header("etag"),
                DateTimeFormatter.RFC_1123_DATE_TIME.parse(head.header("last-modified"), Instant::from), metadata,
                headers, "", head.headers.containsKey("x-spillway-mode-lost"));
    }

    static StoredObject of(String key, Xml listed) {
        Map<String, String> metadata = new HashMap<>();
        listed.child("Metadata").children()
                .forEach(entry -> metadata.put(entry.decoded("Name"), entry.decoded("Value")));
        // HEAD has whole seconds, and a file's time must not depend on which request found it.
        Instant modified = listed.has("LastModified")
                ? Instant.parse(listed.text("LastModified")).truncatedTo(ChronoUnit.SECONDS)
                : Instant.EPOCH;
        return new StoredObject(key, listed.has("Size") ? Long.parseLong(listed.text("Size")) : 0, listed.text("ETag"),
                modified, metadata,
                listed.has("ContentType") ? Map.of("content-type", listed.decoded("ContentType")) : Map.of(),
                listed.text("Place"), listed.has("ModeLost"));
    }

    public Optional<ForeignEntry> foreign() {
        return ForeignEntry.of(key, size, headers, metadata);
    }

    /** The request headers that store these headers and this user metadata. */
    public static Map<String, String> requestHeaders(Map<String, String> headers, Map<String, String> metadata) {
        Map<String, String> all = new HashMap<>(headers);
        metadata.forEach((name, value) -> all.put(META + name, new String(value.getBytes(UTF_8), ISO_8859_1)));
        return all;
    }
}
