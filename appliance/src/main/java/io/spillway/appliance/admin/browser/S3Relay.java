package io.spillway.appliance.admin.browser;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

import io.micronaut.context.annotation.Bean;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.context.ServerRequestContext;
import io.micronaut.http.exceptions.HttpStatusException;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.S3Answer;
import io.spillway.appliance.admin.AccessFilter;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.admin.LocalAdminApi;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.cluster.api.access.Client;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.access.RelayedClient;
import io.spillway.gateway.s3.auth.UrlPresigner;
import io.spillway.gateway.s3.auth.UrlPresigner.Request;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Chooses the access key for a caller of the admin API, and sends requests with it to this node's S3 port. */
@Singleton
@Bean(preDestroy = "close")
final class S3Relay implements AutoCloseable {
    /** The gateway's own limit for a copy. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final AccessKeyRegister keys;
    private final NodeDescription nodeDescription;
    private final LocalAdminApi api;
    private final OperatorTags operators;
    private final Clock clock;
    /** Leaves most connections of the admin port to administrators. */
    private final Semaphore tenantRequests = new Semaphore(32);
    private @Nullable HttpClient http;

    S3Relay(AccessKeyRegister keys, NodeDescription nodeDescription, LocalAdminApi api, OperatorTags operators,
            Clock clock) {
        this.operators = operators;
        this.keys = keys;
        this.nodeDescription = nodeDescription;
        this.api = api;
        this.clock = clock;
    }

