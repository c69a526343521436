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
        T make();
    }

    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    private static final Duration RETRY_AFTER_AT_MOST = Duration.ofHours(1);
    private static final Duration CONFLICT_RETRY_AFTER = Duration.ofSeconds(1);
    private static final Set<String> CREDENTIALS = Set.of("ExpiredToken", "InvalidAccessKeyId", "InvalidToken",
            "TokenRefreshRequired", "SignatureDoesNotMatch", "RequestTimeTooSkewed");
    private static final Set<String> WRONG_BYTES = Set.of("BadDigest", "InvalidDigest", "IncompleteBody",
            "XAmzContentSHA256Mismatch", "XAmzContentChecksumMismatch");
    private static final int NOT_IMPLEMENTED = 501;
    private static final Set<String> WRONG_REGION = Set.of("AuthorizationHeaderMalformed",
            "IllegalLocationConstraintException", "InvalidRegion");
    /** Matches the region in the error messages of AWS and MinIO. */
    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([^']+)'");
    private static final Set<String> UNREAD = Set.of("RequestTimeout", "SlowDown");

    private S3Exceptions() {}

    /**
     * Calls the SDK and translates a failure.
     *
     * @param doing the operation and key, for the message
     */
    static <T> T call(String doing, Effect effect, Call<T> call) throws CloudException {
        try {
            return call.make();
        } catch (S3Exception e) {
            throw answered(doing, effect, e);
        } catch (SdkException | UncheckedIOException e) {
            // UncheckedIOException means that the source failed during signing. The put rethrows the source's own
            // error.
            throw unanswered(doing, effect, e);
        }
    }

    static CloudException answered(String doing, Effect effect, S3Exception e) {
        return switch (e.statusCode()) {
            case 200 -> failedInBody(doing, effect, e);
            case 301, 307 -> elsewhere(doing, e);
            case 404, 405 -> missing(doing, effect, e);
            case 412 -> preconditionFailed(doing, effect, e);
            case 409 -> new CloudException.Unavailable(doing + ": another call is changing the same key",
                    CONFLICT_RETRY_AFTER, e);
            case 416 -> new CloudException.Corrupt(doing + ": the object ends before the range does", e);
            case 401, 403 -> denied(doing, e);
            case 400 -> badRequest(doing, effect, e);
            case 429, 503 -> overloaded(doing, effect, e);
            case NOT_IMPLEMENTED -> new CloudException.Refused(doing,
                    describe(e) + "; the service lacks this feature", e);
            default -> e.statusCode() >= 500 ? failed(doing, effect, e) : refused(doing, e);
        };
    }

    /** S3 sends the status of a completion before it knows the result, so only the error code tells what happened. */
    private static CloudException failedInBody(String doing, Effect effect, S3Exception e) {
        return switch (code(e)) {
            case "AccessDenied" -> denied(doing, e);
            case "NoSuchBucket", "NoSuchUpload" -> missing(doing, effect, e);
            case "PreconditionFailed" -> preconditionFailed(doing, effect, e);
            case "EntityTooSmall", "EntityTooLarge", "InvalidPart", "InvalidPartOrder", "InvalidRequest" ->
                refused(doing, e);
            case String code when CREDENTIALS.contains(code) || WRONG_BYTES.contains(code) ->
                badRequest(doing, effect, e);
            default -> failed(doing, effect, e);
        };
    }

    private static CloudException elsewhere(String doing, S3Exception e) {
        return new CloudException.Refused(doing, region(e)
                .map(region -> "the bucket is in region " + region + "; add --region " + region)
                .orElse(describe(e) + "; the service expects another region: give its name with --region"), e);
    }

    /** The region that a failure names as the bucket's, if the request was for another one. */
    static Optional<String> rightRegion(CloudException e) {
        return e.getCause() instanceof S3Exception said && (said.statusCode() == 301 || said.statusCode() == 307
                || WRONG_REGION.contains(code(said))) ? region(said) : Optional.empty();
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
        return e.getCause() instanceof S3Exception said && said.statusCode() == NOT_IMPLEMENTED;
    }

    private static CloudException missing(String doing, Effect effect, S3Exception e) {
        return switch (code(e)) {
            case "NoSuchBucket" -> new CloudException.Refused(doing, "the bucket does not exist", e);
            case "NoSuchUpload" -> effect == Effect.VISIBLE
                    ? new CloudException.OutcomeUnknown(doing + ": the upload is gone, perhaps by an earlier try", e)
                    : new CloudException.NotFound(doing + ": there is no such upload", e);
            default -> new CloudException.NotFound(doing + ": there is no such object or version", e);
        };
    }

    private static CloudException preconditionFailed(String doing, Effect effect, S3Exception e) {
        if (effect == Effect.VISIBLE && e.numAttempts() > 1) {
            // An earlier attempt may have stored the object that made this condition fail.
            return new CloudException.OutcomeUnknown(doing + ": the condition failed on a second try", e);
        }
        return new CloudException.PreconditionFailed(doing + ": the condition does not hold", e);
    }

    private static CloudException denied(String doing, S3Exception e) {
        if (code(e).equals("InvalidObjectState")) {
            return new CloudException.Archived(doing, e);
        }
        if (code(e).equals("ExpiredToken")) {
            return new CloudException.AccessDenied(doing + ": " + describe(e) + "; the session token has expired: give"
                    + " the target new credentials, or --aws-profile or --aws-chain, which renew themselves", e);
        }
        return new CloudException.AccessDenied(doing + ": " + describe(e)
                + "; check the target's credentials, what they allow, and this machine's clock", e);
    }

    private static CloudException badRequest(String doing, Effect effect, S3Exception e) {
        String code = code(e);
        if (WRONG_REGION.contains(code)) {
            return elsewhere(doing, e);
        }
        if (CREDENTIALS.contains(code)) {
            return denied(doing, e);
        }
        if (WRONG_BYTES.contains(code)) {
            return new CloudException.Corrupt(doing + ": checksum mismatch in transit: " + describe(e), e);
        }
        if (UNREAD.contains(code)) {
            return new CloudException.Unavailable(doing + ": " + describe(e), RETRY_AFTER, e);
        }
        if (code.equals("XMinioInvalidResourceName") && effect == Effect.NONE) {
            return new CloudException.NotFound(doing + ": nothing can have this name or id", e);
        }
        if (code.equals("NoSuchVersion") || (code.equals("InvalidArgument") && aboutVersion(e))) {
            return new CloudException.NotFound(doing + ": there is no such version", e);
        }
        return refused(doing, e);
    }

    private static boolean aboutVersion(S3Exception e) {
        String text = describe(e);
        return text.contains("ersion id") || text.contains("ersionId");
    }

    private static CloudException overloaded(String doing, Effect effect, S3Exception e) {
        if (effect == Effect.VISIBLE && e.numAttempts() > 1) {
            return failed(doing, effect, e);
        }
        return new CloudException.Unavailable(doing + ": " + describe(e), retryAfter(e), e);
    }

    private static CloudException failed(String doing, Effect effect, S3Exception e) {
        return switch (effect) {
            case NONE -> new CloudException.Unavailable(doing + ": " + describe(e), retryAfter(e), e);
            case VISIBLE -> new CloudException.OutcomeUnknown(doing + ": " + describe(e), e);
        };
    }

    private static CloudException refused(String doing, S3Exception e) {
        return new CloudException.Refused(doing, describe(e), e);
    }

    static CloudException unanswered(String doing, Effect effect, Exception e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SourcedCredentials.UnavailableException) {
                return new CloudException.AccessDenied(doing + ": no credentials: " + cause.getMessage()
                        + "; they are looked for by the appliance's process, with its user and its environment", e);
            }
        }
        if (Network.isUntrusted(e)) {
            return new CloudException.Unavailable(
                    doing + ": " + Network.untrustedRemedy() + " (" + e.getMessage() + ")",
                    RETRY_AFTER, e);
        }
        boolean sent = !neverConnected(e) || (e instanceof SdkException sdk && sdk.numAttempts() > 1);
        if (effect == Effect.VISIBLE && sent) {
            return new CloudException.OutcomeUnknown(doing + ": no answer: " + e.getMessage(), e);
        }
        return new CloudException.Unavailable(doing + ": no answer: " + e.getMessage(), RETRY_AFTER, e);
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
                .map(wait -> wait.compareTo(RETRY_AFTER_AT_MOST) > 0 ? RETRY_AFTER_AT_MOST : wait)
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
