package io.spillway.appliance.selfservice;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.http.Frontend;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.membership.NodeRoutes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

/** The listener of the self-service page. It knows one route, whose requests it hands to the leader. */
public final class SelfServicePort implements Frontend {
    public static final String PATH = "/folder/";
    private static final String NODE_ROUTE = "/self-service";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** A button sends one name of up to 1,024 bytes, in Base64. */
    private static final int MAX_BODY_BYTES = 2048;
    private static final Pattern FORM = Pattern.compile("file=([A-Za-z0-9_-]+|\\*)");
    /** Each request costs the leader a listing, and anybody can send one. */
    private static final int MAX_CONCURRENT_REQUESTS = 16;

    private final SelfService service;
    private final NodeRoutes routes;
    private final Semaphore slots = new Semaphore(MAX_CONCURRENT_REQUESTS);

    public SelfServicePort(SelfService service, NodeRoutes routes) {
        this.service = service;
        this.routes = routes;
        routes.register(NODE_ROUTE,
                request -> Cbor.encode(service.answer(Cbor.decode(request, SelfService.Request.class))));
    }

    @Override
    public Routed route(RequestHead head, String requestId, InetSocketAddress local, InetAddress client) {
        String path = new String(head.path(), US_ASCII);
        if (!path.startsWith(PATH) || !Set.of("GET", "HEAD", "POST").contains(head.method())) {
            return Routed.withFixedResponse(AccountPrincipal.ANONYMOUS,
                    toResponse(service.fail(404, "Open the link of the note in your folder.")));
        }
        return new Routed(AccountPrincipal.ANONYMOUS, Optional.empty(), Optional.empty(), Optional.empty(),
                (body, _) -> {
                    Optional<String> file = head.method().equals("POST") ? readButton(body) : Optional.empty();
                    return toResponse(head.method().equals("POST") && file.isEmpty()
                            ? service.fail(400,
                                    "This request is not one of the page's. Open the link of the note again.")
                            : askLeader(new SelfService.Request(path.substring(PATH.length()), file,
                                    head.query().get("after"),
                                    head.query().get("job"), client.getHostAddress())));
                });
    }

    private static Optional<String> readButton(BodyReader body) throws IOException {
        ByteBuffer form = ByteBuffer.allocate(MAX_BODY_BYTES);
        while (form.hasRemaining() && body.read(form) >= 0) {
            // One read may bring less than there is.
        }
        return Optional.of(FORM.matcher(US_ASCII.decode(form.flip()))).filter(Matcher::matches)
                .map(match -> match.group(1));
    }

    private SelfService.Reply askLeader(SelfService.Request request) {
        if (!slots.tryAcquire()) {
            return service.busy();
        }
        try {
            return Cbor.decode(routes.callLeader(NODE_ROUTE, Cbor.encode(request), TIMEOUT), SelfService.Reply.class);
        } catch (IOException _) {
            return service.busy();
        } finally {
            slots.release();
        }
    }

    /** The location is relative, so that it holds behind a proxy. */
    private static S3Response toResponse(SelfService.Reply reply) {
        return reply.status() == 303
                ? S3Response.of(303, Map.of("location", reply.text()))
                : new S3Response(reply.status(), Map.of("content-type", "text/html; charset=utf-8"),
                        new S3Response.Xml(reply.text().getBytes(UTF_8)));
    }

    @Override
    public Map<String, String> commonHeaders(String requestId) {
        return Map.of("content-security-policy",
                "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'",
                "referrer-policy", "no-referrer", "cache-control", "no-store", "x-content-type-options", "nosniff",
                "x-robots-tag", "noindex");
    }

    @Override
    public S3Response errorResponse(S3Exception error) {
        return toResponse(service.busy());
    }
}
