package io.spillway.gateway.s3.http;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.request.RequestHead;

/** Receives each finished request once, for the request log and metrics. */
@FunctionalInterface
public interface RequestObserver {
    RequestObserver NONE = _ -> {};

    /**
     * Called on the request's thread after the response is written or the client disconnects. It must not block,
     * because the connection's next request waits for it.
     */
    void onRequestFinished(Request request);

    /**
     * The outcome of a request.
     *
     * @param id the value of {@code x-amz-request-id}
     * @param caller empty if the request was not authenticated
     * @param operation empty, like bucket and key, if the request failed before routing
     * @param status the HTTP status; {@value #NO_RESPONSE} if the client disconnected first
     * @param received bytes of the request body, framing included
     * @param sent bytes of the response body
     * @param duration from the request's head to the end of the response
     * @param head present if the operation is; it holds signatures, which must not be logged
     */
    record Request(String id, Optional<Principal.AccountPrincipal> caller, Optional<S3Operation> operation,
            Optional<ContainerName> bucket, Optional<ObjectKey> key, int status, Optional<Failure> failure,
            long received, long sent, Duration duration, InetAddress client, Optional<RequestHead> head) {
        public static final int NO_RESPONSE = 499;
    }

    /**
     * Why a request failed.
     *
     * @param code S3's code, such as {@code NoSuchKey}; {@value #CLIENT_GONE} if the client disconnected or stalled
     * @param refused the rejected header, parameter or argument, if any
     */
    record Failure(String code, String message, Optional<String> refused) {
        public static final String CLIENT_GONE = "ClientGone";
        /** The store or a disk failed after the response headers were sent, so the response is truncated. */
        public static final String CUT_OFF = "CutOff";
    }
}
