package io.spillway.cluster.api.object;

import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;

/**
 * An expected failure of a store call. The message gives the cause and the remedy, and each front end maps the
 * subclasses to its protocol. An unchecked exception is a bug.
 */
public abstract sealed class ObjectStoreException extends Exception {
    private Optional<String> target = Optional.empty();

    protected ObjectStoreException(String message) {
        super(message);
    }

    protected ObjectStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Marks a failure whose message may give a target's address, bucket, path or object names. */
    public ObjectStoreException inTarget(String name) {
        target = Optional.of(name);
        return this;
    }

    public Optional<String> failedTarget() {
        return target;
    }

    /** The message for S3 and Swift clients, who include anybody with a link. */
    public String clientMessage() {
        if (this instanceof Shredded) {
            return "the key of this object's data was destroyed";
        }
        return target.map(name -> "target " + name + (this instanceof Damaged
                ? ": the object's data is missing or damaged; tell the operator"
                : " cannot be read now; try again later")).orElse(String.valueOf(getMessage()));
    }

    public static final class NoSuchContainer extends ObjectStoreException {
        private final String name;

        public NoSuchContainer(ContainerName container) {
            super("bucket " + container.localName() + " does not exist");
            name = container.localName();
        }

        public String name() {
            return name;
        }
    }

    /** The name is taken; {@code byCaller} tells whether the caller's own account holds it. */
    public static final class ContainerExists extends ObjectStoreException {
        private final boolean byCaller;

        public ContainerExists(ContainerName container, boolean byCaller) {
            super("bucket " + container + " exists already"
                    + (byCaller ? " and is yours" : " and belongs to another account"));
            this.byCaller = byCaller;
        }

        public boolean byCaller() {
            return byCaller;
        }
    }

    /** A container can be deleted only when it has no versions. */
    public static final class ContainerNotEmpty extends ObjectStoreException {
        public ContainerNotEmpty(ContainerName container) {
            super("bucket " + container + " still holds objects, versions or delete markers; delete them first");
        }
    }

    public static final class NoSuchKey extends ObjectStoreException {
        private final transient Optional<DeleteMarker> marker;
        private final String key;

        public NoSuchKey(ContainerName container, ObjectKey key) {
            this(container, key, Optional.empty());
        }

        /** @param marker the object's current delete marker */
        public NoSuchKey(ContainerName container, ObjectKey key, Optional<DeleteMarker> marker) {
            this(container, key, marker,
                    marker.isPresent() ? "; it was deleted, but its earlier versions remain" : "");
        }

        private NoSuchKey(ContainerName container, ObjectKey key, Optional<DeleteMarker> marker, String more) {
            super("bucket " + container + " has no object \"" + key + "\"" + more);
            this.key = key.value();
            this.marker = marker;
        }

        /** Returns an error that also explains that an unversioned bucket has no delete markers. */
        public static NoSuchKey withoutVersions(ContainerName container, ObjectKey key) {
            return new NoSuchKey(container, key, Optional.empty(), "; the bucket keeps no versions, so only its"
                    + " history, if it has one, can bring back a deleted object");
        }

        public String key() {
            return key;
        }

        public Optional<DeleteMarker> marker() {
            return marker;
        }
    }

    /** The version asked for is a delete marker, which has no bytes and no attributes. */
    public static final class IsDeleteMarker extends ObjectStoreException {
        private final transient DeleteMarker marker;

        public IsDeleteMarker(ObjectRef ref, DeleteMarker marker) {
            super(ref + " is a delete marker; it can only be deleted");
            this.marker = marker;
        }

        public DeleteMarker marker() {
            return marker;
        }
    }

    public static final class NoSuchVersion extends ObjectStoreException {
        public NoSuchVersion(ObjectRef ref) {
            super("there is no version " + ref);
        }
    }

    public static final class NoSuchUpload extends ObjectStoreException {
        public NoSuchUpload(UploadId upload) {
            super("there is no multipart upload " + upload
                    + " of this key; it was completed or aborted, or never begun");
        }
    }

    public static final class AccessDenied extends ObjectStoreException {
        public AccessDenied(Action action, Resource resource) {
            super(action + " on " + resource + " is not allowed to this caller");
        }
    }

    /** A write asks for an ACL in a bucket whose ACLs are off. */
    public static final class AclsDisabled extends ObjectStoreException {
        public AclsDisabled() {
            super("The bucket does not allow ACLs; use a bucket policy, or set its object ownership to ObjectWriter");
        }
    }

    /** A function on GET or PUT rejected the request or failed. Nothing was stored or returned. */
    public static final class FunctionRefused extends ObjectStoreException {
        public FunctionRefused(String message) {
            super(message);
        }
    }

    /** The bucket's public access block forbids this ACL or policy. */
    public static final class PublicAccessBlocked extends ObjectStoreException {
        public PublicAccessBlocked(BucketAccess.Block block) {
            super("Access Denied by the bucket's setting " + block + "; change it with PutPublicAccessBlock");
        }
    }

