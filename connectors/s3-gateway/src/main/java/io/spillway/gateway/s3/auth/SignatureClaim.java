package io.spillway.gateway.s3.auth;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.RequestHead;

/**
 * A request's signature fields, parsed but not yet verified.
 *
 * @param signedHeaders names in lower case, in the order given
 * @param timestamp as signed, such as {@code 20260101T000000Z}
 * @param payload the signed value of {@code x-amz-content-sha256}
 * @param expires how long a presigned request is valid
 */
record SignatureClaim(Scope scope, List<String> signedHeaders, String signature, String timestamp,
        String payload, Optional<Duration> expires) {
    static final String ALGORITHM = "AWS4-HMAC-SHA256";
    static final String QUERY_SIGNATURE = "X-Amz-Signature";

    /** S3's limit: seven days. */
    private static final long MAX_EXPIRES_SECONDS = 604_800;
    private static final Pattern TIMESTAMP = Pattern.compile("[0-9]{8}T[0-9]{6}Z");
    private static final Set<String> HEADER_FIELDS = Set.of("Credential", "SignedHeaders", "Signature");

    /** A credential as requests carry it: {@code KEY/20260101/us-east-1/s3/aws4_request}. */
    record Scope(String keyId, String date, String region, String service, String terminator) {
        static Optional<Scope> parse(String credential) {
            String[] parts = credential.split("/", 6);
            if (parts.length != 5 || parts[0].isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(new Scope(parts[0], parts[1], parts[2], parts[3], parts[4]));
        }

        /** Returns the scope as it appears in the string to sign. */
        String text() {
            return date + "/" + region + "/" + service + "/" + terminator;
        }
    }

    SignatureClaim {
        signedHeaders = List.copyOf(signedHeaders);
    }

    /** Parses the Authorization header or the presigned query; a request must have exactly one. */
    static SignatureClaim read(RequestHead head) throws S3Exception {
        Optional<String> authorization = head.headers().getSingleValue("authorization");
        boolean presigned = isPresigned(head);
        long signatures = Stream.of(authorization.isPresent(), presigned, head.query().has(SignatureV2.KEY_ID))
                .filter(present -> present).count();
        if (signatures > 1) {
            throw S3Exception.invalidArgument("Authorization", "",
                    "Only one auth mechanism allowed; only the X-Amz-Algorithm query parameter, Signature query"
                            + " string parameter or the Authorization header should be specified");
        }
        if (authorization.isPresent()) {
            return fromHeader(head, authorization.get());
        }
        if (presigned) {
            return fromQuery(head);
        }
        throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Access Denied: the request is not signed");
    }

    /** Returns whether the request has any Version 4 field. {@link #read} rejects a request with two signatures. */
    static boolean hasVersion4(RequestHead head) {
        return head.headers().has("authorization") || isPresigned(head);
    }

    private static boolean isPresigned(RequestHead head) {
        return head.query().has("X-Amz-Algorithm") || head.query().has("X-Amz-Credential")
                || head.query().has(QUERY_SIGNATURE);
    }

    private static SignatureClaim fromHeader(RequestHead head, String authorization) throws S3Exception {
        int space = authorization.indexOf(' ');
        if (space < 0 || !authorization.substring(0, space).equals(ALGORITHM)) {
            throw authorization.matches("(AWS|AWS4-ECDSA-P256-SHA256) .*")
                    ? unsupported()
                    : S3Exception.invalidArgument("Authorization", "",
                            "Unsupported Authorization Type; use AWS4-HMAC-SHA256");
        }
        Map<String, String> fields = parseAuthorizationFields(authorization.substring(space + 1));
        Scope scope = Scope.parse(fields.getOrDefault("Credential", ""))
                .orElseThrow(() -> malformedHeader("The Credential is mal-formed; expecting"
                        + " \"<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request\"."));
        String timestamp = head.headers().getSingleValue("x-amz-date")
                .or(() -> head.headers().get("date").map(date -> HttpDates.parse(date)
                        .map(time -> RequestVerifier.TIMESTAMP.format(time.atOffset(ZoneOffset.UTC))).orElse(date)))
                .filter(TIMESTAMP.asMatchPredicate()).orElseThrow(() -> new S3Exception(
                        S3ErrorCode.ACCESS_DENIED, "AWS authentication requires a valid Date or x-amz-date header"));
        String payload = head.headers().getSingleValue("x-amz-content-sha256").orElseThrow(() -> S3Exception
                .invalidRequest("Missing required header for this request: x-amz-content-sha256"));
        return new SignatureClaim(scope, splitSignedHeaders(fields.getOrDefault("SignedHeaders", "")),
                fields.getOrDefault("Signature", ""), timestamp, payload, Optional.empty());
    }

    private static Map<String, String> parseAuthorizationFields(String text) throws S3Exception {
        Map<String, String> fields = new HashMap<>();
        for (String field : text.split(",", HEADER_FIELDS.size() + 2)) {
            int equals = field.indexOf('=');
            String name = equals < 0 ? "" : field.substring(0, equals).strip();
            if (!HEADER_FIELDS.contains(name) || fields.put(name, field.substring(equals + 1).strip()) != null) {
                throw malformedHeader("The authorization header is malformed; expecting"
                        + " Credential, SignedHeaders and Signature, once each.");
            }
        }
        if (fields.size() != HEADER_FIELDS.size()) {
            throw malformedHeader("The authorization header is malformed; expecting"
                    + " Credential, SignedHeaders and Signature, once each.");
        }
        return fields;
    }

    private static SignatureClaim fromQuery(RequestHead head) throws S3Exception {
        Query query = head.query();
        if (!requireParameter(query, "X-Amz-Algorithm").equals(ALGORITHM)) {
            throw malformedQuery("X-Amz-Algorithm only supports \"AWS4-HMAC-SHA256\"");
        }
        Scope scope = Scope.parse(requireParameter(query, "X-Amz-Credential"))
                .orElseThrow(() -> malformedQuery("Error parsing the X-Amz-Credential parameter; the Credential is"
                        + " mal-formed; expecting \"<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request\"."));
        if (query.has("X-Amz-Content-Sha256") && head.headers().has("x-amz-content-sha256")) {
            throw malformedQuery("X-Amz-Content-Sha256 is both in the query and in the headers; give it once");
        }
        String payload = head.headers().getSingleValue("x-amz-content-sha256")
                .or(() -> query.get("X-Amz-Content-Sha256"))
                .orElse("UNSIGNED-PAYLOAD");
        return new SignatureClaim(scope, splitSignedHeaders(requireParameter(query, "X-Amz-SignedHeaders")),
                requireParameter(query, QUERY_SIGNATURE), requireParameter(query, "X-Amz-Date"), payload,
                Optional.of(parseExpires(requireParameter(query, "X-Amz-Expires"))));
    }

    private static Duration parseExpires(String seconds) throws S3Exception {
        if (!seconds.matches("[0-9]{1,6}") || Long.parseLong(seconds) > MAX_EXPIRES_SECONDS
                || Long.parseLong(seconds) < 1) {
            throw malformedQuery("X-Amz-Expires must be a number of seconds from 1 to " + MAX_EXPIRES_SECONDS);
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    private static String requireParameter(Query query, String name) throws S3Exception {
        return query.get(name).filter(value -> !value.isEmpty()).orElseThrow(() -> malformedQuery(
                "Query-string authentication version 4 requires the X-Amz-Algorithm, X-Amz-Credential,"
                        + " X-Amz-Signature, X-Amz-Date, X-Amz-SignedHeaders, and X-Amz-Expires parameters; " + name
                        + " is missing."));
    }

    private static List<String> splitSignedHeaders(String signedHeaders) {
        return List.of(signedHeaders.split(";", -1));
    }

    static S3Exception malformedHeader(String message) {
        return new S3Exception(S3ErrorCode.AUTHORIZATION_HEADER_MALFORMED, message);
    }

    static S3Exception malformedQuery(String message) {
        return new S3Exception(S3ErrorCode.AUTHORIZATION_QUERY_PARAMETERS_ERROR, message);
    }

    private static S3Exception unsupported() {
        return S3Exception.invalidRequest("The authorization mechanism you have provided is not supported."
                + " Please use AWS4-HMAC-SHA256.");
    }

    /** The canonical request of Signature Version 4. */
    String canonicalRequest(RequestHead head) {
        StringBuilder text = new StringBuilder(512);
        text.append(head.method()).append('\n');
        text.append(head.canonicalPath()).append('\n');
        text.append(head.query().canonical(QUERY_SIGNATURE)).append('\n');
        List<String> names = signedHeaders();
        for (String name : names) {
            String value = head.headers().get(name).orElse("");
            text.append(name).append(':').append(collapseSpaces(value.strip())).append('\n');
        }
        text.append('\n').append(String.join(";", names)).append('\n').append(payload());
        return text.toString();
    }

    /** Collapses runs of spaces, which few values have. */
    private static String collapseSpaces(String value) {
        return value.contains("  ") ? value.replaceAll(" +", " ") : value;
    }

    String stringToSign(RequestHead head) {
        return ALGORITHM + "\n" + timestamp() + "\n" + scope().text() + "\n"
                + Sha256.hex(canonicalRequest(head));
    }
}
