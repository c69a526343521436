package io.spillway.gateway.s3.object;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.encryption.BucketEncryption;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.Tags;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.storageclass.RequestedClass;
import io.spillway.gateway.s3.tagging.TagRules;
import io.spillway.gateway.s3.xml.XmlOutput;

/** CopyObject. The store authorises the read of the source as it does any other. */
public final class CopyObject {
    private final ObjectStore store;
    private final RequestedClass classes;

    public CopyObject(ObjectStore store, RequestedClass classes) {
        this.classes = classes;
        this.store = store;
    }

    public S3Response handle(S3Call call) throws S3Exception, ObjectStoreException {
        Set<ChecksumAlgorithm> checksums = requestedChecksums(call);
        CopySource source = CopySource.of(call, store);
        if (source.stat().size() > ObjectWriter.MAX_PUT_BYTES) {
            throw S3Exception.invalidRequest("The specified copy source is larger than the maximum allowable size"
                    + " for a copy source: " + ObjectWriter.MAX_PUT_BYTES);
        }
        Optional<ObjectAttributes> replacement = replacementAttributes(call, source.stat().attributes().visible());
        Optional<StoragePolicyName> policy = RequestAttributes.storagePolicy(call.headers());
        boolean ontoItself = source.stat().ref().container().equals(call.bucket())
                && source.stat().ref().key().equals(call.key());
        boolean unchanged = ontoItself && !source.exact() && replacement.isEmpty() && policy.isEmpty()
                && checksums.isEmpty() && EncryptionHeaders.writeContext(call).encryption()
                        .equals(Encryption.Request.NONE);
        Optional<String> storageClass = classes.of(call, source.stat().storageClass());
        // A copy in place applies the bucket's default encryption to an older object.
        if (unchanged && !call.headers().has(RequestedClass.HEADER)
                && !call.configuration().documents().containsKey(BucketEncryption.KIND)) {
            throw S3Exception.invalidRequest("This copy request is illegal because it is trying to copy an object to"
                    + " itself without changing the object's metadata, storage class, website redirect location or"
                    + " encryption attributes.");
        }
        CopyRequest request = new CopyRequest(source.ref(), call.bucket(), call.key(), replacement,
                replacementTags(call), checksums, policy, RequestAttributes.parseWriteCondition(call.headers()),
                LockRules.ofNewObject(call.headers()));
        ObjectStat created = copy(call, request);
        // A copy in place keeps its bytes in their target, unless it names STANDARD. Some clients send that with every
        // write, so it starts a paid restore only where it is all that the copy asks for.
        boolean recalls = unchanged || !(created.storageClass().equals(ObjectStat.STANDARD) || created.mayBeRestored());
        classes.queueMove(call, created, storageClass.or(() -> call.headers().get(RequestedClass.HEADER)
                .filter(name -> name.equals(ObjectStat.STANDARD) && recalls)));
        return source.withSourceVersion(ObjectHeaders.withWriteHeaders(EncryptionHeaders.describe(call, created,
                buildResponse(created)), created));
    }

    private ObjectStat copy(S3Call call, CopyRequest request) throws S3Exception, ObjectStoreException {
        try {
            return call.header("x-spillway-delete-source").equals(Optional.of("true"))
                    ? store.move(EncryptionHeaders.writeContext(call), request)
                    : store.copy(EncryptionHeaders.writeContext(call), request);
        } catch (ObjectStoreException.NoSuchVersion e) {
            if (request.source().version().isEmpty()) {
                throw e;
            }
            throw new S3Exception(S3ErrorCode.PRECONDITION_FAILED,
                    "The copy's source was replaced after its conditions had been checked");
        }
    }

    private static Optional<ObjectAttributes> replacementAttributes(S3Call call, ObjectAttributes source)
            throws S3Exception {
        if (RequestAttributes.isReplaceDirective(call.headers(), RequestAttributes.METADATA_DIRECTIVE)) {
            return Optional.of(RequestAttributes.of(call.headers(), source));
        }
        // A copy never inherits a website redirect.
        String redirect = RequestAttributes.WEBSITE_REDIRECT;
        Map<String, String> headers = new HashMap<>(source.headers());
        if (call.headers().has(redirect)) {
            headers.put(redirect, RequestAttributes.of(call.headers(), source).headers().getOrDefault(redirect, ""));
        } else if (headers.remove(redirect) == null) {
            return Optional.empty();
        }
        return Optional.of(new ObjectAttributes(headers, source.metadata()));
    }

    /** As in S3, the tagging header is ignored unless the tagging directive is REPLACE. */
    private static Optional<Tags> replacementTags(S3Call call) throws S3Exception {
        return RequestAttributes.isReplaceDirective(call.headers(), "x-amz-tagging-directive")
                ? Optional.of(TagRules.ofNewObject(call.headers()))
                : Optional.empty();
    }

    private static Set<ChecksumAlgorithm> requestedChecksums(S3Call call) throws S3Exception {
        Optional<String> algorithm = call.header("x-amz-checksum-algorithm");
        return algorithm.isPresent()
                ? Set.of(ChecksumNames.parse("x-amz-checksum-algorithm", algorithm.get()))
                : Set.of();
    }

    private static S3Response buildResponse(ObjectStat stat) {
        XmlOutput xml = XmlOutput.inS3Namespace("CopyObjectResult")
                .element("LastModified", HttpDates.formatForXml(stat.modified()))
                .element("ETag", ObjectHeaders.quoteEtag(stat.etag()));
        for (Checksum checksum : stat.checksums()) {
            xml.element(ChecksumNames.xmlElementName(checksum.algorithm()),
                    ChecksumNames.encode(checksum, stat.partSizes().size()));
            xml.element("ChecksumType", checksum.kind().name());
        }
        return S3Response.xml(xml);
    }
}
