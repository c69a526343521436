package io.spillway.cloud.azure;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpResponse;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.network.Network;

/** Classifies the SDK's failures. Its messages can hold a signature, so only status and error code are passed on. */
final class AzureExceptions {
    private static final HttpHeaderName ERROR_CODE_HEADER = HttpHeaderName.fromString("x-ms-error-code");
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
    private static final int MAX_CAUSES = 16;

    /** Whether a request without an answer may have changed what readers see. */
    enum Effect {
        NONE, VISIBLE
    }

    private AzureExceptions() {}

    static <T> T call(String operation, Effect effect, Supplier<T> request) throws CloudException {
        try {
            return request.get();
        } catch (RuntimeException e) {
            throw translate(operation, effect, e);
        }
    }

    static CloudException translate(String operation, Effect effect, Exception failure) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES).toList();
        if (Network.isUntrusted(failure)) {
            return new CloudException.Refused(operation, Network.untrustedRemedy());
        }
        for (Throwable cause : causes) {
            if (cause instanceof CloudException login) {
                // This attempt was not sent, but an earlier one may have been.
                return failure.getSuppressed().length == 0
                        ? login
                        : transientFailure(operation + ": " + login.getMessage(), effect);
            }
            if (cause instanceof HttpResponseException refusal
                    && refusal.getResponse() != null) {
                return fromResponse(operation, effect, refusal.getResponse());
            }
            if (cause instanceof IOException || cause instanceof InterruptedException) {
                boolean unsent = Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                        .allMatch(attempt -> attempt.getCause() instanceof ConnectException
                                || attempt.getCause() instanceof UnknownHostException);
                return transientFailure(operation + ": " + cause, unsent ? Effect.NONE : effect);
            }
        }
        return transientFailure(operation + ": the answer cannot be read (" + causes.getLast().getClass()
                .getSimpleName()
                + "); check that --endpoint names a blob service", effect);
    }

    private static CloudException transientFailure(String message, Effect effect) {
        return effect == Effect.VISIBLE
                ? new CloudException.OutcomeUnknown(message)
                : new CloudException.Unavailable(message, RETRY_AFTER);
    }

    private static CloudException fromResponse(String operation, Effect effect, HttpResponse answer) {
        int status = answer.getStatusCode();
        String code = Objects.requireNonNullElse(answer.getHeaderValue(ERROR_CODE_HEADER), "");
        String message = (operation + ": the service answered " + status + " " + code).strip();
        return switch (code) {
            case "BlobNotFound" -> new CloudException.NotFound(message);
            case "BlobAlreadyExists", "ConditionNotMet", "SourceConditionNotMet", "TargetConditionNotMet" ->
                new CloudException.PreconditionFailed(message);
            case "BlobArchived", "BlobBeingRehydrated" -> new CloudException.Archived(operation);
            case "Md5Mismatch" -> new CloudException.Corrupt(message + "; the bytes were damaged on their way");
            // Blocks expire after a week, and another commit to the name discards them.
            case "InvalidBlockList" -> new CloudException.Unavailable(message + "; the upload restarts", RETRY_AFTER);
            case "ContainerNotFound", "ContainerBeingDeleted" ->
                new CloudException.Refused(message, "create the container, or correct --bucket");
            case "BlobImmutableDueToPolicy", "BlobImmutableDueToLegalHold" ->
                new CloudException.AccessDenied(message + "; the blob is locked");
            case "InvalidAuthenticationInfo" -> new CloudException.AccessDenied(message + "; check the credentials");
            case "SnapshotsPresent" -> new CloudException.Refused(message, "delete the blob's snapshots");
            case "BlobAccessTierNotSupportedForAccountType" -> new CloudException.Refused(message,
                    "use a general-purpose v2 account; Archive needs LRS, GRS or RA-GRS");
            case "AuthorizationPermissionMismatch" -> new CloudException.AccessDenied(message
                    + "; grant the role Storage Blob Data Contributor (Owner for versions and locks), or a SAS with"
                    + " read, write, delete, delete version and list");
            default -> switch (status) {
                case 401, 403 -> new CloudException.AccessDenied(message
                        + "; check the credentials, their expiry, this node's clock and the account's firewall");
                case 407 -> new CloudException.AccessDenied(
                        operation + ": the proxy wants a login; check proxy_user and proxy_password in the"
                                + " credentials");
                case 416 -> new CloudException.Corrupt(operation + ": the blob ends before the range");
                // Throttling too: an earlier attempt may have been carried out.
                default -> status >= 500 || status == 408 || status == 429 || status < 300
                        ? transientFailure(message, effect)
                        : new CloudException.Refused(message, "check --endpoint and the account's settings");
            };
        };
    }
}
