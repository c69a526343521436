package io.spillway.gateway.s3.multipart;

import java.io.IOException;
import java.util.List;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.CompletedPart;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.object.ObjectHeaders;
import io.spillway.gateway.s3.object.RequestAttributes;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.storageclass.RequestedClass;
import io.spillway.gateway.s3.xml.XmlOutput;

/** CompleteMultipartUpload. */
public final class CompleteUpload {
    private final MultipartUploads uploads;
    private final RequestedClass classes;

    public CompleteUpload(MultipartUploads uploads, RequestedClass classes) {
        this.classes = classes;
        this.uploads = uploads;
    }

    public S3Response handle(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        UploadRef upload = UploadParameters.parseUploadRef(call);
        List<CompletedPart> parts = CompletionDocument
                .parse(call.bodyIgnoringChecksums().readSmall(CompletionDocument.MAX_BYTES, call.heap()));
        ObjectStat stat = uploads.completeUpload(EncryptionHeaders.writeContext(call), upload, new Completion(parts,
                ClaimedObject.of(call.headers(), parts.size()), RequestAttributes.parseWriteCondition(call.headers())));
        classes.queueMoveForUpload(call, stat);
        XmlOutput xml = XmlOutput.inS3Namespace("CompleteMultipartUploadResult")
                .element("Location",
                        call.headers().scheme() + "://" + call.headers().get("host").orElse("")
                                + call.request().head().canonicalPath())
                .element("Bucket", call.bucket().localName())
                .element("Key", call.key().value()).element("ETag", ObjectHeaders.quoteEtag(stat.etag()));
        for (Checksum checksum : stat.checksums()) {
            xml.element(ChecksumNames.xmlElementName(checksum.algorithm()),
                    ChecksumNames.encode(checksum, parts.size()));
            xml.element("ChecksumType", checksum.kind().name());
        }
        return ObjectHeaders.withWriteHeaders(EncryptionHeaders.describe(call, stat, S3Response.xml(xml)), stat);
    }
}
