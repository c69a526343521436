package io.spillway.gateway.s3.object;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.storageclass.RequestedClass;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/** Builds the response headers that describe an object. */
public final class ObjectHeaders {
    /** S3 returns this for an object stored without a content type. */
    private static final String DEFAULT_TYPE = "binary/octet-stream";
    private static final String OVERRIDE = "response-";

    private static final String VERSION = "x-amz-version-id";
    private static final String EXPIRATION = "x-amz-expiration";

    private ObjectHeaders() {}

    /** Adds the version ID and expiration to a write's response. Like S3, it omits the null version. */
    public static S3Response withWriteHeaders(S3Response response, ObjectStat stat) {
        S3Response named = response.of(stat.publicId().filter(version -> !version.equals(VersionId.NULL)));
        return stat.expires().map(expires -> named.withHeader(EXPIRATION, formatExpiration(expires))).orElse(named);
    }

    /** S3 encodes the rule's id, which may hold any character. */
    private static String formatExpiration(Deadline expires) {
        return "expiry-date=\"" + HttpDates.formatForHeader(expires.at()) + "\", rule-id=\""
                + PercentCoding.encode(expires.rule()) + '"';
    }

    public static String quoteEtag(String etag) {
        return '"' + etag + '"';
    }

    /** Returns the headers for GET and HEAD, with the query's overrides applied. */
    static Map<String, String> of(ObjectStat stat, Query query) throws S3Exception {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("etag", quoteEtag(stat.etag()));
        headers.put("last-modified", HttpDates.formatForHeader(stat.modified()));
        stat.publicId().ifPresent(version -> headers.put(VERSION, version.toString()));
        stat.expires().ifPresent(expires -> headers.put(EXPIRATION, formatExpiration(expires)));
        headers.put("accept-ranges", "bytes");
        headers.put("content-type", DEFAULT_TYPE);
        headers.putAll(stat.attributes().visible().headers());
        headers.remove(RequestedClass.HEADER);
        for (String name : RequestAttributes.CONTENT_HEADERS) {
            String parameter = OVERRIDE + name;
            if (query.has(parameter)) {
                headers.put(name, encodeOverrideValue(parameter, query.get(parameter).orElse("")));
            }
        }
        stat.attributes().metadata().forEach((name, value) -> headers.put(RequestAttributes.METADATA + name,
                encodeRfc2047(value)));
        if (ImportedAttributes.hasLostMode(stat.attributes())) {
            headers.put("x-spillway-mode-lost", "true");
        }
        if (!stat.tags().equals(Tags.NONE)) {
            headers.put("x-amz-tagging-count", Integer.toString(stat.tags().pairs().size()));
        }
        headers.putAll(LockRules.toResponseHeaders(stat.lock()));
        if (!stat.storageClass().equals(ObjectStat.STANDARD)) {
            headers.put("x-amz-storage-class", stat.storageClass());
        }
        return headers;
    }

    /** The checksums with their type; S3 gives them with a whole object only. */
    public static Map<String, String> checksumHeaders(List<Checksum> checksums, int parts) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (Checksum checksum : checksums) {
            headers.put(ChecksumNames.headerName(checksum.algorithm()), ChecksumNames.encode(checksum, parts));
            headers.put("x-amz-checksum-type", checksum.kind().name());
        }
        return headers;
    }

    private static String encodeOverrideValue(String parameter, String value) throws S3Exception {
        if (value.chars().anyMatch(c -> c < 0x20 || c == 0x7f)) {
            throw S3Exception.invalidArgument(parameter, "", "A header's value cannot hold control characters");
        }
        // Each UTF-8 byte becomes one char, which is sent as one byte.
        return new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Encodes a non-ASCII metadata value by RFC 2047, as S3 does. */
    static String encodeRfc2047(String value) {
        if (RequestAttributes.isAscii(value)) {
            return value;
        }
        return "=?UTF-8?B?" + Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)) + "?=";
    }
}
