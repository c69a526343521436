package io.spillway.cloud.b2;

import java.time.Duration;
import java.util.regex.Pattern;

import com.backblaze.b2.client.exceptions.B2BadRequestException;
import com.backblaze.b2.client.exceptions.B2ConnectFailedException;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.exceptions.B2LocalException;
import com.backblaze.b2.client.exceptions.B2NetworkBaseException;
import com.backblaze.b2.client.exceptions.B2UnauthorizedException;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.network.Network;

/** Translates B2 responses and SDK failures into {@link CloudException}. No other class classifies them. */
final class B2Exceptions {
    /** What a request may have changed if its response is lost. */
    enum Effect {
        /** The request changes nothing visible, as with reads, part uploads and cancels. */
        NONE,
        /** The request may have created or deleted an object. */
        VISIBLE
    }

    /** A call to the SDK. */
    interface Call<T> {
        T call() throws B2Exception;
    }

    static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);
    private static final String FILE_NOT_PRESENT_CODE = "file_not_present";
    private static final Pattern SHA1_MISMATCH = Pattern.compile("(?i)(sha1|checksum) did not match");
    /** The code of a 401 that is about a file's lock, and not about the key. */
    static final String FILE_LOCKED_CODE = "access_denied";

    private B2Exceptions() {}

    /** @param operation the operation and file, for the message */
    static CloudException translate(String operation, Effect effect, B2Exception e) {
        if (e instanceof B2NetworkBaseException) {
            return networkError(operation, effect, e);
        }
        if (e instanceof B2LocalException) {
            return localError(operation, effect, e);
        }
        return switch (e.getStatus()) {
            case 400 -> badRequest(operation, e);
            case 401 -> unauthorized(operation, e);
            case 403 -> forbidden(operation, effect, e);
            case 404 -> missing(operation, e);
            case 416 -> new CloudException.Corrupt(operation + ": the file ends before the range does", e);
            case 408, 429, 503 -> unavailable(operation, e);
            default -> e.getStatus() >= 500 ? serverError(operation, effect, e) : refused(operation, e);
        };
    }

    private static CloudException badRequest(String operation, B2Exception e) {
        return switch (e.getCode()) {
            case "bad_bucket_id" -> new CloudException.Refused(operation, "the bucket does not exist", e);
            case FILE_NOT_PRESENT_CODE, "no_such_file" -> new CloudException.NotFound(operation
                    + ": there is no such file or version", e);
            case "part_sha1_mismatch" -> checksumMismatch(operation, e);
            // A retry uploads missing parts again and gets a new token.
            case "missing_part", "auth_token_limit" -> unavailable(operation, e);
            default -> SHA1_MISMATCH.matcher(text(e)).find() ? checksumMismatch(operation, e) : refused(operation, e);
        };
    }

    private static CloudException checksumMismatch(String operation, B2Exception e) {
        return new CloudException.Corrupt(operation + ": checksum mismatch in transit: " + describe(e), e);
    }

    /**
     * A 404 without a B2 error code may come from a proxy, so it does not mean that the file is missing. HEAD responses
     * do get B2's code.
     */
    private static CloudException missing(String operation, B2Exception e) {
        return switch (e.getCode()) {
            case "not_found", "no_such_file", FILE_NOT_PRESENT_CODE ->
                new CloudException.NotFound(operation + ": there is no such file or version", e);
            default -> refused(operation, e);
        };
    }

    /** Whether B2 reported a bad request. For a request that holds only an ID, that ID is malformed or unknown. */
    static boolean isBadRequest(CloudException e) {
        return e.getCause() instanceof B2BadRequestException bad
                && (bad.getCode().equals("bad_request") || bad.getCode().equals("invalid_file_id"));
    }

    /** Whether B2 reported specifically that this file version does not exist. */
    static boolean isAbsent(CloudException e) {
        return e.getCause() instanceof B2BadRequestException bad && bad.getCode().equals(FILE_NOT_PRESENT_CODE);
    }

    /** Whether it is the key that does not allow a call, and not a lock on one file. */
    static boolean isDeniedForKey(CloudException.AccessDenied e) {
        return e.getCause() instanceof B2UnauthorizedException denied && !denied.getCode().equals(FILE_LOCKED_CODE);
    }

    private static CloudException unauthorized(String operation, B2Exception e) {
        String remedy = switch (e.getCode()) {
            case "bad_auth_token", "expired_auth_token" ->
                "the application key is wrong, was removed, or has expired; give the target another one";
            case FILE_LOCKED_CODE -> "the file is locked";
            default ->
                "the application key is wrong, or does not allow this; docs/reference/targets.md lists what it needs";
        };
        return new CloudException.AccessDenied(operation + ": " + describe(e) + "; " + remedy, e);
    }

    /** A 403 means an account cap or, for changes only, a file lock. */
    private static CloudException forbidden(String operation, Effect effect, B2Exception e) {
        if (effect == Effect.NONE || e.getCode().endsWith("cap_exceeded")) {
            return new CloudException.Refused(operation, describe(e)
                    + "; a cap of the account is reached: raise it under Caps & Alerts, or wait until it resets",
                    e);
        }
        return new CloudException.AccessDenied(
                operation + ": " + describe(e) + "; the file is locked, or a cap of the account is reached", e);
    }

    private static CloudException unavailable(String operation, B2Exception e) {
        Integer seconds = e.getRetryAfterSecondsOrNull();
        Duration wait = seconds == null || seconds < 0 ? RETRY_AFTER : Duration.ofSeconds(seconds);
        return new CloudException.Unavailable(operation + ": " + describe(e),
                wait.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : wait, e);
    }

    private static CloudException serverError(String operation, Effect effect, B2Exception e) {
        return switch (effect) {
            case NONE -> unavailable(operation, e);
            case VISIBLE -> new CloudException.OutcomeUnknown(operation + ": " + describe(e), e);
        };
    }

    private static CloudException networkError(String operation, Effect effect, B2Exception e) {
        if (Network.isUntrusted(e)) {
            return new CloudException.Unavailable(operation + ": " + Network.untrustedRemedy() + " (" + text(e) + ")",
                    RETRY_AFTER, e);
        }
        String what = operation + ": no answer: " + text(e);
        return effect == Effect.VISIBLE && !(e instanceof B2ConnectFailedException)
                ? new CloudException.OutcomeUnknown(what, e)
                : new CloudException.Unavailable(
                        what + "; see that the service can be reached from here (address, proxy, network)", RETRY_AFTER,
                        e);
    }

    /** Translates the SDK's local errors: an unparsable response or an interrupted wait. */
    private static CloudException localError(String operation, Effect effect, B2Exception e) {
        return switch (effect) {
            case NONE -> new CloudException.Unavailable(operation + ": " + describe(e), RETRY_AFTER, e);
            case VISIBLE -> new CloudException.OutcomeUnknown(operation + ": " + describe(e), e);
        };
    }

    /** Whether the SDK gave up because the thread was interrupted; it keeps that to itself. */
    static boolean isInterrupted(CloudException e) {
        return e.getCause() instanceof B2LocalException local && text(local).startsWith("interrupted");
    }

    private static CloudException refused(String operation, B2Exception e) {
        return new CloudException.Refused(operation, describe(e), e);
    }

    private static String describe(B2Exception e) {
        String text = text(e);
        return "status " + e.getStatus() + " " + e.getCode() + (text.isEmpty() ? "" : " (" + text + ")");
    }

    private static String text(B2Exception e) {
        return e.getMessage() == null ? "" : e.getMessage();
    }
}
