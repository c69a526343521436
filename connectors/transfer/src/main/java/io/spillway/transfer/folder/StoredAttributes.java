package io.spillway.transfer.folder;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Extended attributes in user metadata. Metadata is text with case-insensitive names, so the mount stores a name in hex
 * and a value in Base64, after the {@code 0s} by which getfattr marks that encoding. s3fs stores all in one entry, as
 * URL-encoded JSON.
 */
public final class StoredAttributes {
    public static final String NAMESPACE = "user.";
    public static final String PREFIX = "xattr-";
    public static final String BASE64 = "0s";
    public static final String S3FS = "xattr";
    private static final Pattern ENTRY = Pattern.compile(PREFIX + "(?:(?!00)[0-9a-f]{2})++");
    /** s3fs escapes nothing inside its JSON. */
    private static final Pattern PAIR = Pattern.compile("\"([^\"\\x00]++)\":\"([^\"]*+)\"");

    private StoredAttributes() {}

    /** Returns the attributes by full name, skipping malformed ones. */
    public static SortedMap<String, byte[]> read(Map<String, String> metadata) {
        SortedMap<String, byte[]> all = new TreeMap<>();
        if (metadata.containsKey(S3FS)) {
            ofS3fs(metadata).forEach(pair -> put(all, pair.group(1), pair.group(2)));
        }
        metadata.forEach((entry, value) -> {
            if (value.startsWith(BASE64) && ENTRY.matcher(entry).matches()) {
                put(all, NAMESPACE + new String(HexFormat.of().parseHex(entry, PREFIX.length(), entry.length()), UTF_8),
                        value.substring(BASE64.length()));
            }
        });
        return all;
    }

    /** The entry of s3fs without one attribute. */
    public static String s3fsWithout(Map<String, String> metadata, String name) {
        return URLEncoder.encode(ofS3fs(metadata).filter(pair -> !pair.group(1).equals(name)).map(MatchResult::group)
                .collect(Collectors.joining(",", "{", "}")), UTF_8).replace("+", "%20");
    }

    private static Stream<MatchResult> ofS3fs(Map<String, String> metadata) {
        try {
            return PAIR.matcher(URLDecoder.decode(metadata.getOrDefault(S3FS, "").replace("+", "%2B"), UTF_8))
                    .results();
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    private static void put(Map<String, byte[]> all, String name, String base64) {
        try {
            all.put(name, Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException _) {
            // Clients may store any text under these names.
        }
    }
}
