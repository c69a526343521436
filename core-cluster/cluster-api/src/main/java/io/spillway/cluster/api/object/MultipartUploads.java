package io.spillway.cluster.api.object;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/** Uploads in parts, as in S3. Parts are durable when {@link #putPart} returns and are not objects until completion. */
public interface MultipartUploads {
    /** Every part but the last has at least 5 MiB. */
    long MIN_PART_BYTES = 5L << 20;
    int MAX_PART_NUMBER = 10_000;
    /** The largest object, 5 TiB. */
    long MAX_OBJECT_BYTES = 5L << 40;

    /**
     * Begins an upload. The request's condition is checked at completion, with the one given there.
     *
     * @param kind of the checksums that {@code request} asks for
     */
    UploadId createUpload(RequestContext context, PutRequest request, Checksum.Kind kind) throws ObjectStoreException;

    /** Stores a part, replacing any earlier part with this number. */
    PartStat putPart(RequestContext context, UploadRef upload, int number, ObjectSource source)
            throws ObjectStoreException, IOException;

    /**
     * Stores a part made of an object's bytes, wherever they are now. Copies never share chunks, so the part outlives
     * its source.
     *
     * @param source the current version, or the exact one that the caller has seen, if it has conditions on it
     * @param range of the source's bytes; all of them where it is empty
     * @throws ObjectStoreException.RangeOutsideObject if the source is too short for the range
     */
    PartStat copyPart(RequestContext context, UploadRef upload, int number, ObjectRef source,
            Optional<ByteRange> range) throws ObjectStoreException;

    /** Parts with a number above {@code after}, in order of number. */
    PartListing listParts(RequestContext context, UploadRef upload, int after, int limit) throws ObjectStoreException;

    /** When a lifecycle rule of the container aborts the upload if nobody completes it; empty if none does. */
    Optional<Deadline> deadline(RequestContext context, UploadRef upload) throws ObjectStoreException;

    /** Returns the encryption of an open upload. */
    Optional<Encryption> encryption(RequestContext context, UploadRef upload) throws ObjectStoreException;

    /** Open uploads by key, then by id, which begins with the time of creation. */
    UploadListing listUploads(RequestContext context, ContainerName container, UploadListRequest request)
            throws ObjectStoreException;

    /**
     * Assembles the listed parts, in order, into the object's current version, and discards the other parts. A repeated
     * call returns the same result while that version is still current.
     *
     * @throws ObjectStoreException.WrongClaim if the upload differs from what the client declared
     * @throws ObjectStoreException.ChecksumMismatch if the object's checksum would differ from the client's
     */
    ObjectStat completeUpload(RequestContext context, UploadRef upload, Completion completion)
            throws ObjectStoreException;

    /** Aborts an upload and deletes its parts. */
    void abortUpload(RequestContext context, UploadRef upload) throws ObjectStoreException;

    record UploadRef(ContainerName container, ObjectKey key, UploadId id) {}

    /**
     * Who began an upload, and who will own its object.
     *
     * @param acl in its stored form; empty for the bucket owner's private one
     */
    record Parties(Optional<Initiator> initiator, Optional<String> acl) {
        public static Parties of(ObjectAttributes upload) {
            return new Parties(Initiator.of(upload), upload.system(Acl.NAME));
        }
    }

    /**
     * How an upload is completed.
     *
     * @param condition checked beside the one that the upload was begun with
     */
    record Completion(List<CompletedPart> parts, ObjectClaim claim, WriteCondition condition) {
        public Completion {
            parts = List.copyOf(parts);
        }

        /** Returns an unconditional completion with no expected size or checksum. */
        public static Completion of(CompletedPart... parts) {
            return new Completion(List.of(parts), ObjectClaim.NONE, WriteCondition.ALWAYS);
        }
    }

    /**
     * What a client says of the whole object at completion. All of it follows from the parts, and is compared before
     * anything is committed.
     *
     * @param size in bytes
     * @param kind of checksum that the upload was begun with
     * @param checksums of the object, of the upload's own kind, as raw bytes
     */
    record ObjectClaim(OptionalLong size, Optional<Checksum.Kind> kind, Map<ChecksumAlgorithm, byte[]> checksums) {
        public static final ObjectClaim NONE = new ObjectClaim(OptionalLong.empty(), Optional.empty(), Map.of());

        public ObjectClaim {
            checksums = Map.copyOf(checksums);
        }
    }

    /**
     * A part as the client names it at completion.
     *
     * @param checksums given by the client with the part, compared with those stored
     */
    record CompletedPart(int number, String etag, List<Checksum> checksums) {
        public CompletedPart {
            checksums = List.copyOf(checksums);
        }
    }

    /**
     * A page of an upload's parts.
     *
     * @param next the {@code after} of the next page; empty when this is the last
     * @param checksum what the upload was begun with
     */
    public record PartListing(List<PartStat> parts, OptionalInt next, Optional<ChecksumAlgorithm> checksum,
            Checksum.Kind kind, Parties parties) {
        public PartListing {
            parts = List.copyOf(parts);
        }
    }

    /** The id of a multipart upload: 32 hex digits, made like a version id. */
    record UploadId(String value) {
        public UploadId {
            HexId.requireValid("upload id", value, 32);
        }

        @Override
        public String toString() {
            return value;
        }
    }

    /**
     * A stored part.
     *
     * @param number 1 to {@link MultipartUploads#MAX_PART_NUMBER}
     * @param etag hex MD5 of its bytes, without quotes
     * @param encryption of the upload; listings leave it out
     */
    record PartStat(int number, long size, String etag, Instant modified, List<Checksum> checksums,
            Optional<Encryption> encryption) {
        public PartStat(int number, long size, String etag, Instant modified, List<Checksum> checksums) {
            this(number, size, etag, modified, checksums, Optional.empty());
        }

        public PartStat {
            checksums = List.copyOf(checksums);
        }
    }

    /**
     * One page of a listing of open uploads. {@code prefix}, {@code delimiter} and {@code limit} as in
     * {@link ListRequest}.
     *
     * @param afterKey the page begins behind this key or folded prefix; empty for the first page
     * @param afterUpload with {@code afterKey}: uploads of that same key behind this one come too; it may have ended
     */
    record UploadListRequest(String prefix, String delimiter, String afterKey, Optional<UploadId> afterUpload,
            int limit) {}

    /**
     * A page of open uploads.
     *
     * @param nextKey the {@code afterKey} of the next page; empty when this is the last
     * @param nextUpload the {@code afterUpload} that goes with it, unless {@code nextKey} is a folded prefix
     */
    record UploadListing(List<Upload> uploads, List<String> prefixes, Optional<String> nextKey,
            Optional<UploadId> nextUpload) {
        public UploadListing {
            uploads = List.copyOf(uploads);
            prefixes = List.copyOf(prefixes);
        }

        public record Upload(ObjectKey key, UploadId id, Instant begun, Optional<ChecksumAlgorithm> checksum,
                Checksum.Kind kind, Optional<Parties> answered) {
            /** Returns the initiator and the ACL. */
            public Parties parties() {
                return answered.orElseGet(() -> Parties.of(ObjectAttributes.NONE));
            }
        }
    }
}
