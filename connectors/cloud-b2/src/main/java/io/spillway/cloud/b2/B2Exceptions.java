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
        T make() throws B2Exception;
    }

    static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    private static final Duration RETRY_AFTER_AT_MOST = Duration.ofHours(1);
    private static final String ABSENT = "file_not_present";
    private static final Pattern SHA1_MISMATCH = Pattern.compile("(?i)(sha1|checksum) did not match");
    /** The code of a 401 that is about a file's lock, and not about the key. */
    static final String LOCKED = "access_denied";

    private B2Exceptions() {}

    /** @param doing the operation and file, for the message */
    static CloudException translated(String doing, Effect effect, B2Exception e) {
        if (e instanceof B2NetworkBaseException) {
            return unanswered(doing, effect, e);
        }
        if (e instanceof B2LocalException) {
            return local(doing, effect, e);
        }
        return switch (e.getStatus()) {
            case 400 -> badRequest(doing, e);
            case 401 -> unauthorized(doing, e);
            case 403 -> forbidden(doing, effect, e);
            case 404 -> missing(doing, e);
            case 416 -> new CloudException.Corrupt(doing + ": the file ends before the range does", e);
            case 408, 429, 503 -> unavailable(doing, e);
            default -> e.getStatus() >= 500 ? failed(doing, effect, e) : refused(doing, e);
        };
    }

    private static CloudException badRequest(String doing, B2Exception e) {
        return switch (e.getCode()) {
            case "bad_bucket_id" -> new CloudException.Refused(doing, "the bucket does not exist", e);
            case ABSENT, "no_such_file" -> new CloudException.NotFound(doing + ": there is no such file or version", e);
            case "part_sha1_mismatch" -> wrongBytes(doing, e);
            // A retry uploads missing parts again and gets a new token.
            case "missing_part", "auth_token_limit" -> unavailable(doing, e);
            default -> SHA1_MISMATCH.matcher(text(e)).find() ? wrongBytes(doing, e) : refused(doing, e);
        };
    }

    private static CloudException wrongBytes(String doing, B2Exception e) {
        return new CloudException.Corrupt(doing + ": checksum mismatch in transit: " + describe(e), e);
    }

    /**
     * A 404 without a B2 error code may come from a proxy, so it does not mean that the file is missing. HEAD responses
     * do get B2's code.
     */
    private static CloudException missing(String doing, B2Exception e) {
        return switch (e.getCode()) {
            case "not_found", "no_such_file", ABSENT ->
                new CloudException.NotFound(doing + ": there is no such file or version", e);
            default -> refused(doing, e);
        };
    }

    /** Whether B2 reported a bad request. For a request that holds only an ID, that ID is malformed or unknown. */
    static boolean isBadRequest(CloudException e) {
        return e.getCause() instanceof B2BadRequestException bad
                && (bad.getCode().equals("bad_request") || bad.getCode().equals("invalid_file_id"));
    }

    /** Whether B2 reported specifically that this file version does not exist. */
    static boolean isAbsent(CloudException e) {
        return e.getCause() instanceof B2BadRequestException bad && bad.getCode().equals(ABSENT);
    }

    /** Whether it is the key that does not allow a call, and not a lock on one file. */
    static boolean isOfTheKey(CloudException.AccessDenied e) {
        return e.getCause() instanceof B2UnauthorizedException denied && !denied.getCode().equals(LOCKED);
    }

    private static CloudException unauthorized(String doing, B2Exception e) {
        String remedy = switch (e.getCode()) {
            case "bad_auth_token", "expired_auth_token" ->
                "the application key is wrong, was removed, or has expired; give the target another one";
            case LOCKED -> "the file is locked";
            default ->
                "the application key is wrong, or does not allow this; docs/reference/targets.md lists what it needs";
        };
        return new CloudException.AccessDenied(doing + ": " + describe(e) + "; " + remedy, e);
    }

    /** A 403 means an account cap or, for changes only, a file lock. */
    private static CloudException forbidden(String doing, Effect effect, B2Exception e) {
        if (effect == Effect.NONE || e.getCode().endsWith("cap_exceeded")) {
            return new CloudException.Refused(doing, describe(e)
                    + "; a cap of the account is reached: raise it under Caps & Alerts, or wait until it resets",
                    e);
        }
        return new CloudException.AccessDenied(
                doing + ": " + describe(e) + "; the file is locked, or a cap of the account is reached", e);
    }

    private static CloudException unavailable(String doing, B2Exception e) {
        Integer seconds = e.getRetryAfterSecondsOrNull();
        Duration wait = seconds == null || seconds < 0 ? RETRY_AFTER : Duration.ofSeconds(seconds);
        return new CloudException.Unavailable(doing + ": " + describe(e),
                wait.compareTo(RETRY_AFTER_AT_MOST) > 0 ? RETRY_AFTER_AT_MOST : wait, e);
    }

    private static CloudException failed(String doing, Effect effect, B2Exception e) {
        return switch (effect) {
            case NONE -> unavailable(doing, e);
            case VISIBLE -> new CloudException.OutcomeUnknown(doing + ": " + describe(e), e);
        };
    }

    private static CloudException unanswered(String doing, Effect effect, B2Exception e) {
        if (Network.isUntrusted(e)) {
            return new CloudException.Unavailable(doing + ": " + Network.untrustedRemedy() + " (" + text(e) + ")",
                    RETRY_AFTER, e);
        }
        String what = doing + ": no answer: " + text(e);
        return effect == Effect.VISIBLE && !(e instanceof B2ConnectFailedException)
                ? new CloudException.OutcomeUnknown(what, e)
                : new CloudException.Unavailable(
                        what + "; see that the service can be reached from here (address, proxy, network)", RETRY_AFTER,
                        e);
    }

    /** Translates the SDK's local errors: an unparsable response or an interrupted wait. */
    private static CloudException local(String doing, Effect effect, B2Exception e) {
        return switch (effect) {
            case NONE -> new CloudException.Unavailable(doing + ": " + describe(e), RETRY_AFTER, e);
            case VISIBLE -> new CloudException.OutcomeUnknown(doing + ": " + describe(e), e);
        };
    }

    /** Whether the SDK gave up because the thread was interrupted; it keeps that to itself. */
    static boolean isInterrupted(CloudException e) {
        return e.getCause() instanceof B2LocalException local && text(local).startsWith("interrupted");
    }

    private static CloudException refused(String doing, B2Exception e) {
        return new CloudException.Refused(doing, describe(e), e);
    }

    private static String describe(B2Exception e) {
        String text = text(e);
        return "status " + e.getStatus() + " " + e.getCode() + (text.isEmpty() ? "" : " (" + text + ")");
    }

    private static String text(B2Exception e) {
        return e.getMessage() == null ? "" : e.getMessage();
    }
}
