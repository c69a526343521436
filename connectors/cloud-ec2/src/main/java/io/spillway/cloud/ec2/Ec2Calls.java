package io.spillway.cloud.ec2;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.line.pace.Backoff;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Calls to AWS: what their failures mean, and how EC2's eventual consistency is waited out. */
final class Ec2Calls {
    static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    private static final Set<String> ACCESS_DENIED_CODES = Set.of("UnauthorizedOperation", "AuthFailure",
            "AccessDenied",
            "InvalidClientTokenId", "ExpiredToken", "RequestExpired", "SignatureDoesNotMatch");
    /** What EC2 answers until a change has reached all its servers (EC2 Developer Guide, "Eventual consistency"). */
    private static final Set<String> EVENTUAL_CONSISTENCY_CODES = Set.of("InvalidGroup.NotFound",
            "InvalidGroup.Duplicate",
            "InvalidInstanceID.NotFound", "DependencyViolation");
    /** The waits double, and add up to about two minutes. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(64));
    private static final int ATTEMPTS = 10;

    private Ec2Calls() {}

    /** Like {@link #call}, for a call that depends on a change which may be only moments old. */
    static <T> T callUntilConsistent(String doing, Supplier<T> call) throws CloudException {
        for (int attempt = 1;; attempt++) {
            try {
                return call(doing, call);
            } catch (CloudException.Refused e) {
                if (attempt == ATTEMPTS || !EVENTUAL_CONSISTENCY_CODES.contains(code(e))) {
                    throw e;
                }
            }
            try {
                Thread.sleep(BACKOFF.after(attempt));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CloudException.Unavailable(doing + ": interrupted", RETRY_AFTER, e);
            }
        }
    }

    /** AWS's error code; empty if it gave none. */
    static String code(CloudException e) {
        return e.getCause() instanceof AwsServiceException said && said.awsErrorDetails() != null
                ? Objects.toString(said.awsErrorDetails().errorCode(), "")
                : "";
    }

    /** Calls AWS and translates a failure. The SDK has already retried it. */
    static <T> T call(String doing, Supplier<T> call) throws CloudException {
        try {
            return call.get();
        } catch (AwsServiceException e) {
            if (e instanceof S3Exception && e.statusCode() == 404) {
                throw new CloudException.NotFound(doing + ": it is not there", e);
            }
            // An answer to HEAD has no body, and so no details.
            Optional<AwsErrorDetails> details = Optional.ofNullable(e.awsErrorDetails());
            String code = details.map(AwsErrorDetails::errorCode).orElse("status " + e.statusCode());
            String message = details.map(AwsErrorDetails::errorMessage).orElseGet(e::getMessage);
            throw ACCESS_DENIED_CODES.contains(code) || e.statusCode() == 401 || e.statusCode() == 403
                    ? new CloudException.AccessDenied(
                            doing + ": AWS does not allow it with these credentials: " + message, e)
                    : new CloudException.Refused(doing, message + " (" + code + ")", e);
        } catch (SdkException e) {
            throw new CloudException.Unavailable(doing + ": " + e.getMessage(), RETRY_AFTER, e);
        }
    }
}
