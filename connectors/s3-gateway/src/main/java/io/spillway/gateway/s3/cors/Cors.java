package io.spillway.gateway.s3.cors;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.BucketDocument;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.xml.XmlElement;
/** A bucket's CORS configuration, preflight requests, and the CORS headers of other responses. */
public final class Cors {
    /** S3's limit. */
    private static final int MAX_RULES = 100;
    private static final String REQUEST_METHOD = "access-control-request-method";
    private static final BucketDocument DOCUMENT = new BucketDocument("cors", """
            CORSConfiguration: CORSRule+
            CORSRule: ID? AllowedHeader* AllowedMethod+ AllowedOrigin+ ExposeHeader* MaxAgeSeconds?
            ID = .{0,255}
            MaxAgeSeconds = -?[0-9]{1,10}
            """);

    private static final Map<String, String> FOR_DASHBOARD = Map.of("access-control-allow-origin", "*",
            "access-control-allow-methods", "GET, PUT", "access-control-allow-headers",
            "content-md5, content-type, range",
            "access-control-expose-headers", "ETag");

    private final Containers containers;

    public Cors(Containers containers) {
        this.containers = containers;
    }

    public S3Response get(S3Call call) throws S3Exception, ObjectStoreException {
        return DOCUMENT.get(containers, call).orElseThrow(
                () -> new S3Exception(S3ErrorCode.NO_SUCH_CORS_CONFIGURATION, "The CORS configuration does not exist")
                        .withDetail("BucketName", call.bucket().localName()));
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        XmlElement configuration = DOCUMENT.parseRequestBody(call);
        if (configuration.children().size() > MAX_RULES) {
            throw S3Exception.invalidRequest("A CORS configuration can have at most " + MAX_RULES + " rules.");
        }
        for (XmlElement rule : configuration.children()) {
            new CorsRule(rule).validate();
        }
        return DOCUMENT.put(containers, call, configuration);
    }

    public S3Response delete(S3Call call) throws ObjectStoreException {
        return DOCUMENT.delete(containers, call);
    }

    public S3Response preflight(S3Call call) throws S3Exception, ObjectStoreException {
        if (call.header("origin").orElse("").isEmpty()) {
            throw new S3Exception(S3ErrorCode.BAD_REQUEST, "Insufficient information. Origin request header needed.");
        }
        String method = call.header(REQUEST_METHOD).orElse("null");
        if (!CorsRule.METHODS.contains(method)) {
            throw new S3Exception(S3ErrorCode.BAD_REQUEST, "Invalid Access-Control-Request-Method: " + method);
        }
        if (isFromDashboard(call.request().head())) {
            return S3Response.of(200, FOR_DASHBOARD);
        }
        XmlElement rules = DOCUMENT.findIn(containers.configuration(call.bucket()).documents())
                .orElseThrow(() -> forbidden(call, method, "CORS is not enabled for this bucket."));
        return S3Response.of(200, headersOfMatchingRule(rules, call.request().head()).orElseThrow(() -> forbidden(call,
                method,
                "This CORS request is not allowed. No rule of the bucket matches its origin, method and headers.")));
    }

    /** Returns the CORS headers for the response to a request with an Origin, whether it succeeds or not. */
    public Map<String, String> responseHeaders(ContainerName bucket, RequestHead head) throws ObjectStoreException {
        if (isFromDashboard(head)) {
            return FOR_DASHBOARD;
        }
        return DOCUMENT.findIn(containers.configuration(bucket).documents())
                .flatMap(rules -> headersOfMatchingRule(rules, head))
                .orElse(Map.of());
    }

    /**
     * The dashboard's presigned URLs need no CORS rule. The signature covers the marker, so it cannot be added to
     * another URL, and a request that claims a signature is served anonymously only by a website.
     */
    private static boolean isFromDashboard(RequestHead head) {
        return head.query().get("x-id").equals(Optional.of("SpillwayDashboard")) && head.query().has("X-Amz-Algorithm")
                && head.query().has("X-Amz-Signature")
                && !head.headers().get("host").orElse("").toLowerCase(Locale.ROOT).contains(".s3-website");
    }

    private static Optional<Map<String, String>> headersOfMatchingRule(XmlElement rules, RequestHead head) {
        String origin = head.headers().get("origin").orElse("");
        String method = head.headers().get(REQUEST_METHOD).orElse(head.method());
        List<String> headers = Stream.of(head.headers().get("access-control-request-headers").orElse("").split(","))
                .map(name -> name.strip().toLowerCase(Locale.ROOT)).filter(name -> !name.isEmpty()).distinct().toList();
        return rules.children().stream().map(CorsRule::new).filter(rule -> rule.allows(origin, method, headers))
                .findFirst().map(rule -> rule.responseHeaders(origin, headers));
    }

    private static S3Exception forbidden(S3Call call, String method, String reason) {
        return new S3Exception(S3ErrorCode.ACCESS_FORBIDDEN, "CORSResponse: " + reason).withDetail("Method", method)
                .withDetail("ResourceType", call.path().objectKey().isPresent() ? "OBJECT" : "BUCKET");
    }
}
