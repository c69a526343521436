package io.spillway.gateway.s3.multipart;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.PartListing;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.listing.KeyEncoding;
import io.spillway.gateway.s3.listing.PageSize;
import io.spillway.gateway.s3.object.ObjectHeaders;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.xml.XmlOutput;

/** ListParts and ListMultipartUploads. */
public final class UploadListings {
    private final MultipartUploads uploads;

    public UploadListings(MultipartUploads uploads) {
        this.uploads = uploads;
    }

    public S3Response listParts(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Query query = call.query();
        KeyEncoding encoding = KeyEncoding.of(query);
        int limit = PageSize.of(query, "max-parts");
        int after = parsePartNumberMarker(query.get("part-number-marker"));
        call.heap().reserve(PageSize.HEAP_BYTES);
        PartListing page = uploads.listParts(call.context(), UploadParameters.parseUploadRef(call), after, limit);
        XmlOutput xml = XmlOutput.inS3Namespace("ListPartsResult").element("Bucket", call.bucket().localName())
                .element("Key", encoding.apply(call.key().value())).element("UploadId", query.get("uploadId"));
        encoding.writeEncodingType(xml);
        writeOwner(xml, call, page.parties()).element("StorageClass", ObjectStat.STANDARD).element("PartNumberMarker",
                after)
                .element("MaxParts", limit).element("IsTruncated", page.next().isPresent());
        xml.element("NextPartNumberMarker",
                page.next().orElse(page.parts().isEmpty() ? 0 : page.parts().getLast().number()));
        page.checksum().ifPresent(algorithm -> xml.element("ChecksumAlgorithm", algorithm.name())
                .element("ChecksumType", page.kind().name()));
        page.parts().forEach(part -> writePart(xml, part, page.checksum().isPresent() ? part.checksums() : List.of()));
        return UploadParameters.withAbortHeaders(S3Response.xml(xml),
                uploads.deadline(call.context(), UploadParameters.parseUploadRef(call)));
    }

    private static void writePart(XmlOutput xml, PartStat part, List<Checksum> checksums) {
        xml.open("Part").element("PartNumber", part.number())
                .element("LastModified", HttpDates.formatForXml(part.modified()))
                .element("ETag", ObjectHeaders.quoteEtag(part.etag())).element("Size", part.size());
        for (Checksum checksum : checksums) {
            xml.element(ChecksumNames.xmlElementName(checksum.algorithm()), ChecksumNames.encode(checksum, 0));
        }
        xml.close();
    }

    public S3Response listUploads(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Query query = call.query();
        KeyEncoding encoding = KeyEncoding.of(query);
        String delimiter = query.get("delimiter").orElse("");
        String keyMarker = query.get("key-marker").orElse("");
        Optional<String> uploadMarker = query.get("upload-id-marker").filter(text -> !text.isEmpty());
        // S3 ignores the upload ID marker without a key marker.
        Optional<UploadId> afterUpload = uploadMarker.isPresent() && !keyMarker.isEmpty()
                ? Optional.of(UploadParameters.parseUploadId(uploadMarker.get())
                        .orElseThrow(() -> S3Exception.invalidArgument("upload-id-marker", uploadMarker.get(),
                                "Invalid uploadId marker; use the NextUploadIdMarker of a listing")))
                : Optional.empty();
        UploadListRequest request = new UploadListRequest(query.get("prefix").orElse(""), delimiter, keyMarker,
                afterUpload, PageSize.of(query, "max-uploads"));
        UploadListing page = readPage(call, request, encoding);
        XmlOutput xml = XmlOutput.inS3Namespace("ListMultipartUploadsResult")
                .element("Bucket", call.bucket().localName())
                .element("KeyMarker", encoding.apply(keyMarker)).element("UploadIdMarker", uploadMarker.orElse(""))
                .element("Prefix", encoding.apply(request.prefix())).element("MaxUploads", request.limit())
                .element("IsTruncated", page.nextKey().isPresent());
        if (!delimiter.isEmpty()) {
            xml.element("Delimiter", encoding.apply(delimiter));
        }
        encoding.writeEncodingType(xml);
        xml.element("NextKeyMarker", page.nextKey().map(encoding::apply))
                .element("NextUploadIdMarker", page.nextUpload().map(UploadId::value));
        for (var upload : page.uploads()) {
            writeUpload(xml, upload, encoding, call);
        }
        page.prefixes().forEach(prefix -> xml.open("CommonPrefixes").element("Prefix", encoding.apply(prefix))
                .close());
        return S3Response.xml(xml);
    }

    /** Returns the requested page, with fewer entries if their text would be too long. */
    private UploadListing readPage(S3Call call, UploadListRequest request, KeyEncoding encoding)
            throws S3Exception, ObjectStoreException, IOException {
        call.heap().reserve(PageSize.HEAP_BYTES);
        UploadListing page = uploads.listUploads(call.context(), call.bucket(), request);
        Stream<String> keys = page.uploads().stream().map(upload -> upload.key().value());
        if (!PageSize.isTooLong(Stream.concat(keys, page.prefixes().stream()), encoding)) {
            return page;
        }
        return uploads.listUploads(call.context(), call.bucket(), new UploadListRequest(request.prefix(),
                request.delimiter(), request.afterKey(), request.afterUpload(), PageSize.REDUCED));
    }

    private static void writeUpload(XmlOutput xml, UploadListing.Upload upload, KeyEncoding encoding, S3Call call)
            throws ObjectStoreException {
        xml.open("Upload").element("Key", encoding.apply(upload.key().value()))
                .element("UploadId", upload.id().value());
        writeOwner(xml, call, upload.parties()).element("StorageClass", ObjectStat.STANDARD).element("Initiated",
                HttpDates.formatForXml(upload.begun()));
        upload.checksum().ifPresent(algorithm -> xml.element("ChecksumAlgorithm", algorithm.name())
                .element("ChecksumType", upload.kind().name()));
        xml.close();
    }

    private static XmlOutput writeOwner(XmlOutput xml, S3Call call, MultipartUploads.Parties parties)
            throws ObjectStoreException {
        String account = call.configuration().access().effectiveAcl(parties.acl(), call.owner()).owner().value();
        String initiator = parties.initiator().map(Initiator::id).orElse(account);
        return xml.open("Initiator").element("ID", initiator)
                .element("DisplayName", initiator.substring(initiator.lastIndexOf('/') + 1)).close().open("Owner")
                .element("ID", account).element("DisplayName", account).close();
    }

    private static int parsePartNumberMarker(Optional<String> text) throws S3Exception {
        if (text.isEmpty() || text.get().isEmpty()) {
            return 0;
        }
        if (!text.get().matches("[0-9]{1,9}")) {
            throw S3Exception.invalidArgument("part-number-marker", text.get(),
                    "Argument part-number-marker must be an integer");
        }
        return Integer.parseInt(text.get());
    }
}