    /** The key by which an operator acts for an account: the one that lasts longest, then the weakest. */
    AccessKey keyOf(AccountName account, Action action, Resource resource) {
        return keys.list().stream()
                .filter(entry -> entry.account().equals(account) && entry.rights().allow(action, resource))
                .sorted(Comparator.comparing((AccessKeyRegister.KeyEntry entry) -> entry.validUntil()
                        .orElse(Instant.MAX))
                        .thenComparing(entry -> entry.rights().access()).reversed())
                .flatMap(entry -> keys.find(entry.id()).stream()).findFirst()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.CONFLICT, "account " + account
                        + " has no active access key that allows this; create one with: spillway key create --account "
                        + account));
    }

    /** The earlier of a time and the expiry of the key. */
    Instant capAtKeyExpiry(AccessKey key, Instant wanted) {
        return keys.list().stream().filter(entry -> entry.id().equals(key.id())).flatMap(entry -> entry.validUntil()
                .stream())
                .filter(wanted::isAfter).findFirst().orElse(wanted);
    }

    URI presign(@Nullable String host, AccessKey key, Request request, Duration valid) {
        return presignFor(nodeDescription.s3At(host), key, request, valid);
    }

    /** Presigns a request so that its changes are attributed to the caller, if that is an operator. */
    URI presignInNameOf(HttpRequest<?> caller, @Nullable String host, AccessKey key, Request request, Duration valid) {
        String query = request.query() + tagOperator(caller, request, valid)
                .map(tag -> "&" + OperatorTags.NAME + "=" + AdminClient.encode(tag)).orElse("");
        return presign(host, key, new Request(request.method(), request.resource(), query, request.headers()), valid);
    }

    private Optional<String> tagOperator(HttpRequest<?> caller, Request request, Duration valid) {
        return TenantFilter.tenantKey(caller).isPresent() || request.method().equals("GET")
                ? Optional.empty()
                : Optional.of(operators.sign(AccessFilter.authenticatedKey(caller).name(), request.method(),
                        "/" + stripNamespacePrefix(request).resource(), clock.instant().plus(valid)));
    }

    private URI presignFor(URI endpoint, AccessKey key, Request request, Duration valid) {
        return new UrlPresigner(endpoint,
                RequestNamespace.settings().map(Namespace::region)
                        .orElse(nodeDescription.configuration().s3().region()))
                .sign(key, stripNamespacePrefix(request),
                        clock.instant(), valid);
    }

    /** The S3 port knows buckets without the prefix of their namespace. */
    private static Request stripNamespacePrefix(Request request) {
        String prefix = "^" + RequestNamespace.current().prefix();
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.computeIfPresent("x-amz-copy-source", (_, source) -> source.replaceFirst(prefix, ""));
        return new Request(request.method(), request.resource().replaceFirst(prefix, ""), request.query(), headers);
    }

    /** Sends a request once. An S3 error becomes an error of the admin API with the same status. */
    S3Answer send(HttpRequest<?> caller, AccessKey key, Request request, String body) {
        S3Answer answer = exchange(caller, key, request, body);
        if (!request.method().equals("GET")) {
            requireNoError(answer);
        }
        return answer;
    }

    /** Copies, completions and batch deletions can fail after a status of 200. */
    static void requireNoError(S3Answer answer) {
        if (!answer.text("Code").isEmpty()) {
            throw new HttpStatusException(HttpStatus.CONFLICT, firstError(answer));
        }
    }

    private static String firstError(S3Answer answer) {
        return answer.text("Message") + " (" + (answer.text("Code") + " " + answer.text("Key")).strip() + ")";
    }

    /** Sends a request once, and leaves errors in the body of a successful response to the caller. */
    S3Answer exchange(HttpRequest<?> caller, AccessKey key, Request request, String body) {
        var outgoing = buildOutgoingRequest(caller, key, request, body);
        boolean tenant = TenantFilter.tenantKey(caller).isPresent();
        if (tenant && !tenantRequests.tryAcquire()) {
            throw new HttpStatusException(HttpStatus.TOO_MANY_REQUESTS,
                    "too many requests are running; try again, or use the S3 port");
        }
        try {
            var response = http().send(outgoing, BodyHandlers.ofString());
            var answer = new S3Answer(key.id(), response.body());
            if (response.statusCode() >= 300) {
                throw new HttpStatusException(
                        response.statusCode() >= 400 ? HttpStatus.valueOf(response.statusCode()) : HttpStatus.CONFLICT,
                        firstError(answer));
            }
            return answer;
        } catch (IOException | UnreachableException e) {
            throw new HttpStatusException(HttpStatus.BAD_GATEWAY,
                    "the S3 port " + nodeDescription.s3() + " does not answer (" + e
                            + "); check the result before retrying");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, "this node is stopping; try again later");
        } finally {
            if (tenant) {
                tenantRequests.release();
            }
        }
    }

    /** Begins to read an object, from any thread. The caller closes the body. */
    java.net.http.HttpResponse<InputStream> open(HttpRequest<?> caller, AccessKey key, String path) {
        Supplier<java.net.http.HttpRequest> get = () -> buildOutgoingRequest(caller, key,
                new Request("GET", path, "", Map.of()),
                "");
        try {
            var response = http().send(ServerRequestContext.with(caller, get), BodyHandlers.ofInputStream());
            if (response.statusCode() == HttpStatus.OK.getCode()) {
                return response;
            }
            try (InputStream error = response.body()) {
                throw new HttpStatusException(
                        response.statusCode() >= 400 ? HttpStatus.valueOf(response.statusCode()) : HttpStatus.CONFLICT,
                        path + ": " + firstError(
                                new S3Answer(key.id(), new String(error.readAllBytes(), StandardCharsets.UTF_8))));
            }
        } catch (IOException | UnreachableException e) {
            throw new HttpStatusException(HttpStatus.BAD_GATEWAY,
                    "the S3 port does not answer for " + path + " (" + e + "); try again");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, "the download was interrupted; try again");
        }
    }

    private java.net.http.HttpRequest buildOutgoingRequest(HttpRequest<?> caller, AccessKey key, Request request,
            String body) {
        Client sender = api.clientOf(caller);
        var client = new RelayedClient(sender.address(), sender.secure());
        var outgoing = java.net.http.HttpRequest
                .newBuilder(presignFor(nodeDescription.ownS3At("127.0.0.1"), key, request, TIMEOUT))
                .timeout(TIMEOUT)
                .method(request.method(), BodyPublishers.ofString(body)).header(RelayedClient.HEADER, client.header());
        stripNamespacePrefix(request).headers().forEach(outgoing::header);
        // A header stays out of the access logs, where the bucket's owner could read the tag.
        tagOperator(caller, request, TIMEOUT).ifPresent(tag -> outgoing.header(OperatorTags.NAME, tag));
        // A bucket with default retention needs the checksum of an empty object too.
        if (!body.isEmpty() || request.method().equals("PUT") && request.headers().isEmpty()) {
            outgoing.header("Content-MD5", md5(body));
        }
        return outgoing.build();
    }

    private static String md5(String body) {
        return Base64.getEncoder()
                .encodeToString(Digests.md5().digest(body.getBytes(StandardCharsets.UTF_8)));
    }

    private synchronized HttpClient http() throws UnreachableException {
        if (http == null) {
            http = AdminClient.http(nodeDescription.configuration().s3().tls().map(Tls::certificate));
        }
        return http;
    }

    @Override
    public synchronized void close() {
        if (http != null) {
            http.shutdownNow();
        }
    }
}
