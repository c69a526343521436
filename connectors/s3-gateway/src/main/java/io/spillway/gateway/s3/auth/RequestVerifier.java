package io.spillway.gateway.s3.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Endpoints;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.request.ResourcePath;

/** Verifies the signature of every request before it is routed. */
public final class RequestVerifier {
    /** S3's limit on the difference between the client's clock and ours. */
    static final Duration MAX_SKEW = Duration.ofMinutes(15);
    private static final Set<String> PRESIGNED_V2 = Set.of("GET", "HEAD", "PUT");
    static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'");

    private final AccessKeys keys;
    private final Clock clock;
    private final Endpoints endpoints;
    private final boolean presignedV2;
    private final SigningKey.Cache signingKeys = new SigningKey.Cache();
    /** Requests of the same second share their timestamp, and parsing it costs as much as the signature. */
    private volatile Map.Entry<String, Instant> lastTimestamp = Map.entry("19700101T000000Z", Instant.EPOCH);

    /** @param presignedV2 whether Signature Version 2 presigned URLs are accepted */
    public RequestVerifier(AccessKeys keys, Clock clock, Endpoints endpoints,
            boolean presignedV2) {
        this.keys = keys;
        this.clock = clock;
        this.endpoints = endpoints;
        this.presignedV2 = presignedV2;
    }

    /** Returns the request with its principal, or throws S3's authentication error. */
    public VerifiedRequest verify(RequestHead head) throws S3Exception {
        if (head.query().has(SignatureV2.KEY_ID) && !SignatureClaim.hasVersion4(head)) {
            return verifyVersion2(head.withHeadersOfQuery());
        }
        if (!SignatureClaim.hasVersion4(head)) {
            return withoutSignedChunks(head, Principal.AccountPrincipal.ANONYMOUS);
        }
        SignatureClaim claim = SignatureClaim.read(head);
        requireScope(claim, "s3");
        requireTime(claim);
        requireSignedHeaders(head, claim);
        AccessKey key = findAccessKey(head, claim.scope().keyId());
        String region = endpoints.regionOf(key.account().namespace());
        if (!claim.scope().region().equals(region)) {
            throw malformedCredentialError(claim,
                    "the region '" + claim.scope().region() + "' is wrong; expecting '" + region + "'")
                    .withDetail("Region", region);
        }
        SigningKey signing = signingKeys.of(key, claim.scope());
        if (!signing.isSignatureValid(claim.stringToSign(head), claim.signature())) {
            throw signatureMismatch(key.id()).withDetail("StringToSign", claim.stringToSign(head))
                    .withDetail("CanonicalRequest", claim.canonicalRequest(head));
        }
        signingKeys.put(key, claim.scope(), signing);
        Payload payload = Payload.parse(claim.payload());
        RequestHead effective = claim.expires().isPresent() ? head.withHeadersOfQuery() : head;
        return new VerifiedRequest(effective, key.principal(), payload,
                chunkSignaturesFor(payload, signing, claim));
    }

    /**
    * Verifies the signature of a form's policy. A form with neither is anonymous.
    *
    * @param head with the form's {@code x-amz-} fields as headers
    */
    public VerifiedRequest verifyForm(RequestHead head, Map<String, String> fields) throws S3Exception {
        boolean v4 = Stream.of("x-amz-algorithm", "x-amz-credential", "x-amz-signature").anyMatch(fields::containsKey);
        if (!v4 && Stream.of("policy", "awsaccesskeyid", "signature").noneMatch(fields::containsKey)) {
            return VerifiedRequest.anonymous(head);
        }
        String policy = requireFormField(fields, "policy");
        String signature = requireFormField(fields, v4 ? "x-amz-signature" : "signature");
        if (v4) {
            SignatureClaim.Scope scope = formScope(head, fields);
            AccessKey key = findAccessKey(head, scope.keyId());
            if (!signingKeys.of(key, scope).isSignatureValid(policy, signature)) {
                throw signatureMismatch(key.id());
            }
            return new VerifiedRequest(head, key.principal(), new Payload.Unsigned(), Optional.empty());
        }
        if (!presignedV2) {
            throw S3Exception.invalidRequest("Signature Version 2 is disabled (s3.presigned-v2); use AWS4-HMAC-SHA256");
        }
        AccessKey key = findAccessKey(head, requireFormField(fields, "awsaccesskeyid"));
        if (!MessageDigest.isEqual(SignatureV2.sign(key.secret(), policy),
                signature.getBytes(StandardCharsets.UTF_8))) {
            throw signatureMismatch(key.id());
        }
        return new VerifiedRequest(
                new RequestHead(head.method(), head.path(), head.query(),
                        head.headers().withOverrides(Map.of(VerifiedRequest.FORM_V2, ""))),
                key.principal(), new Payload.Unsigned(), Optional.empty());
    }