    /** The account may do this, but not with the key that was used. */
    public static final class BeyondKeyRights extends ObjectStoreException {
        public BeyondKeyRights(String accessKeyId, KeyRights rights) {
            super("the access key " + accessKeyId + " may not do this; its permissions are: " + rights);
        }
    }

    /** The write was refused because another site or appliance owns the data. */
    public static final class ReadOnly extends ObjectStoreException {
        private ReadOnly(String message) {
            super(message);
        }

        /** @param writer the site where clients write */
        public static ReadOnly secondarySite(String writer) {
            return new ReadOnly("this site is a secondary and read only; write to " + writer);
        }

        /** The appliance shows another one's backups. */
        public static ReadOnly backupView() {
            return new ReadOnly("this appliance is a read-only view of a backup; make changes on the appliance that"
                    + " owns the target");
        }

        /** The other site deletes objects because they are in this container. */
        public static ReadOnly retainedReplica(ContainerName container) {
            return new ReadOnly(
                    "bucket " + container + " is read-only: the other site may have deleted objects because this"
                            + " replica keeps them; write to another bucket");
        }
    }

    /** An object cannot be encrypted or decrypted with the key that applies; a retry does not help. */
    public static final class KeyRefused extends ObjectStoreException {
        private final Reason reason;

        public enum Reason {
            /** The request's encryption parameters do not fit the object. */
            INVALID,
            /** The key is wrong, forbidden or destroyed. */
            DENIED,
            /** The key service has no such key. */
            NOT_FOUND
        }

        public KeyRefused(Reason reason, String message) {
            super(message);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }

    /** The account has reached its bucket limit. */
    public static final class TooManyContainers extends ObjectStoreException {
        public TooManyContainers(long limit) {
            super("this account may have " + limit + " buckets and has them; delete one, or ask the operator for more");
        }
    }

    /** A container or its account has reached its quota. Reads and deletes still work. */
    public static final class QuotaExceeded extends ObjectStoreException {
        public QuotaExceeded(String message) {
            super(message);
        }
    }

    /** The condition of a write did not hold; nothing was changed. */
    public static final class PreconditionFailed extends ObjectStoreException {
        public PreconditionFailed(String condition) {
            super("the condition " + condition + " does not hold");
        }
    }

    /** The client's checksum does not match the data received. Nothing was stored. */
    public static final class ChecksumMismatch extends ObjectStoreException {
        private final ChecksumAlgorithm algorithm;

        public ChecksumMismatch(ChecksumAlgorithm algorithm) {
            super("the " + algorithm + " that was sent does not match the data received");
            this.algorithm = algorithm;
        }

        public ChecksumAlgorithm algorithm() {
            return algorithm;
        }
    }

    /** The body had fewer or more bytes than announced; nothing was kept. */
    public static final class WrongLength extends ObjectStoreException {
        public WrongLength(long announced, long received) {
            super("the body was announced with " + announced + " bytes and had " + received);
        }
    }

    /** A part named at completion was not uploaded, or with another ETag. */
    public static final class InvalidPart extends ObjectStoreException {
        public InvalidPart(int number, String reason) {
            super("part " + number + ": " + reason);
        }
    }

    /** A part was to be copied from bytes that its source does not have. */
    public static final class RangeOutsideObject extends ObjectStoreException {
        public RangeOutsideObject(ByteRange range, ObjectStat source) {
            super("bytes " + range.offset() + " to " + (range.end() - 1) + " are not all in " + source.ref().container()
                    + "/" + source.ref().key() + ", which has " + source.size() + " bytes");
        }
    }

    /** Parts were named at completion in an order that is not ascending. */
    public static final class InvalidPartOrder extends ObjectStoreException {
        public InvalidPartOrder() {
            super("parts must be named in ascending order of their numbers");
        }
    }

    /** A part other than the last is under the least size of {@link MultipartUploads#MIN_PART_BYTES}. */
    public static final class PartTooSmall extends ObjectStoreException {
        public PartTooSmall(int number, long size) {
            super("part " + number + " has " + size + " bytes; every part but the last needs at least "
                    + MultipartUploads.MIN_PART_BYTES);
        }
    }

    /** The upload differs from what the client declared at completion. The upload stays open. */
    public static final class WrongClaim extends ObjectStoreException {
        public WrongClaim(String message) {
            super(message);
        }
    }

    public static final class TooLarge extends ObjectStoreException {
        public TooLarge(String what, long limit) {
            super(what + " is over the limit of " + limit + " bytes");
        }
    }

    public static final class UnknownStoragePolicy extends ObjectStoreException {
        public UnknownStoragePolicy(String message) {
            super(message);
        }
    }

    /** The version is locked, and the lock is in force. */
    public static final class Locked extends ObjectStoreException {
        public Locked(ObjectRef ref, String reason) {
            super(ref + " is locked: " + reason);
        }
    }

