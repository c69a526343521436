package io.spillway.gateway.s3.report;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.object.BufferSource;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.ResourcePath;

/** Writes reports as a service principal, so that the destination's policy or ACL must allow them, as in S3. */
public final class ReportDelivery {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ObjectStore store;
    private final Clock clock;

    public ReportDelivery(ObjectStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /** A service that reports on a source bucket, and where and how it writes. */
    record Route(String service, AccountName account, ContainerName source, ContainerName destination,
            Optional<Acl.Request> acl, Optional<Encryption> encryption) {}

    Namespaces namespaces() {
        return store.namespaces();
    }

    ObjectStat put(Route route, String key, String contentType, byte[] content)
            throws S3Exception, ObjectStoreException, IOException {
        Identity identity = new Identity.Iam(List.of(route.service), List.of(), Optional.empty(),
                Map.of("aws:sourcearn", List.of("arn:aws:s3:::" + route.source.localName()), "aws:sourceaccount",
                        List.of(route.account.value()),
                        // A service belongs to no account, so grants to the destination's own account must not match
                        // it.
                        "aws:principalaccount", List.of(), "aws:principalarn", List.of(), "aws:principalisawsservice",
                        List.of("true")));
        var destination = store.configuration(route.destination);
        var principal = new Principal.AccountPrincipal(destination.owner(), route.service,
                KeyRights.ALL, identity);
        AccessRequest access = new AccessRequest(List.of("s3:PutObject"), Optional.empty(), keys -> {
            keys.add("s3:x-amz-acl", "bucket-owner-full-control");
            keys.add("aws:SecureTransport", "true");
            keys.add("aws:CurrentTime", clock.instant());
            keys.add("aws:EpochTime", clock.instant().getEpochSecond());
            route.encryption
                    .ifPresent(used -> keys.add("s3:x-amz-server-side-encryption", EncryptionHeaders.algorithm(used)));
        }, route.acl.filter(_ -> destination.access().hasAcls()));
        return store.put(
                new RequestContext(principal, route.service, Optional.empty(), clock.instant().plus(TIMEOUT), access)
                        .with(new Encryption.Request(route.encryption, Optional.empty(), Optional.empty())),
                new PutRequest(route.destination, ResourcePath.parseKey(key),
                        new ObjectAttributes(Map.of("content-type", contentType), Map.of()), Set.of(), Optional.empty(),
                        WriteCondition.ALWAYS),
                new BufferSource(ByteBuffer.wrap(content)));
    }
}
