package io.spillway.transfer.s3;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.TransferException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/** Classifies the SDK's exceptions: a failure concerns one object, or the whole job. */
final class S3Failures {
    private static final Set<String> BAD_CREDENTIALS = Set.of("InvalidAccessKeyId", "SignatureDoesNotMatch",
            "ExpiredToken", "InvalidToken", "InvalidTokenId", "TokenRefreshRequired");
    private static final Set<String> WRONG_REGION = Set.of("AuthorizationHeaderMalformed", "PermanentRedirect",
            "InvalidRegion");
    private static final Set<String> TEMPORARY = Set.of("RequestTimeout", "RequestTimeTooSkewed", "SlowDown");

    private S3Failures() {}

    /** One version cannot be copied; the others can. */
    static final class ObjectFailure extends Exception {
        private final Kind kind;

        ObjectFailure(Kind kind, String message) {
            super(message);
            this.kind = kind;
        }

        Kind kind() {
            return kind;
        }
    }

    /** Returns the error code, or else the HTTP status; empty if there was no response. */
    static String code(SdkException e) {
        return e instanceof AwsServiceException answer
                ? Optional.ofNullable(answer.awsErrorDetails()).map(details -> details.errorCode())
                        .orElse(Integer.toString(answer.statusCode()))
                : "";
    }

    static int status(SdkException e) {
        return e instanceof AwsServiceException answer ? answer.statusCode() : 0;
    }

    static boolean isUnsupported(SdkException e) {
        return status(e) == 501 || status(e) == 405 || code(e).equals("NotImplemented");
    }

    /** Whether a valid key, or an anonymous caller, lacks a permission. */
    static boolean isDenied(SdkException e) {
        return (status(e) == 403 || status(e) == 401) && !mayConcernJob(e);
    }

    /** Whether other objects may fail alike. */
    static boolean mayConcernJob(SdkException e) {
        return isTemporary(e) || BAD_CREDENTIALS.contains(code(e)) || code(e).equals("NoSuchBucket");
    }

    static boolean isTemporary(SdkException e) {
        return status(e) == 0 || status(e) == 429 || status(e) >= 500 && status(e) != 501
                || TEMPORARY.contains(code(e));
    }

    /** @param permission that the failed call needs */
    static TransferException ofJob(SdkException e, String bucket, String permission) {
        String source = "s3://" + bucket;
        if (isTemporary(e)) {
            boolean tls = Stream.<Throwable>iterate(e, cause -> cause != null, Throwable::getCause)
                    .anyMatch(SSLException.class::isInstance);
            return new TransferException.Unreachable(source + " does not answer (" + message(e) + "); "
                    + (tls ? "name the CA of its certificate with --source-ca" : "check --endpoint and the service"));
        }
        String remedy;
        if (BAD_CREDENTIALS.contains(code(e))) {
            remedy = "repeat the command with valid --credentials";
        } else if (WRONG_REGION.contains(code(e)) || status(e) == 301) {
            remedy = "name its region with --region";
        } else if (status(e) == 404) {
            remedy = "check the bucket's name and --endpoint";
        } else {
            remedy = status(e) == 403 ? "the key needs the permission " + permission : "check --endpoint";
        }
        return new TransferException.Refused(source + " answers " + code(e) + " (" + message(e) + "); " + remedy);
    }

    static ObjectFailure ofObject(SdkException e) {
        Kind kind = switch (status(e)) {
            case 404 -> Kind.VANISHED;
            case 412 -> Kind.UNSTABLE;
            default -> code(e).equals("InvalidObjectState") ? Kind.ARCHIVED : Kind.UNREADABLE;
        };
        return new ObjectFailure(kind, (status(e) == 0 ? "no answer" : code(e)) + ": " + message(e));
    }

    private static String message(SdkException e) {
        return e instanceof AwsServiceException answer && answer.awsErrorDetails() != null
                && answer.awsErrorDetails().errorMessage() != null
                        ? answer.awsErrorDetails().errorMessage()
                        : String.valueOf(e.rawMessage());
    }
}
