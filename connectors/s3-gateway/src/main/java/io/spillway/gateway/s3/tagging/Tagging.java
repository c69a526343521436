package io.spillway.gateway.s3.tagging;

import java.io.IOException;
import java.util.Optional;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlOutput;

/** Gets, puts and deletes the tags of an object or a bucket. A put replaces them all. */
public final class Tagging {
    /** Fits 50 of the longest tags with every character escaped. */
    private static final int MAX_BODY = 512 << 10;

    private final ObjectStore store;

    public Tagging(ObjectStore store) {
        this.store = store;
    }

    public S3Response getObjectTags(S3Call call) throws S3Exception, ObjectStoreException {
        ObjectStat stat = store.stat(call.context(), call.object());
        return toXmlResponse(stat.tags()).of(stat.publicId());
    }

    public S3Response putObjectTags(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Tags tags = TagRules.OBJECT.read(call.body().readSmall(MAX_BODY, call.heap()));
        store.setTags(call.context(), call.object(), tags);
        return S3Response.of(200).of(findTaggedVersion(call, tags));
    }

    public S3Response deleteObjectTags(S3Call call) throws S3Exception, ObjectStoreException {
        store.setTags(call.context(), call.object(), Tags.NONE);
        return S3Response.of(204).of(findTaggedVersion(call, Tags.NONE));
    }

    /** The version that has the new tags; empty if a concurrent write has made that unknown. */
    private Optional<VersionId> findTaggedVersion(S3Call call, Tags tags) throws S3Exception {
        if (call.object().version().isPresent()) {
            return call.object().version();
        }
        try {
            ObjectStat current = store.stat(call.systemContext(), call.object());
            return current.publicId().filter(_ -> current.tags().equals(tags));
        } catch (ObjectStoreException _) {
            // The tags are stored, so the request has succeeded.
            return Optional.empty();
        }
    }

    public S3Response getBucketTags(S3Call call) throws S3Exception, ObjectStoreException {
        Tags tags = store.containerTags(call.context(), call.bucket());
        if (tags.equals(Tags.NONE)) {
            throw new S3Exception(S3ErrorCode.NO_SUCH_TAG_SET, "The TagSet does not exist").withDetail("BucketName",
                    call.bucket().localName());
        }
        return toXmlResponse(tags);
    }

    public S3Response putBucketTags(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Tags tags = TagRules.BUCKET.read(call.body().readSmall(MAX_BODY, call.heap()));
        store.tagContainer(call.context(), call.bucket(), tags);
        return S3Response.of(204);
    }

    public S3Response deleteBucketTags(S3Call call) throws ObjectStoreException {
        store.tagContainer(call.context(), call.bucket(), Tags.NONE);
        return S3Response.of(204);
    }

    private static S3Response toXmlResponse(Tags tags) {
        XmlOutput xml = XmlOutput.inS3Namespace("Tagging").open("TagSet");
        tags.pairs().forEach((key, value) -> xml.open("Tag").element("Key", key).element("Value", value).close());
        return S3Response.xml(xml.close());
    }
}
