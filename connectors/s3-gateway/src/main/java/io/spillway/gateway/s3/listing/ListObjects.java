package io.spillway.gateway.s3.listing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.object.ObjectHeaders;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlOutput;

/** ListObjects, ListObjectsV2 and ListObjectVersions. */
public final class ListObjects {
    /**
     * A version marker with a position, used where the ID alone could not resume a listing after its version is
     * deleted.
     */
    private static final Pattern MARKER_WITH_POSITION = Pattern.compile("(.+)~([0-9]{1,18})");

    private final ObjectStore objects;

    public ListObjects(ObjectStore objects) {
        this.objects = objects;
    }

    public S3Response listV1(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Query query = call.query();
        KeyEncoding encoding = KeyEncoding.of(query);
        String marker = query.get("marker").orElse("");
        ListRequest request = parseListRequest(query, marker);
        Listing page = readPage(call, request, encoding);
        XmlOutput xml = startResult("ListBucketResult", call, encoding, request);
        xml.element("Marker", encoding.apply(marker)).element("IsTruncated", page.next().isPresent());
        if (!request.delimiter().isEmpty()) {
            xml.element("NextMarker", page.next().map(encoding::apply));
        }
        writeContents(call, xml, ListedDetails.none(page, encoding), /* withOwners= */ true);
        return S3Response.xml(xml);
    }

    public S3Response listV2(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Query query = call.query();
        if (!query.get("list-type").equals(Optional.of("2"))) {
            throw S3Exception.invalidArgument("list-type", query.get("list-type").orElse(""),
                    "Invalid List Type specified in Request");
        }
        KeyEncoding encoding = KeyEncoding.of(query);
        Optional<String> startAfter = query.get("start-after");
        Optional<String> token = query.get("continuation-token");
        String after = token.isPresent() ? ContinuationToken.decode(token.get()) : startAfter.orElse("");
        ListRequest request = parseListRequest(query, after);
        ListedDetails details = query.get("spillway-metadata").equals(Optional.of("true"))
                ? ListedDetails.read(objects, call, request, encoding)
                : ListedDetails.none(readPage(call, request, encoding), encoding);
        Listing page = details.page().listing();
        XmlOutput xml = startResult("ListBucketResult", call, encoding, request);
        xml.element("StartAfter", startAfter.map(encoding::apply)).element("ContinuationToken", token)
                .element("KeyCount", page.objects().size() + page.prefixes().size())
                .element("IsTruncated", page.next().isPresent())
                .element("NextContinuationToken", page.next().map(ContinuationToken::encode));
        writeContents(call, xml, details, query.get("fetch-owner").filter(fetch -> fetch.equals("true"))
                .isPresent());
        return S3Response.xml(xml);
    }

    /** Serves ListObjectVersions: versions and delete markers, newest first within each key. */
    public S3Response listVersions(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        KeyEncoding encoding = KeyEncoding.of(call.query());
        String keyMarker = call.query().get("key-marker").orElse("");
        Optional<String> versionMarker = call.query().get("version-id-marker").filter(text -> !text.isEmpty());
        if (versionMarker.isPresent() && keyMarker.isEmpty()) {
            throw S3Exception.invalidArgument("version-id-marker", versionMarker.get(),
                    "A version-id marker cannot be specified without a key marker.");
        }
        ListRequest request = parseListRequest(call.query(), keyMarker);
        Optional<VersionId> after = Optional.empty();
        OptionalLong position = OptionalLong.empty();
        if (versionMarker.isPresent()) {
            Matcher positioned = MARKER_WITH_POSITION.matcher(versionMarker.get());
            position = positioned.matches() ? OptionalLong.of(Long.parseLong(positioned.group(2))) : position;
            after = Optional
                    .of(ResourcePath.parseVersionId(position.isPresent() ? positioned.group(1) : versionMarker.get()));
        }
        VersionListing page = readPage(call, new VersionListRequest(request.prefix(), request.delimiter(), keyMarker,
                after,
                position, request.limit()), encoding);
        XmlOutput xml = startResult("ListVersionsResult", call, encoding, request);
        xml.element("KeyMarker", encoding.apply(keyMarker)).element("VersionIdMarker", versionMarker.orElse(""))
                .element("IsTruncated", page.nextKey().isPresent())
                .element("NextKeyMarker", page.nextKey().map(encoding::apply))
                .element("NextVersionIdMarker", page.nextVersion().map(id -> id
                        + (page.nextPosition().isPresent() ? "~" + page.nextPosition().getAsLong() : "")));
        for (VersionListing.Entry entry : page.entries()) {
            writeVersion(call, xml, entry, encoding);
        }
        writePrefixes(xml, page.prefixes(), encoding);
        return S3Response.xml(xml);
    }

    private VersionListing readPage(S3Call call, VersionListRequest request, KeyEncoding encoding)
            throws S3Exception, ObjectStoreException, IOException {
        call.heap().reserve(PageSize.HEAP_BYTES);
        VersionListing page = objects.listVersions(call.context(), call.bucket(), request);
        Stream<String> keys = page.entries().stream().map(entry -> entry.key().value());
        if (!PageSize.isTooLong(Stream.concat(keys, page.prefixes().stream()), encoding)) {
            return page;
        }
        return objects.listVersions(call.context(), call.bucket(), new VersionListRequest(request.prefix(),
                request.delimiter(), request.afterKey(), request.afterVersion(), request.afterPosition(),
                PageSize.REDUCED));
    }

