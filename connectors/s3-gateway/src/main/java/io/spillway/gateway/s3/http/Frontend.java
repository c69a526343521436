package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.RequestHead;
/**
 * Another API on a port of its own. It shares the S3 port's threads, certificate, connection limit and request slots.
 */
public interface Frontend {
    /** Authenticates and routes a request before it has a slot. Must not read the body. */
    Routed route(RequestHead head, String requestId, InetSocketAddress local, InetAddress client)
            throws S3Exception, ObjectStoreException;

    /** Default headers of every response, in place of S3's request IDs. */
    Map<String, String> commonHeaders(String requestId);

    /** Builds this API's response to a server or store error. */
    S3Response errorResponse(S3Exception error);

    /** A status with its reason phrase. */
    static String statusLine(int status) {
        return HttpResponseStatus.valueOf(status).toString();
    }

    /** @param operation the nearest one in S3, for logs and metrics; without one, the request needs no slot */
    record Routed(AccountPrincipal caller, Optional<S3Operation> operation, Optional<ContainerName> bucket,
            Optional<ObjectKey> key, Handler handler) {
        public static Routed withFixedResponse(AccountPrincipal caller, S3Response response) {
            return new Routed(caller, Optional.empty(), Optional.empty(), Optional.empty(), (_, _) -> response);
        }
    }

    interface Handler {
        S3Response answer(BodyReader body, HeapBudget.Share heap) throws ObjectStoreException, IOException;
    }
}
