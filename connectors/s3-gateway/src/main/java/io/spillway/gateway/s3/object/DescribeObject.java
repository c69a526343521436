package io.spillway.gateway.s3.object;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.StoredPartChecksums;
import io.spillway.gateway.s3.checksum.ChecksumNames;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlOutput;

/** GetObjectAttributes: an object's attributes as XML, with the sizes and checksums of its parts. */
public final class DescribeObject {
    private static final String ATTRIBUTES_HEADER = "x-amz-object-attributes";
    private static final Set<String> SUPPORTED_ATTRIBUTES = Set.of("ETag", "Checksum", "ObjectParts", "StorageClass",
            "ObjectSize");
    private static final int MAX_PARTS = 1000;

    private final ObjectReader objects;

    public DescribeObject(ObjectReader objects) {
        this.objects = objects;
    }

    public S3Response handle(S3Call call) throws S3Exception, ObjectStoreException {
        Set<String> wanted = parseRequestedAttributes(call.headers().get(ATTRIBUTES_HEADER).orElse(""));
        int after = parseIntHeader(call, "x-amz-part-number-marker", 0);
        int limit = Math.min(MAX_PARTS, parseIntHeader(call, "x-amz-max-parts", MAX_PARTS));
        ObjectStat stat = EncryptionHeaders.statAndCheckCustomerKey(call, objects);
        XmlOutput xml = XmlOutput.inS3Namespace("GetObjectAttributesResponse");
        if (wanted.contains("ETag")) {
            xml.element("ETag", stat.etag());
        }
        List<Checksum> checksums = stat.checksums();
        if (wanted.contains("Checksum") && !checksums.isEmpty()) {
            xml.open("Checksum");
            // Here alone, S3 writes a composite checksum without the number of parts.
            for (Checksum checksum : checksums) {
                xml.element(ChecksumNames.xmlElementName(checksum.algorithm()),
                        Base64.getEncoder().encodeToString(checksum.bytes()));
            }
            xml.element("ChecksumType", checksums.getFirst().kind().name()).close();
        }
        if (wanted.contains("ObjectParts") && !stat.partSizes().isEmpty()) {
            writeParts(xml, stat, after, limit);
        }
        if (wanted.contains("StorageClass")) {
            xml.element("StorageClass", stat.storageClass());
        }
        if (wanted.contains("ObjectSize")) {
            xml.element("ObjectSize", stat.size());
        }
        return S3Response.xml(xml).withHeader("last-modified", HttpDates.formatForHeader(stat.modified()))
                .of(stat.publicId());
    }

    private static void writeParts(XmlOutput xml, ObjectStat stat, int after, int limit) {
        List<Long> sizes = stat.partSizes();
        List<Checksum> checksums = StoredPartChecksums.of(stat);
        int first = Math.min(after, sizes.size());
        int last = Math.min(first + limit, sizes.size());
        xml.open("ObjectParts").element("PartsCount", sizes.size()).element("PartNumberMarker", after)
                .element("NextPartNumberMarker", last).element("MaxParts", limit)
                .element("IsTruncated", last < sizes.size());
        for (int part = first; part < last; part++) {
            xml.open("Part").element("PartNumber", part + 1).element("Size", sizes.get(part));
            if (!checksums.isEmpty()) {
                Checksum checksum = checksums.get(part);
                xml.element(ChecksumNames.xmlElementName(checksum.algorithm()), ChecksumNames.encode(checksum, 0));
            }
            xml.close();
        }
        xml.close();
    }

    private static Set<String> parseRequestedAttributes(String header) throws S3Exception {
        Set<String> wanted = Arrays.stream(header.split(",", -1)).map(String::strip).filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
        if (wanted.isEmpty()) {
            throw S3Exception.invalidRequest("The " + ATTRIBUTES_HEADER
                    + " header specifying the attributes to be retrieved is either missing or empty");
        }
        if (!SUPPORTED_ATTRIBUTES.containsAll(wanted)) {
            throw S3Exception.invalidArgument(ATTRIBUTES_HEADER, header, "Invalid attribute name specified.");
        }
        return wanted;
    }

    private static int parseIntHeader(S3Call call, String name, int absent) throws S3Exception {
        String text = call.header(name).orElse(Integer.toString(absent));
        if (!text.matches("[0-9]{1,9}")) {
            throw S3Exception.invalidArgument(name, text, name + " must be a whole number");
        }
        return Integer.parseInt(text);
    }
}
