package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.spillway.cluster.api.access.Client;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.PendingVersion;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.body.BodyException;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.fair.FairShares;
import io.spillway.gateway.s3.form.PostForm;
import io.spillway.gateway.s3.iam.IamEndpoint;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.RequestHead;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one request at a time per connection, each on its own virtual thread. */
final class RequestRunner {
    private static final Logger LOG = LoggerFactory.getLogger(RequestRunner.class);
    /** How long a verified request waits for a slot before it fails with SlowDown. */
    private static final Duration SLOT_TIMEOUT = Duration.ofSeconds(5);
    /** SplitMix64's golden ratio. It is odd, so multiplying a counter by it gives distinct IDs. */
    private static final long ID_STEP = 0x9e37_79b9_7f4a_7c15L;

    private final GatewayServer.Operations operations;

    private final GatewayLimits limits;
    private final TrustedProxies proxies;
    private final ResponseHeads commonHeads;
    private final AtomicLong requestIdCounter;
    private final FairShares slots;
    /** Reads from targets have separate slots, so that a hung target delays only its own readers. */
    private final FairShares remoteSlots;
    private final HeapBudget heapBudget = new HeapBudget(Runtime.getRuntime().maxMemory() / 4, SLOT_TIMEOUT);
    private final SiteEndpoint siteEndpoint = new SiteEndpoint(heapBudget, SLOT_TIMEOUT);

    RequestRunner(GatewayServer.Operations operations, GatewayLimits limits, TrustedProxies proxies, Clock clock) {
        this.proxies = proxies;
        this.operations = operations;

        this.limits = limits;
        this.commonHeads = new ResponseHeads(operations.site(), clock, Map.of());
        // Request IDs never repeat within a process, and rarely across processes.
        this.requestIdCounter = new AtomicLong(clock.millis() << 20);
        this.slots = new FairShares(limits.requests(), 1);
        this.remoteSlots = new FairShares(limits.requests(), 1);
    }

    /** Serves the request, and returns whether the connection can be reused. */
    boolean run(Exchange exchange, Optional<Frontend> frontend, RequestObserver observer) {
        return new RequestExecution(exchange, frontend, observer).runToCompletion();
    }

    private record Slot(FairShares slots, Object holder) {}

    /**
     * Each account and target pair has its own share, so readers of a hung target leave slots for other targets and the
     * cache.
     */
    private record RemoteReader(AccountName account, Optional<String> target) {}

    /** Holds the account, operation and resource that a request was routed to. */
    private record RoutedRequest(AccountName account, S3Operation operation, Optional<ContainerName> bucket,
            Optional<ObjectKey> key, RequestHead head) {}

    /** The state of one request, from its head to the end of its response. */
    private final class RequestExecution {
        private final Exchange exchange;
        private final Client client;
        private final Optional<Frontend> frontend;
        private final RequestObserver observer;
        private final String id = HexFormat.of().withUpperCase()
                .toHexDigits(requestIdCounter.getAndIncrement() * ID_STEP);
        private final long start = System.nanoTime();
        private ResponseWriter writer;
        private ResponseHeads heads;
        private Optional<Principal.AccountPrincipal> caller = Optional.empty();
        private Optional<RoutedRequest> target = Optional.empty();
        /** The slot that this request holds. */
        private Optional<Slot> slot = Optional.empty();
        private Optional<RequestObserver.Failure> failure = Optional.empty();
        /** The storage class of the object being read. */
        private String storageClass = "";
        private int status = RequestObserver.Request.NO_RESPONSE;
        private boolean fromPeerSite;

        RequestExecution(Exchange exchange, Optional<Frontend> frontend, RequestObserver observer) {
            this.frontend = frontend;
            this.observer = observer;
            this.heads = frontend.isPresent() ? commonHeads.of(frontend.get()) : commonHeads;
            this.exchange = exchange;
            this.client = exchange.findClient(proxies);
            this.writer = new ResponseWriter(exchange.channel(), ClientStallDetector.begin(limits));
        }

