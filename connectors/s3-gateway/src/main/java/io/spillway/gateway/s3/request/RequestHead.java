package io.spillway.gateway.s3.request;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.gateway.s3.error.S3Exception;

/**
 * An unverified request line with its headers.
 *
 * @param method upper case
 * @param path the decoded bytes of the path
 */
@SuppressWarnings("ArrayRecordComponent") // the bytes are never compared nor changed
public record RequestHead(String method, byte[] path, Query query, Headers headers) {
    private static final String CRC32 = "x-amz-checksum-crc32";
    /** The AWS SDK for JavaScript puts this checksum in presigned PUT URLs, before it has seen the body. */
    private static final String EMPTY_BODY_CRC32 = "AAAAAA==";
    /** These stay in the query. The AWS SDK for Go capitalises the headers that it puts there in the same way. */
    private static final Set<String> SIGNATURE_PARAMETERS = Set.of("X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date",
            "X-Amz-Expires", "X-Amz-SignedHeaders", "X-Amz-Signature", "X-Amz-Content-Sha256", "X-Amz-Security-Token");

    /**
     * Decodes what the network library read.
     *
     * @param target of the request line, in origin form or absolute
     */
    public static RequestHead parse(String method, String target, Headers headers) throws S3Exception {
        String origin = originForm(target);
        int question = origin.indexOf('?');
        String rawPath = question < 0 ? origin : origin.substring(0, question);
        Query query = Query.parse(question < 0 ? "" : origin.substring(question + 1));
        return new RequestHead(method, PercentCoding.decode(rawPath, false), query, headers);
    }

    /** The path as it is signed: encoded once, nothing normalised, as S3 (and only S3) does. */
    public String canonicalPath() {
        return PercentCoding.encode(path, true);
    }

    /**
     * Returns the request with the headers in a presigned URL's query moved to its headers, which is how S3 reads them.
     */
    public RequestHead withHeadersOfQuery() throws S3Exception {
        Map<String, String> moved = new TreeMap<>();
        boolean placeholderChecksum = query.get(CRC32).equals(Optional.of(EMPTY_BODY_CRC32));
        for (String name : query.names()) {
            String header = name.toLowerCase(Locale.ROOT);
            if ((header.startsWith("x-amz-") && !SIGNATURE_PARAMETERS.contains(name)) || name.equals("content-type")
                    || name.equals("content-md5")) {
                String value = query.get(name).orElse("");
                if (!headers.get(header).orElse(value).equals(value)) {
                    throw S3Exception.invalidArgument(name, value, "The URL was signed for " + name + ": " + value
                            + ", but the request has the header " + name + ": " + headers.get(header).orElse(""));
                }
                moved.put(name, value);
            }
        }
        if (placeholderChecksum) {
            moved.remove(CRC32);
            moved.remove("x-amz-sdk-checksum-algorithm");
        }
        return moved.isEmpty()
                ? this
                : new RequestHead(method, path, query.without(moved.keySet()), headers.withOverrides(moved));
    }

    private static String originForm(String target) {
        int scheme = target.startsWith("http://") || target.startsWith("https://") ? target.indexOf("://") + 3 : -1;
        if (scheme < 0) {
            return target.isEmpty() ? "/" : target;
        }
        int path = target.indexOf('/', scheme);
        return path < 0 ? "/" : target.substring(path);
    }
}
