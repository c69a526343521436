package io.spillway.appliance.admin.browser;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.Connections;
import io.spillway.appliance.admin.Parameter;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.admin.TenantFilter;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.auth.UrlPresigner;
import io.spillway.line.BulkInput;
import org.jspecify.annotations.Nullable;

/** Reads objects as they were. S3 clients cannot reach the history, so the content passes through the admin port. */
@Controller(TenantFilter.ROUTE_PREFIX)
@ExecuteOn(TaskExecutors.BLOCKING)
public class PastObjectController {
    private final ClusterNode cluster;
    private final S3Relay relay;
    private final Connections connections;
    /** A download mostly waits for its client, and may hold a read-ahead meanwhile. */
    private final Semaphore slots = new Semaphore(16);

    PastObjectController(ClusterNode cluster, S3Relay relay, Connections connections) {
        this.cluster = cluster;
        this.relay = relay;
        this.connections = connections;
    }

    /** The object that a key had at the time {@code asOf}. */
    @Serdeable
    public record PastObject(@Nullable String bucket, @Nullable String key, @Nullable String asOf) {}

    /**
     * Streams an object as it was at an earlier moment. The bucket's policy must let its account read the key's
     * versions. If the content cannot be read to its end, the connection breaks.
     */
    @Post(value = "/endpoint/past-objects", produces = {MediaType.APPLICATION_OCTET_STREAM, MediaType.APPLICATION_JSON})
    @Needs(Role.OPERATOR)
    HttpResponse<InputStream> read(HttpRequest<?> caller, @Body PastObject wanted)
            throws ObjectStoreException, IOException {
        if (TenantFilter.tenantKey(caller).isPresent()) {
            throw new HttpStatusException(HttpStatus.FORBIDDEN, "only an operator can read a bucket's history");
        }
        cluster.registry().levels().require(FormatFeature.READS_AS_OF, "reading an earlier moment");
        ContainerName bucket = RequestNamespace.qualifyBucket(wanted.bucket());
        ObjectKey key = Parameter.read(ObjectKey::new, Objects.requireNonNullElse(wanted.key(), ""));
        BucketAsOf past = cluster.batchReads().asOf(bucket,
                Parameter.parseInstant(wanted.asOf()).orElseThrow(() -> new HttpStatusException(HttpStatus.BAD_REQUEST,
                        "\"asOf\" is missing; write a time like 2026-12-24T18:00:00Z")));
        var _ = past.requireCovered();
        Download download = new Download(past.open(key));
        try {
            requireVersionAccess(caller, download.content.stat());
            download.begin();
        } catch (ObjectStoreException | IOException | RuntimeException e) {
            download.close();
            throw e;
        }
        // The connection holds on to the download, so it is not reused.
        connections.closeWith(caller.getRemoteAddress(), download);
        return HttpResponse.<InputStream>ok(download).contentType(MediaType.APPLICATION_OCTET_STREAM)
                .header("Connection", "close");
    }

    /** The S3 port authorises a request before it finds that only the history has the version. */
    private void requireVersionAccess(HttpRequest<?> caller, ObjectStat object) throws ObjectStoreException {
        ContainerName bucket = object.ref().container();
        AccountName owner = cluster.registry().findContainer(bucket)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket)).account();
        AccessKey signer = relay.keyOf(owner, Action.READ_OBJECT,
                new Resource.ObjectResource(owner, bucket, object.ref().key()));
        try {
            relay.exchange(caller, signer, new UrlPresigner.Request("HEAD", bucket + "/" + object.ref().key(),
                    "versionId=" + object.publicId().orElse(VersionId.NULL), Map.of()), "");
        } catch (HttpStatusException e) {
            if (e.getStatus() == HttpStatus.FORBIDDEN) {
                throw new HttpStatusException(HttpStatus.FORBIDDEN, "account " + owner + " may not read versions of "
                        + object.ref().key() + "; allow s3:GetObjectVersion in the bucket's policy");
            }
            if (e.getStatus() != HttpStatus.NOT_FOUND && e.getStatus() != HttpStatus.METHOD_NOT_ALLOWED) {
                throw e;
            }
        }
    }

    /** The content of an object as a stream. Another thread may close it. */
    private final class Download extends BulkInput {
        private final ObjectContent content;
        private final ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER).limit(0);
        private boolean hasSlot;
        private boolean closed;

        Download(ObjectContent content) {
            this.content = content;
        }

        /** Reads the first bytes, so that an archived or lost object gets an error instead of a broken connection. */
        synchronized void begin() throws ObjectStoreException, IOException {
            hasSlot = slots.tryAcquire();
            if (!hasSlot) {
                throw new HttpStatusException(HttpStatus.TOO_MANY_REQUESTS,
                        "this download must wait for others; try again shortly");
            }
            boolean _ = fill();
        }

        private boolean fill() throws ObjectStoreException, IOException {
            while (!buffer.hasRemaining()) {
                int count = content.read(buffer.clear());
                buffer.flip();
                if (count < 0) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public synchronized int read(byte[] into, int offset, int length) throws IOException {
            if (closed) {
                throw new IOException("the download has ended");
            }
            try {
                if (!fill()) {
                    return -1;
                }
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
            int count = Math.min(length, buffer.remaining());
            buffer.get(into, offset, count);
            return count;
        }

        @Override
        public synchronized void close() {
            if (!closed) {
                closed = true;
                content.close();
                if (hasSlot) {
                    slots.release();
                }
            }
        }
    }
}
