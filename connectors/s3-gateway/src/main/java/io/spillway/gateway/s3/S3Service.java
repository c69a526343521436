package io.spillway.gateway.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.access.AccessSettings;
import io.spillway.gateway.s3.access.Acls;
import io.spillway.gateway.s3.access.EarlyChecks;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.gateway.s3.access.S3Access;
import io.spillway.gateway.s3.auth.RequestVerifier;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.bucket.AbsentFeatures;
import io.spillway.gateway.s3.bucket.Buckets;
import io.spillway.gateway.s3.bucket.RequestPayment;
import io.spillway.gateway.s3.checksum.ExpectedChecksums;
import io.spillway.gateway.s3.checksum.SmallChecksums;
import io.spillway.gateway.s3.cors.Cors;
import io.spillway.gateway.s3.encryption.DefaultEncryption;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.form.PostForm;
import io.spillway.gateway.s3.http.GatewayServer;
import io.spillway.gateway.s3.http.PeerSiteHandler;
import io.spillway.gateway.s3.iam.IamEndpoint;
import io.spillway.gateway.s3.lifecycle.BucketLifecycle;
import io.spillway.gateway.s3.listing.ListObjects;
import io.spillway.gateway.s3.lock.ObjectLocks;
import io.spillway.gateway.s3.multipart.CompleteUpload;
import io.spillway.gateway.s3.multipart.UploadListings;
import io.spillway.gateway.s3.multipart.Uploads;
import io.spillway.gateway.s3.notification.Notifications;
import io.spillway.gateway.s3.object.CopyObject;
import io.spillway.gateway.s3.object.CopySource;
import io.spillway.gateway.s3.object.DeleteObjects;
import io.spillway.gateway.s3.object.DescribeObject;
import io.spillway.gateway.s3.object.ReadObject;
import io.spillway.gateway.s3.object.RenameObject;
import io.spillway.gateway.s3.object.RestoreObject;
import io.spillway.gateway.s3.object.UpdateMetadata;
import io.spillway.gateway.s3.object.VeeamSystemObjects;
import io.spillway.gateway.s3.object.WriteObject;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.report.BucketInventory;
import io.spillway.gateway.s3.report.BucketLogging;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.storageclass.RequestedClass;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.gateway.s3.tagging.Tagging;
import io.spillway.gateway.s3.website.BucketWebsite;
import io.spillway.gateway.s3.website.WebsiteEndpoint;

/** Verifies, routes and executes S3 requests. */
final class S3Service implements GatewayServer.Operations {
    /** By default, clients time out after 30 to 60 seconds. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
    /** Allows for copying 5 GiB, or for assembling ten thousand parts. */
    private static final Duration LONG_OPERATION_TIMEOUT = Duration.ofMinutes(10);

    private final RequestVerifier verifier;
    private final S3GatewayConfiguration configuration;
    private final PeerSiteHandler site;
    private final IamEndpoint iam;
    private final OperatorTags operators;
    private final Clock clock;
    private final ObjectStore store;
    private final AccessSettings access;
    private final Acls acls;
    private final Buckets buckets;
    private final ListObjects objectListings;
    private final ReadObject reads;
    private final DescribeObject descriptions;
    private final WriteObject writes;
    private final CopyObject copies;
    private final RenameObject renames;
    private final UpdateMetadata metadata;
    private final RestoreObject restores;
    private final DeleteObjects deletes;
    private final Tagging tagging;
    private final Cors cors;
    private final BucketWebsite websites;
    private final WebsiteEndpoint pages;
    private final BucketLogging logging;
    private final BucketInventory inventories;
    private final RequestPayment payment;
    private final AbsentFeatures absent;
    private final VeeamSystemObjects veeam;
    private final DefaultEncryption encryption;
    private final ObjectLocks locks;
    private final Notifications notifications;
    private final BucketLifecycle lifecycles;
    private final Uploads uploads;
    private final CompleteUpload completions;
    private final UploadListings uploadListings;

