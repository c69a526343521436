package io.spillway.appliance.admin.browser;

import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.admin.ShareLinkAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.auth.UrlPresigner;
import io.spillway.identity.credential.ShareLinks;
import io.spillway.identity.credential.ShareLinks.Link;
import io.spillway.membership.ClusterMembership;
import io.spillway.tiering.status.ObjectHistory;
import org.jspecify.annotations.Nullable;

/** Share links. An operator manages those of a namespace, and a tenant those that its key has signed. */
@Controller(TenantFilter.ROUTE_PREFIX + "/endpoint/links")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
public class ShareLinkController {
    private final ShareLinks links;
    private final S3Relay relay;
    private final ObjectHistory history;
    private final Clock clock;

    ShareLinkController(ShareLinks links, S3Relay relay, ObjectHistory history, Clock clock) {
        this.links = links;
        this.relay = relay;
        this.history = history;
        this.clock = clock;
    }

    /**
     * An object to share, for an hour unless {@code seconds} is given, and the {@code host} by which clients reach this
     * node.
     */
    @Serdeable
    public record NewShareLink(@Nullable String bucket, @Nullable String key, @Nullable String version,
            @Nullable Integer seconds, @Nullable String host) {}

    /** Creates a revocable link that downloads one object, for up to 7 days. */
    @Post
    @Needs(Role.OPERATOR)
    ShareLinkAnswer createLink(HttpRequest<?> caller, @Body NewShareLink wanted)
            throws ObjectStoreException, IamException {
        ContainerName bucket = RequestNamespace.qualifyBucket(wanted.bucket());
        var key = new ObjectKey(Objects.requireNonNullElse(wanted.key(), ""));
        AccountName owner = history.index(bucket).bucket().account();
        AccessKey signer = TenantFilter.tenantKey(caller).orElseGet(
                () -> relay.keyOf(owner, Action.READ_OBJECT, new Resource.ObjectResource(owner, bucket, key)));
        Duration valid = Duration.ofSeconds(Objects.requireNonNullElse(wanted.seconds(), 3600));
        if (!valid.isPositive() || valid.compareTo(Duration.ofDays(7)) > 0) {
            throw new IllegalArgumentException("a share link lasts from 1 second to 7 days");
        }
        String version = Objects.requireNonNullElse(wanted.version(), "");
        String query = S3Answer.attachment(key.value().substring(key.value().lastIndexOf('/') + 1))
                + (version.isEmpty() ? "" : "&versionId=" + AdminClient.encode(version));
        requireReadable(caller, signer, bucket + "/" + key.value(), version);
        AccessKey alias = links.alias(signer);
        URI url = relay.presign(wanted.host(), alias,
                new UrlPresigner.Request("GET", bucket + "/" + key.value(), query, Map.of()), valid);
        var link = new Link(alias.id(), bucket.value(), key.value(), signer.account().value(), signer.id(),
                relay.capAtKeyExpiry(signer, clock.instant().plus(valid).truncatedTo(ChronoUnit.SECONDS)));
        links.add(link);
        return toAnswer(link, url.toString());
    }

    /** An outage is no reason to refuse a link. */
    private void requireReadable(HttpRequest<?> caller, AccessKey signer, String path, String version) {
        try {
            S3Answer _ = relay.exchange(caller, signer, new UrlPresigner.Request("HEAD", path,
                    version.isEmpty() ? "" : "versionId=" + AdminClient.encode(version), Map.of()), "");
        } catch (HttpStatusException e) {
            if (e.getStatus() == HttpStatus.NOT_FOUND || e.getStatus() == HttpStatus.FORBIDDEN) {
                throw new HttpStatusException(e.getStatus(),
                        "there is no object " + path + " that access key " + signer.id()
                                + " may read; check its name and the bucket policy");
            }
        }
    }

    /** Lists the links that have not expired, without their URLs. */
    @Get
    @Needs(Role.VIEWER)
    List<ShareLinkAnswer> listLinks(HttpRequest<?> caller, @Nullable @QueryValue String bucket) throws IamException {
        return listVisibleLinks(caller)
                .filter(link -> bucket == null || link.bucket().equals(RequestNamespace.qualifyBucket(bucket).value()))
                .map(link -> toAnswer(link, null)).toList();
    }

    /** Revokes a link on all nodes, from the next request on. */
    @Delete("/{id}")
    @Needs(Role.OPERATOR)
    ShareLinkAnswer revokeLink(HttpRequest<?> caller, @PathVariable String id)
            throws ObjectStoreException, IamException {
        Link link = listVisibleLinks(caller).filter(one -> one.id().equals(id)).findAny()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no share link " + id
                                + " here; it has ended, or belongs to another namespace or site"));
        links.revoke(link);
        return toAnswer(link, null);
    }

    private Stream<Link> listVisibleLinks(HttpRequest<?> caller) throws IamException {
        Optional<AccessKey> tenant = TenantFilter.tenantKey(caller);
        return links.list().stream().filter(link -> RequestNamespace.contains(link.bucket())
                && tenant.map(key -> key.id().equals(link.accessKeyId())).orElse(true));
    }

    private static ShareLinkAnswer toAnswer(Link link, @Nullable String url) {
        return new ShareLinkAnswer(link.id(), link.bucket(), link.key(), link.accessKeyId(), link.expires(), url);
    }

    @Error
    HttpResponse<ErrorAnswer> invalid(IllegalArgumentException e) {
        return HttpResponse.badRequest(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    @Error
    HttpResponse<ErrorAnswer> refused(IamException e) {
        return HttpResponse.<ErrorAnswer>status(HttpStatus.valueOf(e.code().status())).body(new ErrorAnswer(e.text()));
    }
}