        boolean runToCompletion() {
            try {
                return respond();
            } catch (IOException e) {
                // The client disconnected or stalled, so no response can be sent.
                LOG.debug("request {} ended without a response: {}", id, e.getMessage());
                recordFailure(RequestObserver.Failure.CLIENT_GONE, String.valueOf(e.getMessage()), Optional.empty());
                return false;
            } finally {
                exchange.body().discard();
                notifyObserver();
            }
        }

        private boolean respond() throws IOException {
            try {
                return perform();
            } catch (S3Exception e) {
                return sendError(e);
            } catch (ObjectStoreException.Archived e) {
                return sendError(StoreErrors.translate(e).withDetail("StorageClass", storageClass));
            } catch (ObjectStoreException e) {
                return sendError(StoreErrors.translate(e));
            } catch (BodyException e) {
                return sendError(e.error());
            } catch (RuntimeException e) {
                LOG.error("request {} ({} {}) failed because of an internal error in the gateway or the store", id,
                        exchange.request().method(), path(), e);
                return sendError(new S3Exception(S3ErrorCode.INTERNAL_ERROR,
                        "We encountered an internal error. Please try again."));
            }
        }

        private boolean perform() throws S3Exception, ObjectStoreException, IOException {

            exchange.requireWellFormedHttp();
            if (frontend.isPresent()) {
                return perform(frontend.get(),
                        exchange.parseRequestHead(PercentCoding.encodeRawBytes(exchange.request().uri()), client));
            }
            if (isSiteRequest()) {
                return serveSiteRequest();
            }
            RequestHead head = exchange.parseRequestHead(exchange.request().uri(), client);
            // Forms and IAM calls are read before they have a request slot.
            exchange.body().setReadAheadAllowed(false);
            if (IamEndpoint.isIamRequest(head)) {
                return serveIam(head);
            }
            heads = heads.withExtraHeaders(operations.corsHeaders(head));
            VerifiedRequest signed = operations.verify(head);
            Optional<PostForm> form = operations.form(head, exchange.body());
            VerifiedRequest verified = form.map(PostForm::request).orElse(signed);
            if (!verified.principal().isAnonymous()) {
                caller = Optional.of(verified.principal());
                exchange.connection().markAuthenticated();
            }
            try (HeapBudget.Share heap = heapBudget.new Share(verified.principal().account())) {
                return perform(operations.route(verified, form.isPresent() ? form.get() : exchange.body(), heap, id,
                        client.address()));
            }
        }

        private boolean perform(Frontend api, RequestHead head) throws S3Exception, ObjectStoreException, IOException {
            exchange.body().setReadAheadAllowed(false);
            Frontend.Routed routed = api.route(head, id, (InetSocketAddress) exchange.channel().localAddress(),
                    client.address());
            AccountName account = routed.caller().account();
            heads = heads.inNamespace(routed.bucket().map(ContainerName::namespace).orElseGet(account::namespace));
            if (!routed.caller().isAnonymous()) {
                caller = Optional.of(routed.caller());
                exchange.connection().markAuthenticated();
            }
            target = routed.operation()
                    .map(operation -> new RoutedRequest(account, operation, routed.bucket(), routed.key(), head));
            if (target.isPresent()) {
                acquireSlot(slots, account);
                exchange.body().setReadAheadAllowed(true);
                exchange.connection().markBusy();
            }
            try (HeapBudget.Share heap = heapBudget.new Share(account)) {
                S3Response response = routed.handler().answer(exchange.body(), heap);
                heap.shrinkTo(response.body() instanceof S3Response.Xml(byte[] document) ? document.length : 0);
                return send(response);
            } finally {
                exchange.connection().markIdle();
                releaseSlot();
            }
        }