    S3Service(ObjectStore store, StorageClasses classes, RequestVerifier verifier,
            S3GatewayConfiguration configuration, PeerSiteHandler site, IamApi iam, OperatorTags operators,
            Clock clock) {
        this.operators = operators;
        this.site = site;
        this.iam = new IamEndpoint(iam, verifier);
        this.verifier = verifier;
        this.configuration = configuration;
        this.clock = clock;
        this.store = store;
        this.access = new AccessSettings(store, iam, configuration.ownership());
        this.acls = new Acls(store);
        this.buckets = new Buckets(store, access, verifier.endpoints());
        this.objectListings = new ListObjects(store);
        this.reads = new ReadObject(store);
        this.descriptions = new DescribeObject(store);
        RequestedClass requested = new RequestedClass(classes);
        this.writes = new WriteObject(store, requested);
        this.copies = new CopyObject(store, requested);
        this.renames = new RenameObject(store);
        this.metadata = new UpdateMetadata(store);
        this.restores = new RestoreObject(store);
        this.deletes = new DeleteObjects(store);
        this.tagging = new Tagging(store);
        this.cors = new Cors(store);
        this.websites = new BucketWebsite(store);
        this.pages = new WebsiteEndpoint(store, reads);
        this.logging = new BucketLogging(store);
        this.inventories = new BucketInventory(store);
        this.payment = new RequestPayment(store);
        this.absent = new AbsentFeatures(store);
        this.veeam = new VeeamSystemObjects(store, clock);
        this.encryption = new DefaultEncryption(store);
        this.locks = new ObjectLocks(store);
        this.notifications = new Notifications(store);
        this.lifecycles = new BucketLifecycle(store, classes);
        this.uploads = new Uploads(store, requested);
        this.completions = new CompleteUpload(store, requested);
        this.uploadListings = new UploadListings(store);
    }

    @Override
    public PeerSiteHandler site() {
        return site;
    }

    @Override
    public IamEndpoint iam() {
        return iam;
    }

    @Override
    public VerifiedRequest verify(RequestHead head) throws S3Exception {
        // The preflight of a presigned URL carries the signature of another method.
        return head.method().equals(S3Operation.PREFLIGHT.method())
                ? VerifiedRequest.anonymous(head)
                : verifier.verify(head);
    }

    @Override
    public Optional<PostForm> form(RequestHead head, BodyReader body) throws S3Exception, IOException {
        return head.method().equals(S3Operation.POST_OBJECT.method())
                && WebsiteEndpoint.parseWebsitePath(head).isEmpty()
                && parseResourcePath(head) instanceof ResourcePath.Bucket bucket
                && S3Operation.of(head, bucket) == S3Operation.POST_OBJECT
                        ? Optional.of(new PostForm(head, bucket.bucket(), body, verifier, clock))
                        : Optional.empty();
    }

    @Override
    public Map<String, String> corsHeaders(RequestHead head) {
        if (!head.headers().has("origin")) {
            return Map.of();
        }
        try {
            Optional<ContainerName> bucket = parseResourcePath(head).inNamespace(verifier.claimedNamespace(head))
                    .bucketName();
            return bucket.isPresent() ? cors.responseHeaders(bucket.get(), head) : Map.of();
        } catch (S3Exception | ObjectStoreException _) {
            // The request itself meets the same error, after its signature is checked.
            return Map.of();
        }
    }

    private ResourcePath parseResourcePath(RequestHead head) throws S3Exception {
        Optional<ResourcePath> website = WebsiteEndpoint.parseWebsitePath(head);
        return website.isPresent() ? website.get() : ResourcePath.of(head, verifier.endpoints().domainOf(head));
    }

    @Override
    public S3Call route(VerifiedRequest request, BodyReader body, HeapBudget.Share heap, String requestId,
            InetAddress client) throws S3Exception {
        RequestHead head = request.head();
        NamespaceName namespace = head.method().equals(S3Operation.PREFLIGHT.method())
                ? verifier.claimedNamespace(head)
                : verifier.endpoints().namespaceOf(request.principal(), head);
        ResourcePath path = (body instanceof PostForm form ? form.path() : parseResourcePath(head))
                .inNamespace(namespace);
        boolean website = !head.method().equals(S3Operation.PREFLIGHT.method())
                && WebsiteEndpoint.parseWebsitePath(head).isPresent();
        S3Operation operation = body instanceof PostForm
                ? S3Operation.POST_OBJECT
                : website ? S3Operation.WEBSITE : S3Operation.of(head, path);
        // A website ignores the query, so it must not select the permission either.
        VerifiedRequest effective = website
                ? VerifiedRequest
                        .anonymous(new RequestHead(head.method(), head.path(), Query.parse(""), head.headers()))
                : request;
        RequestContext context = new RequestContext(request.principal(), requestId,
                Optional.of(client.getHostAddress()),
                clock.instant().plus(timeoutFor(operation.actsAs())),
                S3Access.of(operation.actsAs(), effective, new S3Access.Arrival(client,
                        verifier.endpoints().regionOf(namespace), clock.instant())));
        return new S3Call(operation, request, context.withOperator(operators.findOperator(head)), path,
                body, heap, new S3Call.BucketLookup(store));
    }

