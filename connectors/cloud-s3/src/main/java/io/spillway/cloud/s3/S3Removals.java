package io.spillway.cloud.s3;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/** Deletes versions in batches, and unversioned objects singly after checking their ETags. */
final class S3Removals {
    /** The id of an object that came before its bucket kept versions. */
    static final String UNVERSIONED = "null";
    /** Each takes two round trips. */
    private static final int CONCURRENT_DELETES = 16;

    private final S3Bucket bucket;
    private final S3Reads reads;

    S3Removals(S3Bucket bucket, S3Reads reads) {
        this.bucket = bucket;
        this.reads = reads;
    }

    List<Removal> delete(List<ExactRef> refs, Versions versions) throws CloudException {
        return switch (versions) {
            case KEPT -> deleteVersions(refs);
            case NONE -> deleteTagged(refs);
        };
    }

    private List<Removal> deleteVersions(List<ExactRef> refs) throws CloudException {
        List<ObjectIdentifier> names = new ArrayList<>();
        for (ExactRef ref : refs) {
            if (ref.generation() instanceof Generation.Version version) {
                names.add(ObjectIdentifier.builder().key(bucket.key(ref.key())).versionId(version.id()).build());
            }
        }
        Map<ObjectIdentifier, S3Error> errors = names.isEmpty() ? Map.of() : delete(names);
        List<Removal> removals = new ArrayList<>();
        for (ExactRef ref : refs) {
            removals.add(switch (ref.generation()) {
                case Generation.Version version -> removal(ref, errors.get(
                        ObjectIdentifier.builder().key(bucket.key(ref.key())).versionId(version.id()).build()));
                case Generation.Tagged tagged -> deleteUnversioned(ref, tagged);
            });
        }
        return removals;
    }

    /** Removes an object that came before its bucket kept versions. A removal without its id would only hide it. */
    private Removal deleteUnversioned(ExactRef ref, Generation.Tagged tagged) {
        try {
            ExactRef early = new ExactRef(ref.key(), new Generation.Version(UNVERSIONED));
            if (reads.recorded(early.ref()).etag().equals(tagged.etag())) {
                return deleteVersions(List.of(early)).getFirst() instanceof Removal.Failed(var _, CloudException reason)
                        ? new Removal.Failed(ref, reason)
                        : new Removal.Gone(ref);
            }
            return new Removal.Failed(ref, new CloudException.PreconditionFailed(
                    bucket.describeOperation("removing", ref.key()) + ": a different object has that key"));
        } catch (CloudException.NotFound _) {
            return resultWithoutNullVersion(ref);
        } catch (CloudException e) {
            return new Removal.Failed(ref, e);
        }
    }

    private Removal resultWithoutNullVersion(ExactRef ref) {
        try {
            reads.recorded(CloudRef.newest(ref.key()));
            return wrongKind(ref, "the bucket keeps versions; name one by its id");
        } catch (CloudException.NotFound _) {
            return new Removal.Gone(ref);
        } catch (CloudException e) {
            return new Removal.Failed(ref, e);
        }
    }

    private Map<ObjectIdentifier, S3Error> delete(List<ObjectIdentifier> names) throws CloudException {
        DeleteObjectsResponse answer = S3Exceptions.call("removing from bucket " + bucket.name(),
                S3Exceptions.Effect.VISIBLE, () -> bucket.client().deleteObjects(
                        delete -> delete.bucket(bucket.name()).delete(all -> all.objects(names).quiet(true))));
        Map<ObjectIdentifier, S3Error> errors = new HashMap<>();
        for (S3Error error : answer.errors()) {
            errors.put(ObjectIdentifier.builder().key(error.key()).versionId(error.versionId()).build(), error);
        }
        return errors;
    }

    private Removal removal(ExactRef ref, @Nullable S3Error error) {
        if (error == null) {
            return new Removal.Gone(ref);
        }
        String doing = bucket.describeOperation("removing", ref.key());
        return switch (error.code()) {
            case "NoSuchKey", "NoSuchVersion" -> new Removal.Gone(ref);
            case "AccessDenied" -> new Removal.Failed(ref, new CloudException.AccessDenied(
                    doing + ": " + error.message() + "; the object is locked, or the key may not delete versions"));
            // MinIO's answer for a locked version.
            case "InvalidRequest" -> new Removal.Failed(ref, String.valueOf(error.message()).contains("WORM")
                    ? new CloudException.AccessDenied(doing + ": " + error.message() + "; the object is locked")
                    : new CloudException.Refused(doing, error.code() + " " + error.message()));
            case "InternalError", "SlowDown" -> new Removal.Failed(ref,
                    new CloudException.OutcomeUnknown(doing + ": " + error.message()));
            default -> new Removal.Failed(ref, new CloudException.Refused(doing, error.code() + " " + error.message()));
        };
    }

    private List<Removal> deleteTagged(List<ExactRef> refs) {
        return refs.stream().gather(Gatherers.mapConcurrent(CONCURRENT_DELETES, ref -> switch (ref.generation()) {
            case Generation.Tagged tagged -> deleteTagged(ref, tagged);
            case Generation.Version _ -> wrongKind(ref, "the bucket has no versions; name it by its entity tag");
        })).toList();
    }

    /** Checks the ETag in a separate request, because many services silently ignore conditions on deletes. */
    private Removal deleteTagged(ExactRef ref, Generation.Tagged tagged) {
        try {
            if (reads.recorded(ref.ref()).version().isPresent()) {
                // Versioning has been enabled since the bucket was last checked.
                return deleteUnversioned(ref, tagged);
            }
            S3Exceptions.call(bucket.describeOperation("removing", ref.key()), S3Exceptions.Effect.VISIBLE,
                    () -> bucket.client().deleteObject(
                            delete -> delete.bucket(bucket.name()).key(bucket.key(ref.key()))));
            return new Removal.Gone(ref);
        } catch (CloudException.NotFound _) {
            return new Removal.Gone(ref);
        } catch (CloudException e) {
            return new Removal.Failed(ref, e);
        }
    }

    private Removal wrongKind(ExactRef ref, String reason) {
        return new Removal.Failed(ref, new CloudException.Refused(bucket.describeOperation("removing", ref.key()),
                reason));
    }
}
