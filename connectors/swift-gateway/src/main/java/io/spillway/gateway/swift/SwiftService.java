package io.spillway.gateway.swift;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.access.S3Access;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.http.Frontend;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.swift.auth.TemporaryUrls;
import io.spillway.gateway.swift.auth.Tokens;
import io.spillway.gateway.swift.container.AccountOperations;
import io.spillway.gateway.swift.container.ContainerCors;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.ContainerOperations;
import io.spillway.gateway.swift.container.SwiftDirectory;
import io.spillway.gateway.swift.manifest.Expirer;
import io.spillway.gateway.swift.object.BulkDeletes;
import io.spillway.gateway.swift.object.ObjectListings;
import io.spillway.gateway.swift.object.ObjectReads;
import io.spillway.gateway.swift.object.ObjectWrites;
import io.spillway.gateway.swift.request.Format;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

/** Authenticates and routes Swift requests. */
public final class SwiftService implements Frontend {
    private static final Set<String> LOGIN = Set.of("/auth/v1.0", "/auth/v1.0/", "/auth/v1", "/auth/1.0", "/auth",
            "/auth/");
    /** This timeout applies to requests that transfer no object data. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Settings settings;
    private final Clock clock;
    private final Tokens tokens;
    private final TemporaryUrls temporaryUrls;
    private final ContainerNames names;
    private final AccountOperations accounts;
    private final ContainerOperations containers;
    private final ContainerCors cors;
    private final ObjectListings listings;
    private final ObjectReads reads;
    private final ObjectWrites writes;
    private final BulkDeletes deletes;

    /** @param url the public URL of the port, if a setting names one */
    public record Settings(Optional<URI> url, String region, Duration transferTimeout) {}

    /** @param equivalent under which logs and metrics count the request */
    private record Route(S3Operation equivalent, Operation operation) {}

    private interface Operation {
        S3Response run(SwiftCall call) throws SwiftException, ObjectStoreException, IOException;
    }

    public SwiftService(Settings settings, ObjectStore store, ContainerNames names, SwiftDirectory directory,
            Tokens tokens, Expirer expirer, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        this.tokens = tokens;
        this.names = names;
        temporaryUrls = new TemporaryUrls(store, names, directory, tokens, clock);
        accounts = new AccountOperations(store, names, directory);
        containers = new ContainerOperations(store, names, directory, tokens.keys());
        cors = new ContainerCors(store, names);
        listings = new ObjectListings(store, names, containers);
        reads = new ObjectReads(store, names);
        writes = new ObjectWrites(store, names, directory, expirer);
        deletes = new BulkDeletes(names, containers, reads, writes);
    }

    @Override
    public Map<String, String> commonHeaders(String requestId) {
        return Map.of("x-trans-id", "tx" + requestId, "x-openstack-request-id", "tx" + requestId, "content-type",
                "text/html; charset=UTF-8");
    }

    @Override
    public S3Response errorResponse(S3Exception error) {
        S3Response response = SwiftException.of(error).response();
        String retry = error.headers().get("retry-after");
        return retry == null ? response : response.withHeader("retry-after", retry);
    }

    @Override
    public Routed route(RequestHead head, String requestId, InetSocketAddress local, InetAddress client)
            throws S3Exception, ObjectStoreException {
        try {
            String path = Metadata.utf8(head.path())
                    .orElseThrow(() -> new SwiftException(412, "Invalid UTF8 or contains NULL"));
            if (LOGIN.contains(path)) {
                AccessKeys.AccessKey key = tokens.login(head.headers());
                String origin = settings.url().map(URI::toString).orElseGet(() -> head.headers().scheme() + "://"
                        + head.headers().get("host").orElse(local.getHostString() + ":" + local.getPort()));
                return Routed.withFixedResponse(key.principal(), tokens.issue(key, origin));
            }
            return switch (path) {
                case "/info", "/info/" -> Routed.withFixedResponse(AccountPrincipal.ANONYMOUS, Capabilities.info());
                case "/healthcheck" ->
                    Routed.withFixedResponse(AccountPrincipal.ANONYMOUS, Format.TEXT.response(200, Map.of(), "OK"));
                default -> routeStorageRequest(head, SwiftPath.parse(path), requestId, client);
            };
        } catch (SwiftException e) {
            return Routed.withFixedResponse(AccountPrincipal.ANONYMOUS,
                    refusal(head, e, !head.headers().has("x-auth-token")));
        }
    }

