package io.spillway.gateway.s3.draft;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.zip.CRC32;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.auth.Payload;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.gateway.s3.storageclass.StorageClasses.Destination;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Runs the S3 operations on a bucket's settings against a copy in memory. They check and normalise each document as
 * they do for clients.
 */
public final class BucketDraft {
    /** The largest document, with its parsed form. */
    private static final long HEAP_BYTES = 16 << 20;

    private final ContainerName bucket;
    private final AccountPrincipal owner;
    private final RequestContext context;
    private final DraftSettings settings;
    private final Operations operations;

    /** Looks up the resources that bucket settings may refer to, including those yet to be created. */
    public interface Expected {
        boolean hasAccount(AccountName account);

        boolean hasWebhook(AccountName account, String name);

        boolean createsBucket(ContainerName name);

        /** Whether a target changes too, so that storage classes cannot be checked yet. */
        boolean changesTargets(NamespaceName namespace);
    }

    /** Carries out a call without authorising it. */
    public interface Operations {
        S3Response dispatch(S3Call call) throws S3Exception, ObjectStoreException, IOException;
    }

    /** A document with the headers of its response. */
    public record Document(String text, Map<String, String> headers) {}

    /** Begins with the settings of a new bucket. The context's principal is the owner. */
    public BucketDraft(RequestContext context, ContainerName bucket, Containers store, StorageClasses classes,
            Expected expected, BiFunction<ObjectStore, StorageClasses, Operations> over) {
        this.context = context;
        this.owner = (AccountPrincipal) context.principal();
        this.bucket = bucket;
        this.settings = new DraftSettings(store, owner.account(), bucket, expected);
        this.operations = over.apply(settings.asStore(),
                expected.changesTargets(bucket.namespace()) ? new AnyClass() : classes);
    }

    /** Takes the settings of the existing bucket. */
    public void load() throws ObjectStoreException {
        settings.load(context);
    }

    /** Stores the changes one by one. The bucket must exist by then. */
    public void store() throws ObjectStoreException {
        settings.store();
    }

    /** Reads a subresource, such as {@code cors}; empty if the bucket has none. */
    public Optional<Document> get(String query) throws ObjectStoreException, IOException {
        try {
            S3Response response = dispatchRequest("GET", query, new Document("", Map.of()));
            return Optional.of(
                    new Document(new String(((S3Response.Xml) response.body()).document(), UTF_8), response.headers()));
        } catch (S3Exception e) {
            if (e.code().status() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw new IOException(e.text(), e);
            }
            return Optional.empty();
        }
    }

    /**
     * Replaces or deletes a subresource.
     *
     * @throws IllegalArgumentException with the message that an S3 client would get
     */
    public void putOrDeleteSetting(String query, Optional<Document> document) throws ObjectStoreException, IOException {
        try {
            S3Response _ = dispatchRequest(document.isPresent() ? "PUT" : "DELETE", query,
                    document.orElse(new Document("", Map.of())));
        } catch (S3Exception e) {
            throw new IllegalArgumentException(e.text(), e);
        }
    }

    private S3Response dispatchRequest(String method, String query, Document document)
            throws S3Exception, ObjectStoreException, IOException {
        byte[] body = document.text.getBytes(UTF_8);
        CRC32 crc = new CRC32();
        crc.update(body);
        Headers headers = new Headers(document.headers.entrySet())
                .withOverrides(Map.of("content-length", Integer.toString(body.length),
                        "x-amz-checksum-crc32", Base64.getEncoder().encodeToString(
                                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array())));
        RequestHead head = RequestHead.parse(method, "/" + bucket.localName() + "?" + query, headers);
        var path = new ResourcePath.Bucket(bucket);
        S3Operation operation = S3Operation.of(head, path);
        // Otherwise a DELETE of a subresource that has none would be routed to the bucket.
        operation.requireSupportedParameters(head, false);
        try (HeapBudget.Share heap = new HeapBudget(HEAP_BYTES, Duration.ZERO).new Share(owner.account())) {
            return operations.dispatch(new S3Call(operation,
                    new VerifiedRequest(head, owner, new Payload.Unsigned(), Optional.empty()), context, path,
                    Channels.newChannel(new ByteArrayInputStream(body))::read, heap,
                    new S3Call.BucketLookup(settings)));
        }
    }

    private record AnyClass() implements StorageClasses {
        @Override
        public Destination destination(AccountName account, String storageClass) {
            return new Destination.Open();
        }

        @Override
        public boolean acceptsObjects(NamespaceName namespace, String storageClass) {
            return false;
        }

        @Override
        public boolean isUsedByPolicy(AccountName account, ContainerName bucket, String target) {
            return false;
        }

        @Override
        public void move(RequestContext context, ObjectRef version, String storageClass) {
            throw new UnsupportedOperationException();
        }
    }
}
