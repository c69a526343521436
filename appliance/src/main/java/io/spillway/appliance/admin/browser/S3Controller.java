package io.spillway.appliance.admin.browser;

import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.auth.UrlPresigner.Request;
import io.spillway.tiering.status.ObjectHistory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNullElse;

/** S3 requests and presigned URLs. A tenant signs with its own key, an operator with a key of the bucket's account. */
@Controller(TenantFilter.ROUTE_PREFIX)
@ExecuteOn(TaskExecutors.BLOCKING)
public class S3Controller {
    private static final Set<String> HEADERS = Set.of("content-type", "if-match", "x-amz-copy-source",
            "x-amz-bucket-object-lock-enabled", "x-spillway-storage-policy", "x-spillway-if-versioned");
    private static final Duration MAX_UPLOAD_URL = Duration.ofMinutes(15);

    private final S3Relay relay;
    private final ObjectHistory history;
    private final NodeDescription nodeDescription;
    private final Clock clock;

    S3Controller(S3Relay relay, ObjectHistory history, NodeDescription nodeDescription, Clock clock) {
        this.relay = relay;
        this.history = history;
        this.nodeDescription = nodeDescription;
        this.clock = clock;
    }

    /** An S3 request with a percent-encoded {@code query}. An operator names the {@code account} of a new bucket. */
    @Serdeable
    public record S3Request(@Nullable String method, @Nullable String account, @Nullable String bucket,
            @Nullable String key, @Nullable String query, @Nullable Map<String, String> headers,
            @Nullable String body) {}

    /** A request to presign, and the {@code host} by which its sender reaches this node. */
    @Serdeable
    public record UrlRequest(@Nullable String method, @Nullable String bucket, @Nullable String key,
            @Nullable String query, @Nullable Integer seconds, @Nullable String host) {}

    /** The S3 endpoint of the node that receives this request, for a client that reaches it as {@code host}. */
    @Get("/endpoint")
    @Needs(Role.VIEWER)
    S3Answer.S3Endpoint endpoint(HttpRequest<?> caller, @Nullable @QueryValue String host) {
        return new S3Answer.S3Endpoint(nodeDescription.s3At(host).toString(),
                TenantFilter.tenantKey(caller).map(key -> key.rights().prefix()).orElse(""),
                nodeDescription.configuration().store().storagePolicies().namesIn(RequestNamespace.settings()).stream()
                        .toList(),
                TenantFilter.tenantKey(caller).map(key -> key.account().value()).orElse(""));
    }

    /** Presigns a GET of one object for up to 7 days, or a PUT for up to 15 minutes. */
    @Post("/endpoint/urls")
    @Needs(Role.OPERATOR)
    S3Answer.PresignedUrl presign(HttpRequest<?> caller, @Body UrlRequest wanted) throws ObjectStoreException {
        String method = requireNonNullElse(wanted.method(), "GET");
        Duration valid = Duration.ofSeconds(requireNonNullElse(wanted.seconds(), 300));
        if (!method.equals("GET") && !(method.equals("PUT") && valid.compareTo(MAX_UPLOAD_URL) <= 0)) {
            throw new IllegalArgumentException("only GET, and PUT for up to 15 minutes, can be presigned here");
        }
        var bucket = RequestNamespace.qualifyBucket(requireNonNullElse(wanted.bucket(), ""));
        String name = new ObjectKey(requireNonNullElse(wanted.key(), "")).value();
        AccessKey key = findSigningKey(caller, method, "", bucket, name);
        URI url = relay.presignInNameOf(caller, wanted.host(), key,
                new Request(method, bucket + "/" + name, requireNonNullElse(wanted.query(), ""), Map.of()), valid);
        return new S3Answer.PresignedUrl(url.toString(), relay.capAtKeyExpiry(key, clock.instant().plus(valid)),
                key.id());
    }

    /** Reads a bucket's subresource, such as {@code cors}. Without a bucket, lists a tenant's buckets. */
    @Get("/requests")
    @Needs(Role.OPERATOR)
    S3Answer read(HttpRequest<?> caller, @Nullable @QueryValue String bucket, @Nullable @QueryValue String query)
            throws ObjectStoreException {
        String name = requireNonNullElse(bucket, "");
        String subresource = requireNonNullElse(query, "");
        Optional<AccessKey> tenant = TenantFilter.tenantKey(caller);
        if (name.isEmpty() && tenant.isPresent()) {
            return relay.send(caller, tenant.get(), new Request("GET", "", "", Map.of()), "");
        }
        return relay.send(caller, findSigningKey(caller, "GET", "", RequestNamespace.qualifyBucket(name), ""),
                new Request("GET", name, subresource, Map.of()), "");
    }

    /** Sends a PUT, POST or DELETE to the S3 gateway. Object content never comes back this way. */
    @Post("/requests")
    @Needs(Role.OPERATOR)
    S3Answer send(HttpRequest<?> caller, @Body S3Request wanted) throws ObjectStoreException {
        String method = requireNonNullElse(wanted.method(), "");
        Map<String, String> headers = requireNonNullElse(wanted.headers(), Map.of());
        if (!Set.of("PUT", "POST", "DELETE").contains(method) || !HEADERS.containsAll(headers.keySet())) {
            throw new IllegalArgumentException(
                    "the method must be PUT, POST or DELETE, with no headers but " + new TreeSet<>(HEADERS));
        }
        var bucket = RequestNamespace.qualifyBucket(requireNonNullElse(wanted.bucket(), ""));
        String key = requireNonNullElse(wanted.key(), "");
        return relay.send(caller, findSigningKey(caller, method, requireNonNullElse(wanted.account(), ""), bucket, key),
                new Request(method, bucket + "/" + key, requireNonNullElse(wanted.query(), ""), headers),
                requireNonNullElse(wanted.body(), ""));
    }

    private AccessKey findSigningKey(HttpRequest<?> caller, String method, String account, ContainerName bucket,
            String key)
            throws ObjectStoreException {
        Optional<AccessKey> tenant = TenantFilter.tenantKey(caller);
        if (tenant.isPresent()) {
            return tenant.get();
        }
        AccountName owner = account.isEmpty()
                ? history.index(bucket).bucket().account()
                : RequestNamespace.qualifyAccount(account);
        return relay.keyOf(owner, method.equals("GET") ? Action.READ_OBJECT : Action.WRITE_OBJECT,
                key.isEmpty()
                        ? new Resource.ContainerResource(owner, bucket)
                        : new Resource.ObjectResource(owner, bucket, new ObjectKey(key)));
    }

    @Error
    HttpResponse<ErrorAnswer> invalid(IllegalArgumentException e) {
        return HttpResponse.badRequest(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
