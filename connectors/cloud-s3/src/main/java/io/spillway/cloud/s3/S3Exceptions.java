package io.spillway.cloud.s3;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.network.Network;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Translates S3 responses and SDK failures into {@link CloudException}. No other class classifies them. */
final class S3Exceptions {
    /** What a request may have changed if its response is lost. */
    enum Effect {
        /** The request changes nothing visible, as with reads, part uploads and aborts. */
        NONE,
        /** The request may have created or deleted an object. */
        VISIBLE
    }

    /** A call to the SDK. */
    interface Call<T> {
        T invoke();
    }

    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);
    private static final Duration CONFLICT_RETRY_AFTER = Duration.ofSeconds(1);
    private static final Set<String> CREDENTIAL_ERROR_CODES = Set.of("ExpiredToken", "InvalidAccessKeyId",
            "InvalidToken",
            "TokenRefreshRequired", "SignatureDoesNotMatch", "RequestTimeTooSkewed");
    private static final Set<String> CHECKSUM_ERROR_CODES = Set.of("BadDigest", "InvalidDigest", "IncompleteBody",
            "XAmzContentSHA256Mismatch", "XAmzContentChecksumMismatch");
    private static final int NOT_IMPLEMENTED = 501;
    private static final Set<String> WRONG_REGION = Set.of("AuthorizationHeaderMalformed",
            "IllegalLocationConstraintException", "InvalidRegion");
    /** Matches the region in the error messages of AWS and MinIO. */
    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([^']+)'");
    private static final Set<String> RETRYABLE_CODES = Set.of("RequestTimeout", "SlowDown");

    private S3Exceptions() {}

    /**
     * Calls the SDK and translates a failure.
     *
     * @param operation the operation and key, for the message
     */
    static <T> T call(String operation, Effect effect, Call<T> call) throws CloudException {
        try {
            return call.invoke();
        } catch (S3Exception e) {
            throw fromResponse(operation, effect, e);
        } catch (SdkException | UncheckedIOException e) {
            // UncheckedIOException means that the source failed during signing. The put rethrows the source's own
            // error.
            throw fromClientError(operation, effect, e);
        }
    }

    static CloudException fromResponse(String operation, Effect effect, S3Exception e) {
        return switch (e.statusCode()) {
            case 200 -> failedInBody(operation, effect, e);
            case 301, 307 -> wrongRegion(operation, e);
            case 404, 405 -> missing(operation, effect, e);
            case 412 -> preconditionFailed(operation, effect, e);
            case 409 -> new CloudException.Unavailable(operation + ": another call is changing the same key",
                    CONFLICT_RETRY_AFTER, e);
            case 416 -> new CloudException.Corrupt(operation + ": the object ends before the range does", e);
            case 401, 403 -> denied(operation, e);
            case 400 -> badRequest(operation, effect, e);
            case 429, 503 -> overloaded(operation, effect, e);
            case NOT_IMPLEMENTED -> new CloudException.Refused(operation,
                    describe(e) + "; the service lacks this feature", e);
            default -> e.statusCode() >= 500 ? serverError(operation, effect, e) : refused(operation, e);
        };
    }

    /** S3 sends the status of a completion before it knows the result, so only the error code tells what happened. */
    private static CloudException failedInBody(String operation, Effect effect, S3Exception e) {
        return switch (code(e)) {
            case "AccessDenied" -> denied(operation, e);
            case "NoSuchBucket", "NoSuchUpload" -> missing(operation, effect, e);
            case "PreconditionFailed" -> preconditionFailed(operation, effect, e);
            case "EntityTooSmall", "EntityTooLarge", "InvalidPart", "InvalidPartOrder", "InvalidRequest" ->
                refused(operation, e);
            case String code when CREDENTIAL_ERROR_CODES.contains(code) || CHECKSUM_ERROR_CODES.contains(code) ->
                badRequest(operation, effect, e);
            default -> serverError(operation, effect, e);
        };
    }

    private static CloudException wrongRegion(String operation, S3Exception e) {
        return new CloudException.Refused(operation, region(e)
                .map(region -> "the bucket is in region " + region + "; add --region " + region)
                .orElse(describe(e) + "; the service expects another region: give its name with --region"), e);
    }

    /** The region that a failure names as the bucket's, if the request was for another one. */
    static Optional<String> rightRegion(CloudException e) {
        return e.getCause() instanceof S3Exception s3Error && (s3Error.statusCode() == 301
                || s3Error.statusCode() == 307
                || WRONG_REGION.contains(code(s3Error))) ? region(s3Error) : Optional.empty();
    }

    private static Optional<String> region(S3Exception e) {
        Matcher named = EXPECTED_REGION.matcher(describe(e));
        return Optional.ofNullable(e.awsErrorDetails()).map(AwsErrorDetails::sdkHttpResponse)
                .flatMap(answer -> answer.firstMatchingHeader("x-amz-bucket-region"))
                .or(() -> named.find() ? Optional.of(named.group(1)) : Optional.empty())
                // It becomes part of a host name.
                .filter(region -> region.matches("[A-Za-z0-9-]{1,63}"));
    }

    static boolean isNotImplemented(CloudException e) {
        return e.getCause() instanceof S3Exception s3Error && s3Error.statusCode() == NOT_IMPLEMENTED;
    }

    private static CloudException missing(String operation, Effect effect, S3Exception e) {
        return switch (code(e)) {
            case "NoSuchBucket" -> new CloudException.Refused(operation, "the bucket does not exist", e);
            case "NoSuchUpload" -> effect == Effect.VISIBLE
                    ? new CloudException.OutcomeUnknown(operation + ": the upload is gone, perhaps by an earlier try",
                            e)
                    : new CloudException.NotFound(operation + ": there is no such upload", e);
            default -> new CloudException.NotFound(operation + ": there is no such object or version", e);
        };
    }

    private static CloudException preconditionFailed(String operation, Effect effect, S3Exception e) {
        if (effect == Effect.VISIBLE && e.numAttempts() > 1) {
            // An earlier attempt may have stored the object that made this condition fail.
            return new CloudException.OutcomeUnknown(operation + ": the condition failed on a second try", e);
        }
        return new CloudException.PreconditionFailed(operation + ": the condition does not hold", e);
    }

    private static CloudException denied(String operation, S3Exception e) {
        if (code(e).equals("InvalidObjectState")) {
            return new CloudException.Archived(operation, e);
        }
        if (code(e).equals("ExpiredToken")) {
            return new CloudException.AccessDenied(operation + ": " + describe(e)
                    + "; the session token has expired: give"
                    + " the target new credentials, or --aws-profile or --aws-chain, which renew themselves", e);
        }
        return new CloudException.AccessDenied(operation + ": " + describe(e)
                + "; check the target's credentials, what they allow, and this machine's clock", e);
    }

    private static CloudException badRequest(String operation, Effect effect, S3Exception e) {
        String code = code(e);
        if (WRONG_REGION.contains(code)) {
            return wrongRegion(operation, e);
        }
        if (CREDENTIAL_ERROR_CODES.contains(code)) {
            return denied(operation, e);
        }
        if (CHECKSUM_ERROR_CODES.contains(code)) {
            return new CloudException.Corrupt(operation + ": checksum mismatch in transit: " + describe(e), e);
        }
        if (RETRYABLE_CODES.contains(code)) {
            return new CloudException.Unavailable(operation + ": " + describe(e), RETRY_AFTER, e);
        }
        if (code.equals("XMinioInvalidResourceName") && effect == Effect.NONE) {
            return new CloudException.NotFound(operation + ": nothing can have this name or id", e);
        }
        if (code.equals("NoSuchVersion") || (code.equals("InvalidArgument") && aboutVersion(e))) {
            return new CloudException.NotFound(operation + ": there is no such version", e);
        }
        return refused(operation, e);
    }

    private static boolean aboutVersion(S3Exception e) {
        String text = describe(e);
        return text.contains("ersion id") || text.contains("ersionId");
    }

    private static CloudException overloaded(String operation, Effect effect, S3Exception e) {
        if (effect == Effect.VISIBLE && e.numAttempts() > 1) {
            return serverError(operation, effect, e);
        }
        return new CloudException.Unavailable(operation + ": " + describe(e), retryAfter(e), e);
    }

    private static CloudException serverError(String operation, Effect effect, S3Exception e) {
        return switch (effect) {
            case NONE -> new CloudException.Unavailable(operation + ": " + describe(e), retryAfter(e), e);
            case VISIBLE -> new CloudException.OutcomeUnknown(operation + ": " + describe(e), e);
        };
    }

    private static CloudException refused(String operation, S3Exception e) {
        return new CloudException.Refused(operation, describe(e), e);
    }

    static CloudException fromClientError(String operation, Effect effect, Exception e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SourcedCredentials.UnavailableException) {
                return new CloudException.AccessDenied(operation + ": no credentials: " + cause.getMessage()
                        + "; they are looked for by the appliance's process, with its user and its environment", e);
            }
        }
        if (Network.isUntrusted(e)) {
            return new CloudException.Unavailable(
                    operation + ": " + Network.untrustedRemedy() + " (" + e.getMessage() + ")",
                    RETRY_AFTER, e);
        }
        boolean sent = !neverConnected(e) || (e instanceof SdkException sdk && sdk.numAttempts() > 1);
        if (effect == Effect.VISIBLE && sent) {
            return new CloudException.OutcomeUnknown(operation + ": no answer: " + e.getMessage(), e);
        }
        return new CloudException.Unavailable(operation + ": no answer: " + e.getMessage(), RETRY_AFTER, e);
    }

    private static boolean neverConnected(Throwable e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException || cause instanceof UnknownHostException
                    || cause instanceof NoRouteToHostException) {
                return true;
            }
        }
        return false;
    }

    private static Duration retryAfter(S3Exception e) {
        SdkHttpResponse response = e.awsErrorDetails() == null ? null : e.awsErrorDetails().sdkHttpResponse();
        if (response == null) {
            return RETRY_AFTER;
        }
        return response.firstMatchingHeader("Retry-After").filter(value -> value.matches("[0-9]{1,6}"))
                .map(value -> Duration.ofSeconds(Long.parseLong(value)))
                .map(wait -> wait.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : wait)
                .orElse(RETRY_AFTER);
    }

    /** An answer to HEAD has no body, and so no code. */
    static String code(S3Exception e) {
        String code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
        return code == null ? "" : code;
    }

    private static String describe(S3Exception e) {
        String message = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorMessage();
        return "status " + e.statusCode() + " " + code(e) + (message == null ? "" : " (" + message + ")");
    }
}