        private boolean serveIam(RequestHead head) throws S3Exception, ObjectStoreException, IOException {
            try (HeapBudget.Share heap = heapBudget.new Share(IamEndpoint.HEAP_ACCOUNT)) {
                S3Response response = operations.iam().serve(head, exchange.body(), heap, id, client.address());
                if (response.status() == HttpResponseStatus.OK.code()) {
                    exchange.connection().markAuthenticated();
                }
                return send(response);
            }
        }

        private boolean isSiteRequest() {
            return exchange.request().uri().startsWith(PeerSiteHandler.PREFIX) && authorization()
                    .startsWith(PeerSiteHandler.SCHEME);
        }

        private String authorization() {
            return exchange.request().headers().get(HttpHeaderNames.AUTHORIZATION, "");
        }

        private boolean serveSiteRequest() throws S3Exception, ObjectStoreException, IOException {
            PeerSiteHandler.PeerRequest visit = operations.site().admit(path(), authorization()).orElseThrow(
                    () -> new S3Exception(S3ErrorCode.ACCESS_DENIED,
                            "This endpoint accepts only requests from the peer site."));
            fromPeerSite = true;
            exchange.connection().markAuthenticated();
            return siteEndpoint.serve(exchange, visit, this::send);
        }

        private boolean perform(S3Call routed) throws S3Exception, ObjectStoreException, IOException {
            heads = heads.inNamespace(routed.namespace());
            target = Optional.of(new RoutedRequest(routed.account(), routed.operation(), routed.path().bucketName(),
                    routed.path().objectKey(), routed.request().head()));
            acquireSlot(slots, routed.account());
            exchange.body().setReadAheadAllowed(true);
            exchange.connection().markBusy();
            try {
                return routed.operation().isLongRunning() ? executeWithKeepAlive(routed) : send(executeCall(routed));
            } finally {
                exchange.connection().markIdle();
                releaseSlot();
            }
        }

        /** Releases the request's current slot, then waits for one in the given pool. */
        private void acquireSlot(FairShares pool, Object holder) throws S3Exception, IOException {
            releaseSlot();
            try {
                if (!pool.tryAcquire(holder, 1, SLOT_TIMEOUT)) {
                    throw StoreErrors.retryLater(S3ErrorCode.SLOW_DOWN, "Please reduce your request rate.",
                            SLOT_TIMEOUT);
                }
                slot = Optional.of(new Slot(pool, holder));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for a request slot: the gateway is shutting down", e);
            }
        }

        private void releaseSlot() {
            slot.ifPresent(held -> held.slots.release(held.holder, 1));
            slot = Optional.empty();
        }

        /** Executes the call, then shrinks its memory reservation to the response, which the client may read slowly. */
        private S3Response executeCall(S3Call routed) throws S3Exception, ObjectStoreException, IOException {
            S3Response response = operations.execute(routed);
            routed.heap().shrinkTo(response.body() instanceof S3Response.Xml(byte[] document) ? document.length : 0);
            return response;
        }

        private S3Response executeCall(S3Call routed, PendingVersion version)
                throws S3Exception, ObjectStoreException, IOException {
            try {
                return ScopedValue.where(PendingVersion.OF_REQUEST, version).call(() -> executeCall(routed));
            } catch (S3Exception | ObjectStoreException | IOException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new AssertionError("executeCall declares no other exception", e);
            }
        }

        /** Executes an operation that may outlast a client's timeout for the first response byte. */
        private boolean executeWithKeepAlive(S3Call routed) throws S3Exception, ObjectStoreException, IOException {
            var version = new PendingVersion(routed.key());
            KeepAliveResponse early = KeepAliveResponse.start(exchange, writer, heads, id, version);
            S3Response response;
            try {
                response = executeCall(routed, version);
                if (early.stopAndCheckVersionMismatch(response.headers())) {
                    throw new S3Exception(S3ErrorCode.INTERNAL_ERROR,
                            "A concurrent request changed the version that this one created. Please try again.");
                }
            } catch (S3Exception | ObjectStoreException e) {
                if (!early.stop()) {
                    throw e;
                }
                S3Exception error = e instanceof S3Exception known
                        ? known
                        : StoreErrors.translate((ObjectStoreException) e);
                if (error.code() == S3ErrorCode.SERVICE_UNAVAILABLE) {
                    // After status 200, the Java SDK retries only the error codes that S3 itself sends there.
                    error = new S3Exception(S3ErrorCode.INTERNAL_ERROR, error.text());
                }
                recordFailure(error.code().code(), error.text(), error.rejectedName());
                response = ResponseHeads.errorResponse(error, path(), id);
            } finally {
                early.stop();
            }
            if (early.stop() && response.body() instanceof S3Response.Xml(byte[] document)) {
                boolean keepAlive = early.finish(document);
                status = HttpResponseStatus.OK.code();
                return keepAlive;
            }
            return send(response);
        }

