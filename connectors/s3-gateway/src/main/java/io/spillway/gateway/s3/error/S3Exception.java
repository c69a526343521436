package io.spillway.gateway.s3.error;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A request that is answered with one of S3's errors. Anything unchecked is a bug and answers InternalError. */
public final class S3Exception extends Exception {
    /** The elements in which S3 names what it refuses. */
    private static final List<String> REJECTED_NAME_ELEMENTS = List.of("Header", "HeadersNotSigned", "ArgumentName");

    private final S3ErrorCode code;
    private final Map<String, String> details;
    private final Map<String, String> headers;

    public S3Exception(S3ErrorCode code, String message) {
        this(code, message, Map.of(), Map.of());
    }

    private S3Exception(S3ErrorCode code, String message, Map<String, String> details, Map<String, String> headers) {
        super(message);
        this.code = code;
        this.details = details;
        this.headers = headers;
    }

    /** Returns a copy with an additional XML element. */
    public S3Exception withDetail(String element, String value) {
        return new S3Exception(code, text(), copyWithEntry(details, element, value), headers);
    }

    /** Returns a copy with an additional response header. */
    public S3Exception withHeader(String name, String value) {
        return new S3Exception(code, text(), details, copyWithEntry(headers, name, value));
    }

    public S3ErrorCode code() {
        return code;
    }

    public Map<String, String> details() {
        return details;
    }

    public Map<String, String> headers() {
        return headers;
    }

    /** Returns the name of the rejected header, parameter or argument, if any. */
    public Optional<String> rejectedName() {
        return REJECTED_NAME_ELEMENTS.stream().filter(details::containsKey).map(details::get).findFirst();
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    public static S3Exception notImplemented(String what) {
        return new S3Exception(S3ErrorCode.NOT_IMPLEMENTED, what + " is not implemented");
    }

    public static S3Exception invalidArgument(String name, String value, String message) {
        return new S3Exception(S3ErrorCode.INVALID_ARGUMENT, message).withDetail("ArgumentName", name)
                .withDetail("ArgumentValue", value);
    }

    public static S3Exception invalidRequest(String message) {
        return new S3Exception(S3ErrorCode.INVALID_REQUEST, message);
    }

    private static Map<String, String> copyWithEntry(Map<String, String> map, String key, String value) {
        Map<String, String> more = new LinkedHashMap<>(map);
        more.put(key, value);
        return Collections.unmodifiableMap(more);
    }
}
