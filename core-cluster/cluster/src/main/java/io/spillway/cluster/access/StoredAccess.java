package io.spillway.cluster.access;

import java.util.Map;
import java.util.Optional;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.ObjectVersion;
/**
 * What the directory holds about the target of one call. An object is looked up once, so the version that was
 * authorised is the one that is served.
 */
public final class StoredAccess implements Authoriser.ResourceState {
    private static final String UPLOAD_KEYS = "upload-keys";

    /** Keyed by the identity of an open bucket's documents, so it is bounded as open buckets are. */
    private static final class Parsed {
        static final Cache<Map<String, String>, BucketAccess> CACHE = Caffeine.newBuilder().weakKeys().softValues()
                .executor(Runnable::run).build();
    }

    private final ContainerRows rows;
    private final ContainerEntry container;
    private Optional<ObjectRef> ref = Optional.empty();
    private Optional<UploadRef> upload = Optional.empty();
    private boolean isLookedUp;
    private Optional<ObjectVersion> found = Optional.empty();

    public StoredAccess(ContainerRows rows, ContainerEntry container) {
        this.rows = rows;
        this.container = container;
    }

    public StoredAccess(ContainerRows rows, ContainerEntry container, ObjectRef ref) {
        this(rows, container);
        this.ref = Optional.of(ref);
    }

    public StoredAccess(ContainerRows rows, ContainerEntry container, UploadRef upload) {
        this(rows, container);
        this.upload = Optional.of(upload);
    }

    public ContainerEntry container() {
        return container;
    }

    @Override
    public BucketAccess bucket() throws ObjectStoreException {
        Map<String, String> documents = rows.documents().appliedDocuments(container.ref());
        return documents.isEmpty() ? BucketAccess.DEFAULT : Parsed.CACHE.get(documents, BucketAccess::of);
    }

    public Optional<ObjectVersion> find() throws ObjectStoreException {
        if (!isLookedUp && ref.isPresent()) {
            found = version().isEmpty()
                    ? rows.findCurrentVersion(container.ref(), ref.get().key())
                    : rows.findVersionById(container.ref(), ref.get().key(), version().get());
            isLookedUp = true;
        }
        return found;
    }

    @Override
    public Optional<ObjectStat> object() throws ObjectStoreException {
        return find().map(version -> version.stat(container.name()));
    }

    @Override
    public Optional<VersionId> version() {
        return ref.flatMap(ObjectRef::version);
    }

    @Override
    public Optional<String> uploadKeys() throws ObjectStoreException {
        return uploadAttributes().flatMap(attributes -> attributes.system(UPLOAD_KEYS));
    }

    @Override
    public Optional<Initiator> initiator() throws ObjectStoreException {
        return uploadAttributes().flatMap(Initiator::of);
    }

    private Optional<ObjectAttributes> uploadAttributes() throws ObjectStoreException {
        return upload.isEmpty()
                ? Optional.empty()
                : rows.findUpload(container.ref(), upload.get().id()).map(entry -> entry.head().attributes());
    }

    /** Gives a new object its owner and ACL. A copy never inherits them. */
    public ObjectAttributes ofNewObject(RequestContext context, ObjectAttributes attributes)
            throws ObjectStoreException {
        if (context.access().isOperator() || !(context.principal() instanceof AccountPrincipal writer)) {
            return attributes;
        }
        return attributes.withSystem(UPLOAD_KEYS, Optional.empty()).withSystem(Acl.NAME,
                newAcl(writer, context.access().acl().orElse(Acl.Canned.PRIVATE)));
    }

    private Optional<String> newAcl(AccountPrincipal writer, Acl.Request asked) throws ObjectStoreException {
        AccountName bucketOwner = container.account();
        if (asked == Acl.Canned.PRIVATE && writer.account().equals(bucketOwner)) {
            return Optional.empty();
        }
        BucketAccess bucket = bucket();
        boolean handedOver = !bucket.hasAcls() || writer.isAnonymous()
                || asked == Acl.Canned.BUCKET_OWNER_FULL_CONTROL
                        && bucket.ownership().equals(Optional.of(BucketAccess.Ownership.BucketOwnerPreferred));
        Acl acl = asked.resolve(handedOver ? bucketOwner : writer.account(), bucketOwner);
        if (!bucket.hasAcls() && acl.grantsToOthers()) {
            throw new ObjectStoreException.AclsDisabled();
        }
        if (acl.isPublic() && bucket.isBlockEnabled(BucketAccess.Block.BlockPublicAcls)) {
            throw new ObjectStoreException.PublicAccessBlocked(BucketAccess.Block.BlockPublicAcls);
        }
        return acl.encode(bucketOwner).filter(_ -> bucket.hasAcls());
    }

    /** Returns a new upload's attributes, with the request's condition keys if a policy may need them for each part. */
    public ObjectAttributes ofNewUpload(RequestContext context, ObjectAttributes attributes)
            throws ObjectStoreException {
        ConditionKeys keys = new ConditionKeys();
        if (!context.access().isOperator()
                && (bucket().policy().isPresent() || context.principal() instanceof AccountPrincipal writer
                        && writer.identity() instanceof Identity.Iam)) {
            context.access().keys().accept(keys);
        }
        return ofNewObject(context, attributes).withSystem(UPLOAD_KEYS,
                Optional.of(keys.encodeNewObjectKeys()).filter(text -> !text.isEmpty()));
    }
}