    private SignatureClaim.Scope formScope(RequestHead head, Map<String, String> fields) throws S3Exception {
        String algorithm = requireFormField(fields, "x-amz-algorithm");
        if (!algorithm.equals(SignatureClaim.ALGORITHM)) {
            throw S3Exception.invalidArgument("x-amz-algorithm", algorithm, "Only AWS4-HMAC-SHA256 is supported");
        }
        String date = requireFormField(fields, "x-amz-date");
        try {
            var _ = LocalDateTime.parse(date, TIMESTAMP);
        } catch (DateTimeException _) {
            throw S3Exception.invalidArgument("x-amz-date", date, "The date must have the form yyyyMMdd'T'HHmmss'Z'");
        }
        String credential = requireFormField(fields, "x-amz-credential");
        String region = endpoints.regionOf(claimedNamespace(head, credential.split("/", 2)[0]));
        String expected = date.substring(0, date.indexOf('T')) + "/" + region + "/s3/aws4_request";
        return SignatureClaim.Scope.parse(credential).filter(scope -> scope.text().equals(expected)).orElseThrow(
                () -> S3Exception.invalidArgument("x-amz-credential", credential, "Expecting <YOUR-AKID>/" + expected));
    }

    private static String requireFormField(Map<String, String> fields, String name) throws S3Exception {
        return Optional.ofNullable(fields.get(name)).orElseThrow(() -> S3Exception.invalidArgument(name, "",
                "Bucket POST must contain a field named '" + name + "' before the file."));
    }

