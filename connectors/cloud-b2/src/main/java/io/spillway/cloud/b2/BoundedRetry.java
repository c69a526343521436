package io.spillway.cloud.b2;

import java.time.Duration;
import java.util.Set;

import com.backblaze.b2.client.B2RetryPolicy;
import com.backblaze.b2.client.exceptions.B2ConnectFailedException;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.exceptions.B2NetworkBaseException;
import com.backblaze.b2.client.exceptions.B2ServiceUnavailableException;
import com.backblaze.b2.client.exceptions.B2TooManyRequestsException;
import com.backblaze.b2.client.exceptions.B2UnauthorizedException;
import io.spillway.line.Lane;
import org.jspecify.annotations.Nullable;

/**
 * The SDK's retry policy, with limited attempts and delays. A call that creates a file is not retried if it may have
 * succeeded, because B2 has no conditional put and bills each duplicate. Backblaze's integration checklist advises
 * retrying; docs/internals/adr/0011-backblaze-b2.md says why we do not.
 */
final class BoundedRetry implements B2RetryPolicy {
    /** The calls, by the SDK's names, that each make a file of their own. */
    private static final Set<String> FILE_CREATING_OPERATIONS = Set.of("b2_upload_file", "b2_start_large_file");
    /** The one call that is a HEAD, whose answers have neither code nor text. */
    private static final String HEAD_OPERATION = "get_file_info_by_name";
    private static final int INTERNAL_ERROR = 500;

    private final int attempts;
    private final Duration maxRetryDelay;

    BoundedRetry(B2Settings.Limits limits) {
        this.attempts = limits.attempts();
        this.maxRetryDelay = limits.maxRetryDelay();
    }

    @Override
    public @Nullable Integer gotRetryableAfterDelay(String operation, int attemptsSoFar, long tookMillis,
            B2Exception e) {
        // One 503 for an upload only says that this URL's server is busy, and the SDK takes another.
        if (attemptsSoFar > 1 || !operation.startsWith("b2_upload") || !(e instanceof B2ServiceUnavailableException)) {
            Lane.answered(e.getStatus());
        }
        boolean again = attemptsSoFar < attempts && !TransferAbortedException.isCauseOf(e)
                && !isThrottledHead(operation, e)
                && !(FILE_CREATING_OPERATIONS.contains(operation) && mayHaveBeenCarriedOut(e));
        int seconds = e.getRetryAfterSecondsOrNull() == null
                ? 1 << (attemptsSoFar - 1)
                : e.getRetryAfterSecondsOrNull();
        return again && seconds <= maxRetryDelay.toSeconds() ? seconds : null;
    }

    /**
     * Decides whether to retry with a new token, which is a call of B2's most expensive class. A missing permission is
     * not retried. A HEAD response does not distinguish that from an expired token, so it gets one retry.
     */
    @Override
    public boolean gotRetryableImmediately(String operation, int attemptsSoFar, long tookMillis, B2Exception e) {
        if (B2Exceptions.FILE_LOCKED_CODE.equals(e.getCode())) {
            return false;
        }
        if (e instanceof B2UnauthorizedException denied
                && denied.getRequestCategory() != B2UnauthorizedException.RequestCategory.UPLOADING
                && denied.getCode().equals(B2UnauthorizedException.DEFAULT_CODE)) {
            return operation.equals(HEAD_OPERATION) && attemptsSoFar < 2;
        }
        return attemptsSoFar < attempts;
    }

    /** The SDK drops Retry-After from HEAD responses, so a throttled HEAD is not retried. */
    private static boolean isThrottledHead(String operation, B2Exception e) {
        return operation.equals(HEAD_OPERATION)
                && (e instanceof B2TooManyRequestsException || e instanceof B2ServiceUnavailableException);
    }

    private static boolean mayHaveBeenCarriedOut(B2Exception e) {
        return e.getStatus() == INTERNAL_ERROR
                || (e instanceof B2NetworkBaseException && !(e instanceof B2ConnectFailedException));
    }
}
