package io.spillway.gateway.swift.container;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
/** CORS, by a container's Access-Control metadata. */
public record ContainerCors(Containers store, ContainerNames names) {
    public static final String METHODS = "HEAD, GET, PUT, POST, COPY, DELETE, OPTIONS";
    private static final String META = "x-container-meta-access-control-";

    public S3Response options(SwiftCall call) throws SwiftException, ObjectStoreException {
        S3Response response = S3Response.of(200).withHeader("allow", METHODS);
        if (call.header("origin").isEmpty() || call.path().container().isEmpty()) {
            return response;
        }
        StoredHeaders rules = rules(call);
        Optional<String> origin = allowedOrigin(call, rules);
        if (origin.isEmpty() || call.header("access-control-request-method")
                .filter(List.of(METHODS.split(", "))::contains).isEmpty()) {
            throw new SwiftException(401,
                    "The origin or method is not allowed; set X-Container-Meta-Access-Control-Allow-Origin");
        }
        Map<String, String> headers = new HashMap<>(Map.of("allow", METHODS, "access-control-allow-origin",
                origin.get(), "access-control-allow-methods", METHODS,
                "access-control-allow-headers", call.header("access-control-request-headers").orElse(""),
                "access-control-max-age", Metadata.encodeHeaderValue(rules.get(META + "max-age")), "vary",
                "Origin, Access-Control-Request-Headers"));
        headers.values().removeIf(String::isEmpty);
        return S3Response.of(200, headers);
    }

    /** Reads the rules at once, so that adding the headers cannot fail while a response is open. */
    public UnaryOperator<S3Response> headers(SwiftCall call) throws ObjectStoreException {
        if (call.header("origin").isEmpty() || call.head().method().equals("OPTIONS")) {
            return UnaryOperator.identity();
        }
        StoredHeaders rules = rules(call);
        return response -> allowedOrigin(call, rules)
                .map(origin -> response.withHeader("access-control-allow-origin", origin)
                        .withHeader("vary", "Origin")
                        .withHeader("access-control-expose-headers", Stream.concat(
                                Stream.of(
                                        ("cache-control content-language content-type expires last-modified pragma etag"
                                                + " x-timestamp x-trans-id x-openstack-request-id "
                                                + Metadata.encodeHeaderValue(rules.get(META + "expose-headers")))
                                                .split(" +")),
                                response.headers().keySet().stream().filter(name -> name.contains("-meta-")))
                                .collect(Collectors.joining(", "))))
                .orElse(response);
    }

    private StoredHeaders rules(SwiftCall call) throws ObjectStoreException {
        Optional<ContainerName> bucket = names.find(call.path());
        return bucket.isPresent() ? StoredHeaders.of(store, bucket.get()) : new StoredHeaders(Map.of());
    }

    private static Optional<String> allowedOrigin(SwiftCall call, StoredHeaders rules) {
        List<String> allowed = List.of(rules.get(META + "allow-origin").split(" +"));
        return allowed.contains("*") ? Optional.of("*") : call.header("origin").filter(allowed::contains);
    }
}
