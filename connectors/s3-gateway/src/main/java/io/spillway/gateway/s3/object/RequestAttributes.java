package io.spillway.gateway.s3.object;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.text.EncodedWords;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.Preconditions;

/** Parses the attributes and conditions of a write request. */
public final class RequestAttributes {
    public static final String METADATA_DIRECTIVE = "x-amz-metadata-directive";
    public static final String WEBSITE_REDIRECT = "x-amz-website-redirect-location";
    static final String METADATA = "x-amz-meta-";
    static final List<String> CONTENT_HEADERS = List.of("content-type", "cache-control", "content-disposition",
            "content-encoding", "content-language", "expires");
    /** S3's limit on the bytes of all names and values of user metadata together. */
    private static final int MAX_METADATA_BYTES = 2048;
    /** Matches the size limit of a request's headers. */
    private static final int MAX_IMPORTED_BYTES = 16 << 10;
    private static final String IF_VERSIONED = "x-spillway-if-versioned";
    private static final String STORAGE_POLICY = "x-spillway-storage-policy";

    private RequestAttributes() {}

    /** Parses a write's attributes. The existing object is read only if they exceed S3's limits. */
    public static ObjectAttributes of(S3Call call, ObjectReader objects) throws S3Exception, ObjectStoreException {
        try {
            return of(call.headers(), ObjectAttributes.NONE);
        } catch (S3Exception e) {
            // The write is not authorised yet, so other accounts learn nothing about the object.
            if (call.request().principal().isAnonymous() || !call.account().equals(call.owner())) {
                throw e;
            }
            try {
                return of(call.headers(),
                        objects.stat(call.systemContext(), ObjectRef.current(call.bucket(), call.key())).attributes());
            } catch (ObjectStoreException _) {
                throw e;
            }
        }
    }

    /**
     * @param former the attributes of the replaced object. If imported ones exceed S3's limits, the rewrite may keep
     *     them
     */
    static ObjectAttributes of(Headers headers, ObjectAttributes former) throws S3Exception {
        return new ObjectAttributes(contentHeaders(headers, former), withinLimit(parseUserMetadata(headers), former));
    }

