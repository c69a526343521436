package io.spillway.gateway.s3.multipart;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.object.CopySource;
import io.spillway.gateway.s3.object.ObjectHeaders;
import io.spillway.gateway.s3.object.RequestAttributes;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.storageclass.RequestedClass;
import io.spillway.gateway.s3.tagging.TagRules;
import io.spillway.gateway.s3.xml.XmlOutput;

/** CreateMultipartUpload, UploadPart, UploadPartCopy and AbortMultipartUpload. */
public final class Uploads {
    private final ObjectStore store;
    private final RequestedClass classes;

    public Uploads(ObjectStore store, RequestedClass classes) {
        this.classes = classes;
        this.store = store;
    }

    public S3Response create(S3Call call) throws S3Exception, ObjectStoreException {
        // Clients that will copy parts send a metadata directive. It is only validated, since the request carries the
        // attributes anyway.
        RequestAttributes.isReplaceDirective(call.headers(), RequestAttributes.METADATA_DIRECTIVE);
        Optional<String> name = call.header("x-amz-checksum-algorithm");
        Optional<ChecksumAlgorithm> algorithm = name.isPresent()
                ? Optional.of(ChecksumNames.parse("x-amz-checksum-algorithm", name.get()))
                : Optional.empty();
        Optional<String> type = call.header("x-amz-checksum-type");
        if (type.isPresent() && algorithm.isEmpty()) {
            throw S3Exception.invalidRequest("The x-amz-checksum-type header can only be used with the"
                    + " x-amz-checksum-algorithm header.");
        }
        Checksum.Kind kind = UploadParameters.parseChecksumType(algorithm, type);
        Set<ChecksumAlgorithm> kept = algorithm.stream().collect(Collectors.toSet());
        PutRequest request = new PutRequest(call.bucket(), call.key(),
                classes.withRequestedClass(call, RequestAttributes.of(call, store)),
                TagRules.ofNewObject(call.headers()), kept,
                RequestAttributes.storagePolicy(call.headers()), WriteCondition.ALWAYS,
                LockRules.ofNewObject(call.headers()));
        UploadId id = store.createUpload(EncryptionHeaders.writeContext(call), request, kind);
        S3Response response = UploadParameters.withAbortHeaders(S3Response.xml(XmlOutput.inS3Namespace(
                "InitiateMultipartUploadResult")
                .element("Bucket", call.bucket().localName()).element("Key", call.key().value())
                .element("UploadId", id.value())),
                store.deadline(call.systemContext(), new UploadRef(call.bucket(), call.key(), id)));
        response = EncryptionHeaders.describe(call,
                store.encryption(call.context(), new UploadRef(call.bucket(), call.key(), id)), response);
        return algorithm.isEmpty()
                ? response
                : response.withHeader("x-amz-checksum-algorithm", algorithm.get().name())
                        .withHeader("x-amz-checksum-type", kind.name());
    }

    public S3Response putPart(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        int number = UploadParameters.partNumber(call.query().get("partNumber").orElse(""));
        PartStat part = store.putPart(EncryptionHeaders.writeContext(call), UploadParameters.parseUploadRef(call),
                number,
                call.body());
        S3Response response = S3Response.of(200).withHeader("etag", ObjectHeaders.quoteEtag(part.etag()));
        for (Checksum checksum : part.checksums()) {
            response = response.withHeader(ChecksumNames.headerName(checksum.algorithm()),
                    ChecksumNames.encode(checksum, 0));
        }
        return EncryptionHeaders.describe(call, part.encryption(), response);
    }

    /** Serves UploadPartCopy. */
    public S3Response copyPart(S3Call call) throws S3Exception, ObjectStoreException {
        int number = UploadParameters.partNumber(call.query().get("partNumber").orElse(""));
        CopySource source = CopySource.of(call, store);
        Optional<ByteRange> range = UploadParameters.copiedRange(call.header("x-amz-copy-source-range"));
        if (range.map(ByteRange::length).orElse(source.stat().size()) > ObjectWriter.MAX_PUT_BYTES) {
            throw S3Exception.invalidRequest("A part has at most " + ObjectWriter.MAX_PUT_BYTES
                    + " bytes; specify a smaller range with x-amz-copy-source-range");
        }
        PartStat part = store.copyPart(EncryptionHeaders.writeContext(call), UploadParameters.parseUploadRef(call),
                number,
                source.ref(), range);
        XmlOutput xml = XmlOutput.inS3Namespace("CopyPartResult")
                .element("LastModified", HttpDates.formatForXml(part.modified()))
                .element("ETag", ObjectHeaders.quoteEtag(part.etag()));
        for (Checksum checksum : part.checksums()) {
            xml.element(ChecksumNames.xmlElementName(checksum.algorithm()), ChecksumNames.encode(checksum, 0));
        }
        return source.withSourceVersion(EncryptionHeaders.describe(call, part.encryption(), S3Response.xml(xml)));
    }

    public S3Response abort(S3Call call) throws S3Exception, ObjectStoreException {
        store.abortUpload(call.context(), UploadParameters.parseUploadRef(call));
        return S3Response.of(204);
    }
}
