package io.spillway.gateway.s3.object;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.Deletion;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.gateway.s3.body.ClientBody;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.storageclass.RequestedClass;
import io.spillway.gateway.s3.tagging.TagRules;

/** PutObject and DeleteObject. */
public final class WriteObject {
    private final ObjectStore objects;
    private final RequestedClass classes;

    public WriteObject(ObjectStore objects, RequestedClass classes) {
        this.classes = classes;
        this.objects = objects;
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        ClientBody body = call.operation() == S3Operation.POST_OBJECT ? call.body().inForm() : call.body();
        Optional<String> named = call.header("x-amz-checksum-algorithm");
        Set<ChecksumAlgorithm> kept = body.announcedAlgorithm().isEmpty() && named.isPresent()
                ? Set.of(ChecksumNames.parse("x-amz-checksum-algorithm", named.get()))
                : body.announcedAlgorithm().map(Set::of).orElse(Set.of());
        PutRequest request = new PutRequest(call.bucket(), call.key(), RequestAttributes.of(call, objects),
                TagRules.ofNewObject(call.headers()), kept,
                RequestAttributes.storagePolicy(call.headers()), RequestAttributes.parseWriteCondition(call.headers()),
                LockRules.ofNewObject(call.headers()));
        Optional<String> storageClass = classes.of(call);
        ObjectStat stat = objects.put(EncryptionHeaders.writeContext(call), request, body);
        classes.queueMove(call, stat, storageClass);
        S3Response response = S3Response.of(200, ObjectHeaders.checksumHeaders(stat.checksums(), 0));
        response = EncryptionHeaders.describe(call, stat, response);
        return ObjectHeaders.withWriteHeaders(response.withHeader("etag", ObjectHeaders.quoteEtag(stat.etag())), stat);
    }

    /** Deleting a missing object succeeds. */
    public S3Response delete(S3Call call) throws S3Exception, ObjectStoreException {
        var condition = RequestAttributes.withVersioningCondition(call.headers(), call.object(),
                RequestAttributes.parseWriteCondition(call.headers()));
        Deletion deletion = objects.delete(call.context(), call.object(), condition,
                LockRules.parseBypassHeader(call.headers()));
        S3Response response = S3Response.of(204).of(deletion.publicId());
        return deletion.marker() ? response.withHeader("x-amz-delete-marker", "true") : response;
    }
}