    @Override
    public S3Response execute(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        if (call.operation() != S3Operation.PREFLIGHT && call.operation() != S3Operation.WEBSITE) {
            checkBeforeDispatch(call);
        }
        if (!call.headers().isSecure() && !configuration.customerKeysOverHttp()) {
            EncryptionHeaders.refuseCustomerKeys(call.headers());
        }
        try {
            return RequestPayment.isCharged(call)
                    ? dispatch(call).withHeader("x-amz-request-charged", "requester")
                    : dispatch(call);
        } catch (ObjectStoreException.NoSuchVersion e) {
            throw call.query().has("versionId") || CopySource.namesVersion(call)
                    ? e
                    : StoreErrors.concurrentOverwriteError(e);
        }
    }

    private S3Response read(S3Call call) throws S3Exception, ObjectStoreException {
        try {
            return call.operation() == S3Operation.HEAD_OBJECT ? reads.head(call) : reads.get(call);
        } catch (ObjectStoreException.NoSuchKey e) {
            return veeam.find(call).orElseThrow(() -> e);
        }
    }

    private void checkBeforeDispatch(S3Call call) throws S3Exception, ObjectStoreException {
        call.operation().actsAs().requireSupportedParameters(call.request().head(), call.request().principal()
                .isAnonymous());
        EarlyChecks.require(call, store);

        if (!call.operation().readsBody()) {
            SmallChecksums.verify(new byte[0], ExpectedChecksums.of(call.headers()).values());
        }
    }

