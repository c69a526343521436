package io.spillway.gateway.s3.operation;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.gateway.s3.xml.XmlOutput;

/** A response's status, headers and body. Common headers are added when it is written. */
public record S3Response(int status, Map<String, String> headers, Body body) {
    public sealed interface Body {}

    public record Empty() implements Body {}

    @SuppressWarnings("ArrayRecordComponent") // written once, never compared
    public record Xml(byte[] document) implements Body {}

    /** An encrypted message to the peer site. */
    @SuppressWarnings("ArrayRecordComponent") // as above
    public record Sealed(byte[] message) implements Body {}

    /** Bytes of an object, read from the selected range while they are written; the writer closes the content. */
    public record Content(ObjectContent content, long length) implements Body {}

    /** The body of a HEAD response: the length that GET would return, and no bytes. */
    public record LengthOnly(long length) implements Body {}

    public S3Response {
        headers = Collections.unmodifiableMap(new LinkedHashMap<>(headers));
    }

    public static S3Response of(int status) {
        return new S3Response(status, Map.of(), new Empty());
    }

    public static S3Response of(int status, Map<String, String> headers) {
        return new S3Response(status, headers, new Empty());
    }

    public static S3Response xml(XmlOutput document) {
        return new S3Response(200, Map.of(), new Xml(document.bytes()));
    }

    /** Returns a copy with the version ID header, if there is a version. */
    public S3Response of(Optional<VersionId> version) {
        return version.map(id -> withHeader("x-amz-version-id", id.toString())).orElse(this);
    }

    public S3Response withHeader(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new S3Response(status, more, body);
    }
}