    private Routed routeStorageRequest(RequestHead head, SwiftPath path, String requestId, InetAddress client)
            throws SwiftException, ObjectStoreException, S3Exception {
        boolean temporary = TemporaryUrls.isTemporary(head);
        AccountPrincipal caller = temporary
                ? temporaryUrls.verify(head, path)
                : head.method().equals("OPTIONS") ? AccountPrincipal.ANONYMOUS : tokens.verify(head.headers());
        // A signature does not cover the query, which could otherwise reach segments and versions.
        RequestHead effective = temporary
                ? new RequestHead(head.method(), head.path(), Query.parse(""), head.headers())
                : head;
        NamespaceName namespace = path.account().namespace();
        if (!caller.isAnonymous() && !namespace.contains(caller.account())) {
            throw new SwiftException(403, "Access Denied");
        }
        Route route = select(effective, path);
        Instant now = clock.instant();
        RequestContext context = new RequestContext(caller, requestId, Optional.of(client.getHostAddress()),
                now.plus(path.object().isEmpty() ? TIMEOUT : settings.transferTimeout()),
                new AccessRequest(List.of(), Optional.empty(), keys -> {
                    new S3Access.Arrival(client,
                            names.store().namespaces().region(namespace, settings.region()), now)
                            .addKeys(head.headers(),
                                    keys);
                    if (!caller.isAnonymous()) {
                        keys.add("s3:authType", temporary ? "REST-QUERY-STRING" : "REST-HEADER");
                    }
                }, Optional.empty()));
        Optional<ContainerName> bucket = path.container().isEmpty() ? Optional.empty() : names.find(path);
        if (bucket.isEmpty() && !caller.account().equals(path.account()) && !head.method().equals("OPTIONS")
                && route.equivalent() != S3Operation.DELETE_OBJECTS) {
            // Other accounts must not learn which containers exist.
            throw new SwiftException(caller.isAnonymous() ? 401 : 403, "Access Denied");
        }
        return new Routed(caller, Optional.of(route.equivalent()), bucket,
                path.object().isEmpty() ? Optional.empty() : Optional.of(path.key()), (body, heap) -> {
                    SwiftCall call = new SwiftCall(effective, path, caller, () -> tokens.owns(caller, path.account()),
                            context, now, body, heap);
                    S3Response response = cors.headers(call).apply(run(route, call, temporary || caller.isAnonymous()));
                    return temporary ? TemporaryUrls.decorate(head, path, response) : response;
                });
    }

    private static S3Response run(Route route, SwiftCall call, boolean tokenless)
            throws IOException, ObjectStoreException {
        try {
            Capabilities.requireSupported(call);
            return route.operation().run(call);
        } catch (SwiftException e) {
            return refusal(call.head(), e, tokenless);
        } catch (ObjectStoreException e) {
            if (e instanceof ObjectStoreException.NoSuchVersion gone && !call.head().query().has("version-id")) {
                throw StoreErrors.concurrentOverwriteError(gone);
            }
            SwiftException error = SwiftException.of(e);
            if (error.status() >= 500) {
                throw e;
            }
            return refusal(call.head(), error, tokenless);
        }
    }

    private static S3Response refusal(RequestHead head, SwiftException error, boolean tokenless) {
        S3Response response = error.response();
        if (error.status() == 401 || error.status() == 403 && tokenless) {
            String[] parts = head.canonicalPath().split("/");
            return new S3Response(401, response.headers(), response.body()).withHeader("www-authenticate",
                    "Swift realm=\"" + (parts.length > 2 ? parts[2] : "unknown") + '"');
        }
        return error.status() == 405 ? response.withHeader("allow", ContainerCors.METHODS) : response;
    }

    private Route select(RequestHead head, SwiftPath path) throws SwiftException {
        if (head.method().equals("OPTIONS")) {
            return new Route(S3Operation.PREFLIGHT, cors::options);
        }
        if (head.query().has("bulk-delete") && (head.method().equals("POST") || head.method().equals("DELETE"))) {
            return new Route(S3Operation.DELETE_OBJECTS, deletes::bulkDelete);
        }
        String request = head.method()
                + (path.container().isEmpty() ? " account" : path.object().isEmpty() ? " container" : " object");
        return switch (request) {
            case "GET account", "HEAD account" -> new Route(S3Operation.LIST_BUCKETS, accounts::get);
            case "POST account" -> new Route(S3Operation.PUT_BUCKET_TAGGING, accounts::post);
            case "GET container" -> new Route(S3Operation.LIST_OBJECTS, listings::get);
            case "HEAD container" -> new Route(S3Operation.HEAD_BUCKET, listings::get);
            case "PUT container" -> new Route(S3Operation.CREATE_BUCKET, containers::put);
            case "POST container" -> new Route(S3Operation.PUT_BUCKET_TAGGING, containers::post);
            case "DELETE container" -> new Route(S3Operation.DELETE_BUCKET, call -> containers.delete(call, path));
            case "GET object" -> new Route(S3Operation.GET_OBJECT, reads::get);
            case "HEAD object" -> new Route(S3Operation.HEAD_OBJECT, reads::get);
            case "PUT object" -> new Route(
                    head.headers().has("x-copy-from") ? S3Operation.COPY_OBJECT : S3Operation.PUT_OBJECT, writes::put);
            case "COPY object" -> new Route(S3Operation.COPY_OBJECT, writes::copy);
            case "POST object" -> new Route(S3Operation.UPDATE_METADATA, writes::post);
            case "DELETE object" -> new Route(S3Operation.DELETE_OBJECT,
                    call -> call.parameter("multipart-manifest").equals("delete")
                            ? deletes.deleteWithSegments(call)
                            : writes.delete(call));
            default -> throw new SwiftException(405, request + " is not allowed");
        };
    }
}