    /** The storage policy asked for. */
    public static Optional<StoragePolicyName> storagePolicy(Headers headers) throws S3Exception {

        Optional<String> policy = headers.getSingleValue(STORAGE_POLICY);
        try {
            return policy.map(StoragePolicyName::new);
        } catch (IllegalArgumentException e) {
            throw S3Exception.invalidArgument(STORAGE_POLICY, policy.orElse(""), String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether the directive header is REPLACE rather than COPY. */
    public static boolean isReplaceDirective(Headers headers, String directive) throws S3Exception {
        return switch (headers.getSingleValue(directive).orElse("COPY")) {
            case "COPY" -> false;
            case "REPLACE" -> true;
            case String other -> throw S3Exception.invalidArgument(directive, other,
                    directive + " is COPY or REPLACE, not " + other);
        };
    }

    /** Rejects any bucket namespace other than {@code global}. */
    public static void requireOrdinaryBucket(Headers headers) throws S3Exception {

        requireOneOf(headers, "x-amz-bucket-namespace", "global");
    }

    private static void requireOneOf(Headers headers, String name, String... harmless) throws S3Exception {
        Optional<String> given = headers.getSingleValue(name);
        if (given.isPresent() && !List.of(harmless).contains(given.get())) {
            throw S3Exception.notImplemented(name + ": " + given.get()).withDetail("Header", name);
        }
    }

    private static Map<String, String> contentHeaders(Headers headers, ObjectAttributes former) throws S3Exception {
        Map<String, String> kept = new TreeMap<>();
        for (String name : CONTENT_HEADERS) {
            String value = headers.get(name).orElse("");
            if (name.equals("content-encoding")) {
                value = withoutAwsChunked(value);
            }
            if (!value.isEmpty()) {
                kept.put(name, requireBytes(name, value));
            }
        }
        Optional<String> redirect = headers.getSingleValue(WEBSITE_REDIRECT);
        if (redirect.isPresent()) {
            if (!redirect.get().equals(former.headers().get(WEBSITE_REDIRECT))
                    && (!redirect.get().matches("(/|https?://)[ -~\\x80-\\xff]*")
                            || redirect.get().length() > MAX_METADATA_BYTES)) {
                throw new S3Exception(S3ErrorCode.INVALID_REDIRECT_LOCATION,
                        "The website redirect location must have a prefix of 'http://' or 'https://' or '/',"
                                + " and at most 2 KiB.");
            }
            kept.put(WEBSITE_REDIRECT, redirect.get());
        }
        return kept;
    }

    /** Removes {@code aws-chunked}, which describes the transfer and not the object. */
    private static String withoutAwsChunked(String encodings) {
        return Arrays.stream(encodings.split(",", -1))
                .filter(encoding -> !encoding.isBlank() && !encoding.strip().equals("aws-chunked"))
                .collect(Collectors.joining(",")).strip();
    }

    /** Bytes are kept as they come, as in MinIO and Ceph. Only a value from the query can hold anything else. */
    private static String requireBytes(String name, String value) throws S3Exception {
        if (value.chars().anyMatch(c -> c > 0xff)) {
            throw S3Exception.invalidArgument(name, "", "The header " + name
                    + " holds characters that are not ASCII; encode them as RFC 2047 or RFC 8187 says");
        }
        return value;
    }

    static Map<String, String> parseUserMetadata(Headers headers) throws S3Exception {
        Map<String, String> metadata = new TreeMap<>();

        for (String header : headers.names().tailSet(METADATA)) {
            if (!header.startsWith(METADATA)) {
                break;
            }
            metadata.put(header.substring(METADATA.length()), utf8(header, headers.get(header).orElse("")));
        }
        return metadata;
    }

    /** Measures values after decoding, so that metadata returned by HEAD can be sent back. */
    private static int userMetadataBytes(Map<String, String> metadata) {
        int bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            String value = entry.getValue();
            // Only the canonical encoding counts as decoded, so padding cannot evade the limit.
            bytes += entry.getKey().length()
                    + EncodedWords.decode(value).filter(text -> ObjectHeaders.encodeRfc2047(text).equals(value))
                            .orElse(value).getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    static Map<String, String> withinLimit(Map<String, String> metadata, ObjectAttributes former) throws S3Exception {
        if (userMetadataBytes(metadata) > (userMetadataBytes(former.metadata()) > MAX_METADATA_BYTES
                ? MAX_IMPORTED_BYTES
                : MAX_METADATA_BYTES)) {
            throw new S3Exception(S3ErrorCode.METADATA_TOO_LARGE,
                    "Your metadata headers exceed the maximum allowed metadata size")
                    .withDetail("MaxSizeAllowed", Integer.toString(MAX_METADATA_BYTES));
        }
        return metadata;
    }

    /** Decodes a UTF-8 header value. Responses return it encoded by RFC 2047. */
    private static String utf8(String header, String value) throws S3Exception {
        if (isAscii(value)) {
            return value;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1))).toString();
        } catch (CharacterCodingException _) {
            throw S3Exception.invalidArgument(header, "", "The header " + header + " is neither ASCII nor UTF-8");
        }
    }

    static boolean isAscii(String value) {
        return value.chars().allMatch(c -> c < 0x80);
    }

    /** The condition under which the object is written. */
    public static WriteCondition parseWriteCondition(Headers headers) throws S3Exception {
        Optional<String> match = headers.getSingleValue("if-match");
        Optional<String> noneMatch = headers.getSingleValue("if-none-match");
        if (match.isPresent() && noneMatch.isPresent()) {
            throw S3Exception.notImplemented("A write with both If-Match and If-None-Match");
        }
        if (noneMatch.isPresent()) {
            if (!noneMatch.get().equals("*")) {
                throw S3Exception.notImplemented("A write with If-None-Match of anything but *");
            }
            return WriteCondition.IF_ABSENT;
        }
        if (match.isEmpty()) {
            return WriteCondition.ALWAYS;
        }
        return ifMatch(match.get());
    }

    /** Adds the condition of {@code x-spillway-if-versioned} to that of a delete. */
    static WriteCondition withVersioningCondition(Headers headers, ObjectRef ref, WriteCondition condition)
            throws S3Exception {
        return switch (headers.getSingleValue(IF_VERSIONED).orElse("false")) {
            case "true" -> {
                if (ref.version().isPresent()) {
                    throw new S3Exception(S3ErrorCode.INVALID_ARGUMENT,
                            IF_VERSIONED + " cannot keep a version that is deleted by its ID.");
                }
                yield new WriteCondition.IfVersioned(condition);
            }
            case "false" -> condition;
            default -> throw new S3Exception(S3ErrorCode.INVALID_ARGUMENT, IF_VERSIONED + " must be true or false.");
        };
    }

    /** The condition of an If-Match, or of the ETag of an entry of DeleteObjects. */
    static WriteCondition ifMatch(String etag) throws S3Exception {
        if (etag.contains(",")) {
            throw S3Exception.notImplemented("A write with If-Match of more than one ETag");
        }
        return etag.equals("*")
                ? new WriteCondition.IfPresent()
                : new WriteCondition.IfMatch(Preconditions.unquote(etag));
    }
}