    /** Verifies a Version 2 presigned URL, which has an expiry time but no region or signing date. */
    private VerifiedRequest verifyVersion2(RequestHead head) throws S3Exception {
        if (!presignedV2) {
            throw S3Exception.invalidRequest("Signature Version 2 presigned URLs are disabled (s3.presigned-v2); use"
                    + " Version 4. For the AWS CLI, run: aws configure set default.s3.signature_version s3v4");
        }
        if (!PRESIGNED_V2.contains(head.method())) {
            throw S3Exception.invalidRequest("A Signature Version 2 presigned URL supports GET, HEAD and PUT, not "
                    + head.method() + "; please use AWS4-HMAC-SHA256");
        }
        String expires = head.query().get("Expires").orElse("");
        if (!expires.matches("[0-9]{1,12}")) {
            throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Query-string authentication requires the Signature,"
                    + " Expires and AWSAccessKeyId parameters; Expires must be a number of seconds since 1970");
        }
        AccessKey key = findAccessKey(head, head.query().get(SignatureV2.KEY_ID).orElse(""));
        String host = ResourcePath.virtualHost(head, endpoints.domainOf(head)).map(bucket -> "/" + bucket).orElse("");
        if (!SignatureV2.isSignatureValid(key.secret(), head, host)) {
            throw signatureMismatch(key.id()).withDetail("StringToSign", SignatureV2.stringToSign(head, host));
        }
        for (String name : head.headers().names()) {
            if (name.startsWith("x-spillway-")) {
                throw unsignedHeaderError(name);
            }
        }
        Instant end = Instant.ofEpochSecond(Long.parseLong(expires));
        if (!clock.instant().isBefore(end)) {
            throw requestExpiredError(end);
        }
        return withoutSignedChunks(head, key.principal());
    }

    private static VerifiedRequest withoutSignedChunks(RequestHead head, Principal.AccountPrincipal principal)
            throws S3Exception {
        Payload payload = Payload
                .parse(head.headers().getSingleValue("x-amz-content-sha256").orElse("UNSIGNED-PAYLOAD"));
        return switch (payload) {
            case Payload.SignedChunks _,Payload.SignedChunksAndTrailer _ -> throw S3Exception
                    .invalidRequest("A body with signed chunks needs a request that is signed by AWS4-HMAC-SHA256");
            case Payload.Hashed _,Payload.Unsigned _,Payload.UnsignedChunksAndTrailer _ -> new VerifiedRequest(head,
                    principal, payload, Optional.empty());
        };
    }

    /**
    * Verifies a request to IAM or STS, whose signature always covers the body. Any region will do, since IAM has none.
    *
    * @return empty if the request is not signed
    */
    public Optional<IamApi.Signer> verifyQuery(RequestHead head, byte[] body) throws S3Exception, IamException {
        if (!SignatureClaim.hasVersion4(head)) {
            return Optional.empty();
        }
        String hash = HexFormat.of().formatHex(Digests.sha256().digest(body));
        SignatureClaim claim = SignatureClaim.read(new RequestHead(head.method(), head.path(), head.query(),
                head.headers().withOverrides(Map.of("x-amz-content-sha256", hash))));
        SignatureClaim.Scope scope = claim.scope();
        requireScope(claim, scope.service().equals("sts") ? "sts" : "iam");
        requireTime(claim);
        requireSignedHeaders(head, claim);
        Optional<Secret> token = sessionToken(head).filter(text -> !text.isEmpty()).map(Secret::new);
        AccessKey key = keys.find(scope.keyId(), token)
                .orElseThrow(() -> new IamException(IamException.Code.INVALID_TOKEN,
                        "The access key does not exist, is disabled or has expired."));
        if (!SigningKey.derive(key.secret(), scope).isSignatureValid(claim.stringToSign(head), claim.signature())) {
            throw signatureMismatch(scope.keyId());
        }
        return Optional.of(new IamApi.Signer(scope.keyId(), token));
    }

    public Endpoints endpoints() {
        return endpoints;
    }

    /** The namespace of the key that a request names, unverified. Only for CORS, which precedes any signature. */
    public NamespaceName claimedNamespace(RequestHead head) {
        return claimedNamespace(head, head.query().get("X-Amz-Credential")
                .or(() -> head.query().get(SignatureV2.KEY_ID))
                .or(() -> head.headers().get("authorization").map(text -> text.replaceFirst("^.*?Credential=", "")))
                .orElse("").split("/", 2)[0]);
    }

    private NamespaceName claimedNamespace(RequestHead head, String keyId) {
        try {
            if (!keyId.isEmpty() && !endpoints.namespaces().all().isEmpty()) {
                return findAccessKey(head, keyId).account().namespace();
            }
        } catch (S3Exception _) {
            // Verification reports the unknown key.
        }
        return endpoints.namespaceOf(Principal.AccountPrincipal.ANONYMOUS, head);
    }

    private static Optional<String> sessionToken(RequestHead head) throws S3Exception {
        return head.headers().getSingleValue("x-amz-security-token").or(() -> head.query().get("X-Amz-Security-Token"));
    }

    private AccessKey findAccessKey(RequestHead head, String id) throws S3Exception {
        return findAccessKey(id, sessionToken(head));
    }

    private AccessKey findAccessKey(String id, Optional<String> token) throws S3Exception {
        try {
            return keys.find(id, token.filter(text -> !text.isEmpty()).map(Secret::new))
                    .orElseThrow(() -> new S3Exception(S3ErrorCode.INVALID_ACCESS_KEY_ID,
                            "The AWS Access Key Id you provided does not exist in our records, or it is disabled or"
                                    + " has expired.")
                            .withDetail("AWSAccessKeyId", id));
        } catch (IamException e) {
            if (e.code() == IamException.Code.UNAVAILABLE) {
                throw new S3Exception(S3ErrorCode.SERVICE_UNAVAILABLE, e.text());
            }
            throw new S3Exception(
                    e.code() == IamException.Code.EXPIRED_TOKEN ? S3ErrorCode.EXPIRED_TOKEN : S3ErrorCode.INVALID_TOKEN,
                    e.text());
        }
    }

    private static Optional<ChunkSignatures> chunkSignaturesFor(Payload payload, SigningKey signing,
            SignatureClaim claim) {
        return switch (payload) {
            case Payload.SignedChunks _,Payload.SignedChunksAndTrailer _ -> Optional
                    .of(new ChunkSignatures(signing, claim.timestamp(), claim.scope().text(), claim.signature()));
            case Payload.Hashed _,Payload.Unsigned _,Payload.UnsignedChunksAndTrailer _ -> Optional.empty();
        };
    }

    private static void requireScope(SignatureClaim claim, String service) throws S3Exception {
        SignatureClaim.Scope scope = claim.scope();
        if (!scope.terminator().equals("aws4_request")) {
            throw malformedCredentialError(claim, "the terminal of the credential is wrong; expecting 'aws4_request'");
        }
        if (!scope.service().equals(service)) {
            throw malformedCredentialError(claim,
                    "the service '" + scope.service() + "' is wrong; expecting '" + service + "'");
        }
        if (!claim.timestamp().startsWith(scope.date() + "T")) {
            throw malformedCredentialError(claim, "the date of the credential is not that of the request");
        }
    }

    private void requireTime(SignatureClaim claim) throws S3Exception {
        Instant now = clock.instant();
        Instant signed = signedAt(claim);
        boolean early = signed.isAfter(now.plus(MAX_SKEW));
        if (claim.expires().isPresent()) {
            if (early) {
                throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "Request is not yet valid");
            }
            Instant end = signed.plus(claim.expires().get());
            if (!now.isBefore(end)) {
                throw requestExpiredError(end);
            }
        } else if (early || signed.isBefore(now.minus(MAX_SKEW))) {
            throw new S3Exception(S3ErrorCode.REQUEST_TIME_TOO_SKEWED,
                    "The difference between the request time and the current time is too large.")
                    .withDetail("RequestTime", claim.timestamp()).withDetail("ServerTime", now.toString())
                    .withDetail("MaxAllowedSkewMilliseconds", Long.toString(MAX_SKEW.toMillis()));
        }
    }

    private Instant signedAt(SignatureClaim claim) throws S3Exception {
        try {
            Map.Entry<String, Instant> parsed = lastTimestamp;
            if (!parsed.getKey().equals(claim.timestamp())) {
                parsed = Map.entry(claim.timestamp(),
                        LocalDateTime.parse(claim.timestamp(), TIMESTAMP).toInstant(ZoneOffset.UTC));
                lastTimestamp = parsed;
            }
            return parsed.getValue();
        } catch (DateTimeException _) {
            throw malformedCredentialError(claim, "the date must be in the ISO8601 long format yyyyMMdd'T'HHmmss'Z'");
        }
    }

    /** The host and all x-amz- and x-spillway- headers must be signed, or a third party could add them. */
    private static void requireSignedHeaders(RequestHead head, SignatureClaim claim) throws S3Exception {
        if (!claim.signedHeaders().contains("host")) {
            throw malformedCredentialError(claim, "the header host must be signed");
        }
        for (String name : head.headers().names()) {
            boolean mustBeSigned = name.startsWith("x-amz-") || name.startsWith("x-spillway-");
            // The payload hash is signed anyway, as the last line of the canonical request.
            if (mustBeSigned && !name.equals("x-amz-content-sha256") && !claim.signedHeaders().contains(name)) {
                throw unsignedHeaderError(name);
            }
        }
    }

    private static S3Exception unsignedHeaderError(String header) {
        return new S3Exception(S3ErrorCode.ACCESS_DENIED,
                "There were headers present in the request which were not signed")
                .withDetail("HeadersNotSigned", header);
    }

    private static S3Exception malformedCredentialError(SignatureClaim claim, String reason) {
        return claim.expires().isPresent()
                ? SignatureClaim.malformedQuery("Error parsing the X-Amz-Credential parameter; " + reason)
                : SignatureClaim.malformedHeader("The authorization header is malformed; " + reason);
    }

    private S3Exception requestExpiredError(Instant end) {
        return new S3Exception(S3ErrorCode.ACCESS_DENIED, "Request has expired").withDetail("Expires", end.toString())
                .withDetail("ServerTime", clock.instant().toString());
    }

    private static S3Exception signatureMismatch(String keyId) {
        return new S3Exception(S3ErrorCode.SIGNATURE_DOES_NOT_MATCH,
                "The request signature we calculated does not match the signature you provided."
                        + " Check your key and signing method.")
                .withDetail("AWSAccessKeyId", keyId);
    }
}
