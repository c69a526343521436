package io.spillway.gateway.s3.listing;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.FileOperations.Details;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.object.ObjectHeaders;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.xml.XmlOutput;

/** The elements that {@code spillway-metadata=true} adds to a page of a listing. */
record ListedDetails(FileOperations.DetailedListing page, KeyEncoding encoding) {
    /** Stands for the markup around a metadata entry when a page is measured. */
    private static final String MARKUP = "-".repeat("<Entry><Name></Name><Value></Value></Entry>".length());

    static ListedDetails none(Listing page, KeyEncoding encoding) {
        return new ListedDetails(new FileOperations.DetailedListing(page, Set.of(), Map.of()), encoding);
    }

    /** Reads a page, with fewer entries if their text would be too long. */
    static ListedDetails read(FileOperations store, S3Call call, ListRequest request, KeyEncoding encoding)
            throws S3Exception, ObjectStoreException, IOException {
        call.heap().reserve(PageSize.HEAP_BYTES);
        for (int limit = request.limit();; limit = Math.ceilDiv(limit, 4)) {
            FileOperations.DetailedListing page = store.listDetails(call.context(), call.bucket(),
                    new ListRequest(request.prefix(), request.delimiter(), request.after(), limit));
            Stream<String> keys = Stream.concat(page.listing().prefixes().stream(),
                    page.listing().objects().stream().map(stat -> stat.ref().key().value()));
            Stream<String> metadata = page.details().values().stream()
                    .flatMap(details -> details.stat().attributes().metadata().entrySet().stream())
                    .map(entry -> MARKUP + entry.getKey() + entry.getValue());
            Stream<String> types = page.details().values().stream().flatMap(details -> typeIfEmpty(details).stream());
            if (limit <= 1 || !PageSize.isTooLong(Stream.concat(keys, Stream.concat(metadata, types)), encoding)) {
                return new ListedDetails(page, encoding);
            }
        }
    }

    void writeObjectDetails(XmlOutput xml, String key) {
        Details details = page.details().get(key);
        if (details != null) {
            xml.element("ContentType", typeIfEmpty(details).map(encoding::apply));
            if (ImportedAttributes.hasLostMode(details.stat().attributes())) {
                xml.element("ModeLost", "true");
            }
            xml.element("Place", details.place().name().toLowerCase(Locale.ROOT)).open("Metadata");
            details.stat().attributes().metadata().forEach((name, value) -> xml.open("Entry")
                    .element("Name", encoding.apply(name)).element("Value", encoding.apply(value)).close());
            xml.close();
        }
    }

    void writePrefixDetails(XmlOutput xml, String prefix) {
        if (page.markers().contains(prefix)) {
            xml.open("Marker");
            Details marker = page.details().get(prefix);
            if (marker != null) {
                xml.element("LastModified", HttpDates.formatForXml(marker.stat().modified())).element("ETag",
                        ObjectHeaders.quoteEtag(marker.stat().etag()));
                writeObjectDetails(xml, prefix);
            }
            xml.close();
        }
    }

    /** The content type distinguishes a directory marker from an empty file. */
    private static Optional<String> typeIfEmpty(Details details) {
        return Optional.ofNullable(details.stat().attributes().headers().get("content-type"))
                .filter(_ -> details.stat().size() == 0 && !details.stat().ref().key().value().endsWith("/"));
    }
}
