package io.spillway.gateway.s3.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.request.RequestHead;

/** Is told of every request once, when it is over: for the request log and for metrics. */
@FunctionalInterface
public interface RequestObserver {
    RequestObserver NONE = _ -> {};

    /**
     * Called on the request's own thread, after the last byte of the answer was handed to the system or the client went
     * away. The client's next request on this connection waits for the return, so this must not block.
     */
    void ended(Request request);

    /**
     * What became of one request.
     *
     * @param id as the client has it in {@code x-amz-request-id}
     * @param caller empty if the signature was refused
     * @param operation empty if the request was refused before its operation was found; so are bucket and key
     * @param status of the answer; {@value #NO_ANSWER} if the client went away before it
     * @param received bytes of the request's body as they came, framing included
     * @param sent bytes of the answer's body
     * @param duration from the request's head to the answer's end
     * @param head present if the operation is; it holds signatures, which must not be logged
     */
    record Request(String id, Optional<Principal.AccountPrincipal> caller, Optional<S3Operation> operation,
            Optional<ContainerName> bucket, Optional<ObjectKey> key, int status, Optional<Failure> failure,
            long received, long sent, Duration duration, InetSocketAddress client, Optional<RequestHead> head) {
        public static final int NO_ANSWER = 499;
    }

    /**
     * Why a request failed.
     *
     * @param code of S3, such as {@code NoSuchKey}; {@value #CLIENT_GONE} if the client did not take part to the end
     * @param refused the header, parameter or argument that was refused, if it was one
     */
    record Failure(String code, String message, Optional<String> refused) {
        public static final String CLIENT_GONE = "ClientGone";
        /** The answer broke off after its head had left: the store or a disk failed, not the client. */
        public static final String CUT_OFF = "CutOff";
    }
}