    S3Response dispatch(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        return switch (call.operation()) {
            case LIST_BUCKETS -> buckets.list(call);
            case GET_BUCKET_POLICY -> access.getPolicy(call);
            case PUT_BUCKET_POLICY -> access.putPolicy(call);
            case DELETE_BUCKET_POLICY -> access.deletePolicy(call);
            case GET_PUBLIC_ACCESS_BLOCK -> access.getBlocks(call);
            case PUT_PUBLIC_ACCESS_BLOCK -> access.putBlocks(call);
            case DELETE_PUBLIC_ACCESS_BLOCK -> access.deleteBlocks(call);
            case GET_BUCKET_OWNERSHIP_CONTROLS -> access.getOwnership(call);
            case PUT_BUCKET_OWNERSHIP_CONTROLS -> access.putOwnership(call);
            case DELETE_BUCKET_OWNERSHIP_CONTROLS -> access.deleteOwnership(call);
            case GET_BUCKET_POLICY_STATUS -> access.policyStatus(call);
            case GET_BUCKET_ACL -> acls.getBucketAcl(call);
            case PUT_BUCKET_ACL -> acls.putBucketAcl(call);
            case GET_OBJECT_ACL -> acls.getObjectAcl(call);
            case PUT_OBJECT_ACL -> acls.putObjectAcl(call);
            case GET_BUCKET_LOCATION -> buckets.getLocation(call);
            case GET_BUCKET_VERSIONING -> buckets.getVersioning(call);
            case PUT_BUCKET_VERSIONING -> buckets.setVersioning(call);
            case GET_BUCKET_LIFECYCLE_CONFIGURATION -> lifecycles.get(call);
            case PUT_BUCKET_LIFECYCLE_CONFIGURATION -> lifecycles.put(call);
            case DELETE_BUCKET_LIFECYCLE -> lifecycles.delete(call);
            case GET_BUCKET_CAPACITY -> buckets.getCapacity(call);
            case HEAD_BUCKET -> buckets.head(call);
            case CREATE_BUCKET -> buckets.create(call);
            case DELETE_BUCKET -> buckets.delete(call);
            case LIST_OBJECT_VERSIONS -> objectListings.listVersions(call);
            case LIST_OBJECTS -> objectListings.listV1(call);
            case LIST_OBJECTS_V2 -> objectListings.listV2(call);
            case DELETE_OBJECTS -> deletes.handle(call);
            case GET_BUCKET_NOTIFICATION_CONFIGURATION -> notifications.get(call);
            case PUT_BUCKET_NOTIFICATION_CONFIGURATION -> notifications.put(call);
            case GET_BUCKET_CORS -> cors.get(call);
            case GET_BUCKET_WEBSITE -> websites.get(call);
            case GET_BUCKET_REPLICATION -> absent.handleReplicationRequest(call);
            case GET_BUCKET_INVENTORY_CONFIGURATION -> inventories.get(call);
            case GET_BUCKET_LOGGING -> logging.get(call);
            case GET_BUCKET_REQUEST_PAYMENT -> payment.get(call);
            case PUT_BUCKET_CORS -> cors.put(call);
            case PUT_BUCKET_WEBSITE -> websites.put(call);
            case PUT_BUCKET_REPLICATION -> absent.handleReplicationRequest(call);
            case PUT_BUCKET_INVENTORY_CONFIGURATION -> inventories.put(call);
            case PUT_BUCKET_LOGGING -> logging.put(call);
            case PUT_BUCKET_REQUEST_PAYMENT -> payment.put(call);
            case DELETE_BUCKET_CORS -> cors.delete(call);
            case DELETE_BUCKET_WEBSITE -> websites.delete(call);
            case DELETE_BUCKET_REPLICATION -> absent.handleReplicationRequest(call);
            case DELETE_BUCKET_INVENTORY_CONFIGURATION -> inventories.delete(call);
            case LIST_BUCKET_INVENTORY_CONFIGURATIONS -> inventories.list(call);
            case GET_BUCKET_ACCELERATE_CONFIGURATION -> absent.getAcceleration(call);
            case GET_BUCKET_ANALYTICS_CONFIGURATION ->
                absent.listEmptyConfigurations(call, "ListBucketAnalyticsConfigurationResult");
            case GET_BUCKET_METRICS_CONFIGURATION ->
                absent.listEmptyConfigurations(call, "ListMetricsConfigurationsResult");
            case GET_BUCKET_INTELLIGENT_TIERING_CONFIGURATION ->
                absent.listEmptyConfigurations(call, "ListBucketIntelligentTieringConfigurationsOutput");
            case PREFLIGHT -> cors.preflight(call);
            case WEBSITE -> pages.serve(call);
            case POST_OBJECT -> ((PostForm) call.raw()).respond(writes.put(call));
            case GET_BUCKET_ENCRYPTION -> encryption.get(call);
            case PUT_BUCKET_ENCRYPTION -> encryption.put(call);
            case DELETE_BUCKET_ENCRYPTION -> encryption.delete(call);
            case GET_BUCKET_TAGGING -> tagging.getBucketTags(call);
            case PUT_BUCKET_TAGGING -> tagging.putBucketTags(call);
            case DELETE_BUCKET_TAGGING -> tagging.deleteBucketTags(call);
            case GET_OBJECT_LOCK_CONFIGURATION -> locks.getConfiguration(call);
            case PUT_OBJECT_LOCK_CONFIGURATION -> locks.putConfiguration(call);
            case GET_OBJECT_RETENTION -> locks.getRetention(call);
            case PUT_OBJECT_RETENTION -> locks.putRetention(call);
            case GET_OBJECT_LEGAL_HOLD -> locks.legalHold(call);
            case PUT_OBJECT_LEGAL_HOLD -> locks.putLegalHold(call);
            case GET_OBJECT_TAGGING -> tagging.getObjectTags(call);
            case PUT_OBJECT_TAGGING -> tagging.putObjectTags(call);
            case DELETE_OBJECT_TAGGING -> tagging.deleteObjectTags(call);
            case GET_OBJECT_ATTRIBUTES -> descriptions.handle(call);
            case GET_OBJECT, HEAD_OBJECT -> read(call);
            case PUT_OBJECT -> writes.put(call);
            case COPY_OBJECT -> copies.handle(call);
            case RENAME_OBJECT -> renames.renameObject(call);
            case RENAME_PREFIX -> renames.renamePrefix(call);
            case UPDATE_METADATA -> metadata.handle(call);
            case RESTORE_OBJECT -> restores.handle(call);
            case DELETE_OBJECT -> writes.delete(call);
            case CREATE_MULTIPART_UPLOAD -> uploads.create(call);
            case UPLOAD_PART_COPY -> uploads.copyPart(call);
            case UPLOAD_PART -> uploads.putPart(call);
            case COMPLETE_MULTIPART_UPLOAD -> completions.handle(call);
            case ABORT_MULTIPART_UPLOAD -> uploads.abort(call);
            case LIST_PARTS -> uploadListings.listParts(call);
            case LIST_MULTIPART_UPLOADS -> uploadListings.listUploads(call);
        };
    }

    private Duration timeoutFor(S3Operation operation) {
        return switch (operation) {
            case PUT_OBJECT, UPLOAD_PART, GET_OBJECT -> configuration.limits().timeouts().transfer();
            case COPY_OBJECT, UPLOAD_PART_COPY, COMPLETE_MULTIPART_UPLOAD, DELETE_OBJECTS -> LONG_OPERATION_TIMEOUT;
            default -> DEFAULT_TIMEOUT;
        };
    }
}
