package io.spillway.gateway.s3.auth;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.RequestHead;

/**
 * Makes presigned URLs.
 *
 * @param endpoint where clients reach this gateway
 */
public record UrlPresigner(URI endpoint, String region) {
    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
            .withZone(ZoneOffset.UTC);

    /**
     * A request to sign.
     *
     * @param resource empty, a bucket, or bucket/key; not encoded
     * @param query percent-encoded
     * @param headers by lower-case name; the sender must add them
     */
    public record Request(String method, String resource, String query, Map<String, String> headers) {}

    /** A URL by which a browser saves the object as a file, whatever its content type is. */
    public URI presignDownload(AccessKey key, ObjectRef object, Instant now, Duration valid) {
        return sign(key, new Request("GET", object.container() + "/" + object.key().value(),
                "response-content-disposition=attachment", Map.of()), now, valid);
    }

    /**
     * @throws IllegalArgumentException if the query is malformed, or the validity is not between a second and a week
     */
    public URI sign(AccessKey key, Request request, Instant now, Duration valid) {
        String time = TIMESTAMP.format(now);
        // Clients leave the default port out of the Host header.
        String host = endpoint.getAuthority().replaceFirst("https".equals(endpoint.getScheme()) ? ":443$" : ":80$", "");
        Headers headers = new Headers(request.headers().entrySet()).withOverrides(Map.of("host", host));
        try {
            Query query = Query
                    .parse(request.query() + "&X-Amz-Algorithm=" + SignatureClaim.ALGORITHM + "&X-Amz-Credential="
                            + PercentCoding.encode(
                                    String.join("/", key.id(), time.substring(0, 8), region, "s3", "aws4_request"))
                            + "&X-Amz-Date=" + time + "&X-Amz-Expires=" + valid.toSeconds()
                            + "&X-Amz-SignedHeaders=" + String.join(";", headers.names()));
            String target = encodePath(request.resource()) + "?" + query.canonical(SignatureClaim.QUERY_SIGNATURE) + "&"
                    + SignatureClaim.QUERY_SIGNATURE + "=";
            // Read back as the gateway will read it, so that both sign the same.
            RequestHead head = RequestHead.parse(request.method(), target + "unsigned", headers);
            SignatureClaim claim = SignatureClaim.read(head);
            String signature = SigningKey.derive(key.secret(), claim.scope()).sign(claim.stringToSign(head));
            return URI.create(endpoint.getScheme() + "://" + host + target + signature);
        } catch (S3Exception e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Browsers remove dot segments from a path, unless the slashes around them are encoded. */
    private static String encodePath(String resource) {
        boolean dots = (resource + "/").contains("/./") || (resource + "/").contains("/../");
        return "/" + (dots ? PercentCoding.encode(resource) : PercentCoding.encodeKey(resource));
    }
}
