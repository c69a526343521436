package io.spillway.gateway.s3.report;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.xml.XmlElement;

/** Writes one inventory report in S3's layout: gzipped CSV files, the manifest, and last the manifest's checksum. */
final class InventoryReport {
    static final String SERVICE = "s3.amazonaws.com";
    /** The uncompressed size of a data file, which is built in memory. */
    private static final int FILE_BYTES = 4 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm'Z'")
            .withZone(ZoneOffset.UTC);

    private final ObjectStore store;
    private final Clock clock;
    private final ReportDelivery delivery;
    private final ReportDelivery.Route route;
    private final XmlElement inventory;
    private final Containers.BucketConfiguration source;
    private final Set<InventoryField> fields;
    private final boolean allVersions;
    private final String folder;
    private final StringBuilder rows = new StringBuilder();
    private final List<DataFile> files = new ArrayList<>();

    private record DataFile(String key, int size, String md5) {}

    InventoryReport(ObjectStore store, Clock clock, ContainerName bucket, XmlElement inventory)
            throws S3Exception, ObjectStoreException {
        this.store = store;
        this.clock = clock;
        this.inventory = inventory;
        delivery = new ReportDelivery(store, clock);
        source = store.configuration(bucket);
        route = new ReportDelivery.Route(SERVICE, source.owner(), bucket,
                BucketInventory.destinationBucket(inventory).inNamespace(bucket.namespace()), Optional.empty(),
                BucketInventory.parseEncryption(inventory));
        fields = InventoryField.of(inventory);
        allVersions = inventory.requireText("IncludedObjectVersions").equals("All");
        folder = BucketInventory.destination(inventory).findText("Prefix").filter(prefix -> !prefix.isEmpty())
                .map(prefix -> prefix + "/").orElse("") + bucket.localName() + "/" + inventory.requireText("Id") + "/";
    }

    void write() throws S3Exception, ObjectStoreException, IOException {
        String owner = store.configuration(route.destination()).owner().value();
        if (!BucketInventory.destination(inventory).findText("AccountId").orElse(owner).equals(owner)) {
            throw new S3Exception(S3ErrorCode.ACCESS_DENIED, "AccountId does not own the destination bucket");
        }
        Instant begun = clock.instant();
        String prefix = inventory.findText("Filter", "Prefix").orElse("");
        VersionListing page = new VersionListing(List.of(), List.of(), Optional.of(""), Optional.empty());
        while (page.nextKey().isPresent()) {
            page = store.listVersions(context(), route.source(), new VersionListRequest(prefix, "",
                    page.nextKey().get(), page.nextVersion(), page.nextPosition(), ListRequest.MAX_LIMIT));
            for (VersionListing.Entry entry : page.entries()) {
                if (allVersions || (entry.latest() && entry instanceof VersionListing.Version)) {
                    addRow(entry);
                }
            }
            if (rows.length() >= FILE_BYTES || (page.nextKey().isEmpty() && !rows.isEmpty())) {
                writeFile();
            }
        }
        String manifest = folder + TIME.format(begun) + "/manifest";
        byte[] json = buildManifest(begun);
        delivery.put(route, manifest + ".json", "application/json", json);
        delivery.put(route, manifest + ".checksum", "text/plain", (md5(json) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Keys are URL-encoded, so no value needs CSV escaping. */
    private void addRow(VersionListing.Entry entry) throws ObjectStoreException {
        StringJoiner row = new StringJoiner("\",\"", "\"", "\"\n").add(route.source().localName())
                .add(PercentCoding.encodeKey(entry.key().value()));
        if (allVersions) {
            row.add(entry.id().equals(VersionId.NULL) ? "" : entry.id().toString())
                    .add(Boolean.toString(entry.latest()))
                    .add(Boolean.toString(entry instanceof VersionListing.Marker));
        }
        switch (entry) {
            case VersionListing.Marker deleted -> fields.forEach(field -> row
                    .add(field == InventoryField.LAST_MODIFIED
                            ? HttpDates.formatForXml(deleted.marker().modified())
                            : ""));
            case VersionListing.Version version -> {
                try {
                    ObjectStat stat = fields.stream().allMatch(InventoryField::isListed)
                            ? version.stat()
                            : store.stat(context(), version.stat().ref());
                    fields.forEach(field -> row.add(field.value(stat, source)));
                } catch (ObjectStoreException.NoSuchVersion _) {
                    return; // Deleted since it was listed.
                }
            }
        }
        rows.append(row);
    }

    private void writeFile() throws S3Exception, ObjectStoreException, IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(rows.toString().getBytes(StandardCharsets.UTF_8));
        }
        rows.setLength(0);
        String key = folder + "data/" + UUID.randomUUID() + ".csv.gz";
        byte[] content = compressed.toByteArray();
        delivery.put(route, key, "application/gzip", content);
        files.add(new DataFile(key, content.length, md5(content)));
    }

    /** The ETag of an encrypted object need not be its MD5. */
    private static String md5(byte[] content) {
        return HexFormat.of().formatHex(ChecksumDigest.of(ChecksumAlgorithm.MD5, content));
    }

    private byte[] buildManifest(Instant begun) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = new JsonFactory().createGenerator(bytes).useDefaultPrettyPrinter()) {
            json.writeStartObject();
            json.writeStringField("sourceBucket", route.source().localName());
            json.writeStringField("destinationBucket", BucketInventory.destination(inventory).requireText("Bucket"));
            json.writeStringField("version", "2016-11-30");
            json.writeStringField("creationTimestamp", Long.toString(begun.toEpochMilli()));
            json.writeStringField("fileFormat", "CSV");
            json.writeStringField("fileSchema",
                    "Bucket, Key" + (allVersions ? ", VersionId, IsLatest, IsDeleteMarker" : "")
                            + fields.stream().map(field -> ", " + field).collect(Collectors.joining()));
            json.writeArrayFieldStart("files");
            for (DataFile file : files) {
                json.writeStartObject();
                json.writeStringField("key", file.key());
                json.writeNumberField("size", file.size());
                json.writeStringField("MD5checksum", file.md5());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private RequestContext context() {
        return new RequestContext(new Principal.SystemPrincipal("inventory"), "inventory",
                clock.instant().plus(TIMEOUT));
    }
}