        private boolean send(S3Response response) throws S3Exception, IOException, ObjectStoreException {
            if (response.body() instanceof S3Response.Content(ObjectContent content, long length)) {
                storageClass = content.stat().storageClass();
                try (content) {
                    if (!storageClass.equals(ObjectStat.STANDARD)) {
                        acquireSlot(remoteSlots, new RemoteReader(target.orElseThrow().account(), content.target()));
                    }
                    boolean keepAlive = exchange.keepsAlive();
                    HttpResponse head = heads.buildHead(response, id, keepAlive);
                    writer.write(head, content, length);
                    status = response.status();
                    return keepAlive;
                }
            }
            boolean keepAlive = exchange.keepsAlive();
            HttpResponse head = heads.buildHead(response, id, keepAlive);
            writer.write(head, switch (response.body()) {
                case S3Response.Xml(byte[] document) when !exchange.isHead() -> document;
                case S3Response.Sealed(byte[] message) -> message;
                case S3Response.Body _ -> new byte[0];
            });
            status = response.status();
            return keepAlive;
        }

        private boolean sendError(S3Exception error) throws IOException {
            if (writer.isStarted()) {
                LOG.warn("request {} ({}) failed after its response had started: {}", id, path(), error.text());
                recordFailure(RequestObserver.Failure.CUT_OFF, error.text(), Optional.empty());
                return false;
            }
            if (error.code().status() >= 500) {
                LOG.info("request {} ({} {}) answered {}: {}", id, exchange.request().method(), path(),
                        error.code().code(), error.text());
            }
            if (error.code() != S3ErrorCode.NOT_MODIFIED) {
                recordFailure(error.code().code(), error.text(), error.rejectedName());
            }
            writer = new ResponseWriter(exchange.channel(), ClientStallDetector.begin(limits));
            try {
                return send(
                        frontend.isPresent()
                                ? frontend.get().errorResponse(error)
                                : ResponseHeads.errorResponse(error, path(), id));
            } catch (S3Exception | ObjectStoreException e) {
                throw new IllegalStateException("an error response must not read from the store", e);
            }
        }

        /** Records only the first failure, since it causes the later ones. */
        private void recordFailure(String code, String message, Optional<String> refused) {
            if (failure.isEmpty()) {
                failure = Optional.of(new RequestObserver.Failure(code, message, refused));
            }
        }

        /** Notifies the observer, except of the peer site's frequent replication requests. */
        private void notifyObserver() {
            if (fromPeerSite) {
                return;
            }
            try {
                observer.onRequestFinished(new RequestObserver.Request(id, caller, target.map(RoutedRequest::operation),
                        target.flatMap(RoutedRequest::bucket), target.flatMap(RoutedRequest::key),
                        status, failure, exchange.body().receivedBytes(), writer.sentBytes(),
                        Duration.ofNanos(System.nanoTime() - start), client.address(),
                        target.map(RoutedRequest::head)));
            } catch (RuntimeException e) {
                LOG.error("request {} could not be written to the request log", id, e);
            }
        }

        /** Returns the path without the query, which may hold a presigned signature. */
        private String path() {
            String uri = exchange.request().uri();
            int question = uri.indexOf('?');
            return question < 0 ? uri : uri.substring(0, question);
        }
    }
}
