package io.spillway.gateway.swift.request;

import java.util.Map;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.http.Frontend;
import io.spillway.gateway.s3.operation.S3Response;
/** An error response. */
public final class SwiftException extends Exception {
    private final int status;

    public SwiftException(int status, String message) {
        super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.status = status;
    }

    /** Translates an error of the HTTP server or the store. */
    public static SwiftException of(S3Exception error) {
        return new SwiftException(switch (error.code()) {
            case BAD_DIGEST -> 422;
            case ENTITY_TOO_LARGE, QUOTA_EXCEEDED -> 413;
            case INVALID_PART, INVALID_OBJECT_STATE -> 409;
            case INVALID_URI -> 412;
            case TOO_MANY_BUCKETS -> 403;
            // The store reports a delete marker this way.
            case METHOD_NOT_ALLOWED -> 404;
            default -> error.code().status();
        }, error.details().getOrDefault("Detail", error.text()));
    }

    public static SwiftException of(ObjectStoreException error) {
        return of(StoreErrors.translate(error));
    }

    public int status() {
        return status;
    }

    /** The status as bulk reports write it, such as {@code 404 Not Found}. */
    public String statusLine() {
        return Frontend.statusLine(status);
    }

    public S3Response response() {
        return Format.TEXT.response(status, Map.of(), Format.escape(String.valueOf(getMessage()))).withHeader(
                "content-type",
                "text/html; charset=UTF-8");
    }
}