    private void writeVersion(S3Call call, XmlOutput xml, VersionListing.Entry entry, KeyEncoding encoding)
            throws ObjectStoreException {
        String owner = (entry instanceof VersionListing.Version listed
                ? call.effectiveObjectAcl(listed.stat()).owner()
                : call.owner()).value();
        Instant modified = switch (entry) {
            case VersionListing.Version version -> version.stat().modified();
            case VersionListing.Marker marker -> marker.marker().modified();
        };
        xml.open(entry instanceof VersionListing.Marker ? "DeleteMarker" : "Version")
                .element("Key", encoding.apply(entry.key().value())).element("VersionId", entry.id().toString())
                .element("IsLatest", entry.latest()).element("LastModified", HttpDates.formatForXml(modified));
        if (entry instanceof VersionListing.Version(var _, ObjectStat stat, var _)) {
            xml.element("ETag", ObjectHeaders.quoteEtag(stat.etag())).element("Size", stat.size())
                    .element("StorageClass", stat.storageClass());
            writeChecksum(xml, stat);
            writeRestoreStatus(call, xml, stat);
        }
        xml.open("Owner").element("ID", owner).element("DisplayName", owner).close().close();
    }

    /** Returns the requested page, with fewer entries if their text would be too long. */
    private Listing readPage(S3Call call, ListRequest request, KeyEncoding encoding)
            throws S3Exception, ObjectStoreException, IOException {
        call.heap().reserve(PageSize.HEAP_BYTES);
        Listing page = objects.list(call.context(), call.bucket(), request);
        Stream<String> keys = page.objects().stream().map(stat -> stat.ref().key().value());
        if (!PageSize.isTooLong(Stream.concat(keys, page.prefixes().stream()), encoding)) {
            return page;
        }
        return objects.list(call.context(), call.bucket(),
                new ListRequest(request.prefix(), request.delimiter(), request.after(), PageSize.REDUCED));
    }

    private static ListRequest parseListRequest(Query query, String after) throws S3Exception {
        return new ListRequest(query.get("prefix").orElse(""), query.get("delimiter").orElse(""), after,
                PageSize.of(query, "max-keys"));
    }

    private static XmlOutput startResult(String root, S3Call call, KeyEncoding encoding, ListRequest request) {
        XmlOutput xml = XmlOutput.inS3Namespace(root).element("Name", call.bucket().localName())
                .element("Prefix", encoding.apply(request.prefix())).element("MaxKeys", request.limit());
        if (!request.delimiter().isEmpty()) {
            xml.element("Delimiter", encoding.apply(request.delimiter()));
        }
        encoding.writeEncodingType(xml);
        return xml;
    }

    private void writeContents(S3Call call, XmlOutput xml, ListedDetails details, boolean withOwners)
            throws ObjectStoreException {
        Listing page = details.page().listing();
        KeyEncoding encoding = details.encoding();
        for (ObjectStat stat : page.objects()) {
            xml.open("Contents").element("Key", encoding.apply(stat.ref().key().value()))
                    .element("LastModified", HttpDates.formatForXml(stat.modified()))
                    .element("ETag", ObjectHeaders.quoteEtag(stat.etag())).element("Size", stat.size());
            if (withOwners) {
                String id = call.effectiveObjectAcl(stat).owner().value();
                xml.open("Owner").element("ID", id).element("DisplayName", id).close();
            }
            writeChecksum(xml, stat);
            writeRestoreStatus(call, xml, stat);
            xml.element("StorageClass", stat.storageClass());
            details.writeObjectDetails(xml, stat.ref().key().value());
            xml.close();
        }
        for (String prefix : page.prefixes()) {
            xml.open("CommonPrefixes").element("Prefix", encoding.apply(prefix));
            details.writePrefixDetails(xml, prefix);
            xml.close();
        }
    }

    private static void writeChecksum(XmlOutput xml, ObjectStat stat) {
        if (!stat.checksums().isEmpty()) {
            Checksum checksum = stat.checksums().getFirst();
            xml.element("ChecksumAlgorithm", checksum.algorithm().name()).element("ChecksumType",
                    checksum.kind().name());
        }
    }

    /** Writes RestoreStatus, the only optional attribute of a listing. */
    private void writeRestoreStatus(S3Call call, XmlOutput xml, ObjectStat stat) throws ObjectStoreException {
        if (!stat.isArchived() || !call.headers().has("x-amz-optional-object-attributes")) {
            return;
        }
        try {
            objects.restoration(call.systemContext(), stat.ref()).ifPresent(restoration -> {
                xml.open("RestoreStatus").element("IsRestoreInProgress", restoration instanceof Restoration.InProgress);
                if (restoration instanceof Restoration.Done(Instant end)) {
                    xml.element("RestoreExpiryDate", HttpDates.formatForXml(end));
                }
                xml.close();
            });
        } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion _) {
            // Deleted since the page was read.
        }
    }

    private static void writePrefixes(XmlOutput xml, List<String> prefixes, KeyEncoding encoding) {
        for (String prefix : prefixes) {
            xml.open("CommonPrefixes").element("Prefix", encoding.apply(prefix)).close();
        }
    }

    /** An opaque token that holds the key after which a listing continues. */
    private static final class ContinuationToken {
        /** Distinguishes tokens from plain keys, and this format from later ones. */
        private static final String FORMAT_PREFIX = "1:";

        private ContinuationToken() {}

        static String encode(String after) {
            return Base64.getUrlEncoder().withoutPadding()
                    .encodeToString((FORMAT_PREFIX + after).getBytes(StandardCharsets.UTF_8));
        }

        static String decode(String token) throws S3Exception {
            try {
                String text = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
                if (text.startsWith(FORMAT_PREFIX)) {
                    return text.substring(FORMAT_PREFIX.length());
                }
            } catch (IllegalArgumentException _) {
                // Invalid base64 is rejected below, like any other invalid token.
            }
            throw S3Exception.invalidArgument("continuation-token", token,
                    "The continuation token provided is incorrect");
        }
    }
}