    /** A lock was asked for in a container that does not lock objects. */
    public static final class NotLocking extends ObjectStoreException {
        public NotLocking() {
            super("Bucket is missing Object Lock Configuration");
        }
    }

    /** An object was to be retained until a date that is past. */
    public static final class RetentionOver extends ObjectStoreException {
        public RetentionOver() {
            super("The retain until date must be in the future!");
        }
    }

    /** An object was to be retained for longer than the appliance allows. */
    public static final class RetentionTooLong extends ObjectStoreException {
        public RetentionTooLong(Duration longest) {
            super("The retention is too long: this appliance locks objects for " + longest.toDays()
                    + " days at most (store.max-retention)");
        }
    }

    /** The container's versioning state does not allow this. Object Lock needs versioning to be, and stay, enabled. */
    public static final class WrongVersioning extends ObjectStoreException {
        public WrongVersioning(String message) {
            super(message);
        }
    }

    /** The feature needs a higher format level than the appliance has enabled. */
    public static final class UpgradeUnfinished extends ObjectStoreException {
        public UpgradeUnfinished(String feature, int level) {
            super(feature + " needs format level " + level
                    + ". Upgrade all nodes, then run: spillway cluster upgrade finish");
        }
    }

    /** An upload with Object Lock lacks the required checksum. */
    public static final class ChecksumMissing extends ObjectStoreException {
        public ChecksumMissing() {
            super("Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock"
                    + " parameters");
        }
    }

    /** There is not enough free space, and nothing was stored. Reads and deletes still work. */
    public static final class InsufficientStorage extends ObjectStoreException {
        public InsufficientStorage(String message) {
            super(message);
        }
    }

    /** Cannot be answered now: a volume, a container file or a cloud target is out of reach. Never "not found". */
    public static sealed class Unavailable extends ObjectStoreException {
        private final Duration retryAfter;

        public Unavailable(String message, Duration retryAfter) {
            super(message);
            this.retryAfter = retryAfter;
        }

        public Unavailable(String message, Duration retryAfter, Throwable cause) {
            super(message, cause);
            this.retryAfter = retryAfter;
        }

        public Duration retryAfter() {
            return retryAfter;
        }
    }

    /**
     * The encryption key of the remote data was deliberately destroyed. Nothing needs repair, and clients should not
     * retry.
     */
    public static final class Shredded extends Unavailable {
        public Shredded(Unavailable why) {
            super(String.valueOf(why.getMessage()), why.retryAfter(), why);
        }
    }

    /** The bytes are in an archive class of a target; {@link ArchivedObjects#restore} makes them readable. */
    public static final class Archived extends ObjectStoreException {
        public Archived(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** A rule for events names a webhook that no operator has added for this account. */
    public static final class NoSuchWebhook extends ObjectStoreException {
        public NoSuchWebhook(String name) {
            super("Unable to validate the following destination configurations: this account has no webhook " + name
                    + "; an operator adds it with: spillway webhook add " + name + " URL --account ACCOUNT");
        }
    }

    /** There is nothing to restore: the bytes can be read at any time. */
    public static final class NotArchived extends ObjectStoreException {
        public NotArchived(ObjectRef ref, String storageClass) {
            super(ref + " can be read at any time: its class is " + storageClass);
        }
    }

    /** The write may or may not have happened: no answer came in time. Read before writing again. */
    public static final class OutcomeUnknown extends ObjectStoreException {
        public OutcomeUnknown(String message) {
            super(message);
        }
    }

    /** Stored bytes fail their checksums on every copy, or a container's file is missing or damaged. */
    public static final class Damaged extends ObjectStoreException {
        public static final String LOST_BUCKET = "the bucket's metadata is lost on every node; salvage and"
                + " then discard it,"
                + " see \"spillway bucket salvage --help\"";

        /** Recognises a lost bucket by the message, because only the message is sent between nodes. */
        public boolean isLostBucket() {
            return String.valueOf(getMessage()).contains(LOST_BUCKET);
        }

        public Damaged(String message) {
            super(message);
        }

        public Damaged(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The change cannot be made in place; a copy can make it. */
    public static final class CopyRequired extends ObjectStoreException {
        public CopyRequired(String reason) {
            super(reason + "; copy the object instead");
        }
    }

    /** A bucket cannot be read as of a moment. The message names the earliest one that works, if there is any. */
    public static final class OutsideHistory extends ObjectStoreException {
        public OutsideHistory(String reason) {
            super(reason);
        }
    }

    public static final class TokenReused extends ObjectStoreException {
        public TokenReused() {
            super("the client token was used for a different request; use a new token");
        }
    }

    public static final class KeyTooLong extends ObjectStoreException {
        public KeyTooLong(ObjectKey source) {
            super("the new key of " + source + " would exceed " + ObjectKey.MAX_BYTES
                    + " bytes; choose a shorter prefix");
        }
    }
}
