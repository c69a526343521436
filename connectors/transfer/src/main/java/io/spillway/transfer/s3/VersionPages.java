package io.spillway.transfer.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.transfer.TransferException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

/** The source's listing: by key, and of each key the newest version first. */
final class VersionPages {
    static final int FULL_PAGE = 1000;
    private static final ExecutionAttribute<StringBuilder> ORDER = new ExecutionAttribute<>("spillway.listingOrder");

    private final S3Source source;
    private final S3Client client;
    private final String bucket;
    private final String prefix;
    private final int pageSize;
    private @Nullable String delimiter;
    /** The listing APIs: the first is in use, and the others are fallbacks if the source refuses the first page. */
    private List<Api> apis;
    private Consumer<String> folders = _ -> {};
    private final Deque<SourceVersion> page = new ArrayDeque<>();
    private @Nullable String afterKey;
    /** A version id, or a continuation token in a bucket without versions. */
    private @Nullable String token;
    private boolean more = true;
    private int pagesRead;

    enum Api {
        VERSIONS, OBJECTS_V2, OBJECTS_V1
    }

    /** @param after the key to continue behind; empty for the beginning */
    VersionPages(S3Source source, List<Api> apis, String prefix, String after, int pageSize) {
        this.source = source;
        this.client = source.client();
        this.bucket = source.location().bucket();
        this.prefix = prefix;
        this.apis = apis;
        this.pageSize = pageSize;
        this.afterKey = after.isEmpty() ? null : after;
    }

    /** The versions directly under a prefix. Its subfolders are handed over as the pages are read. */
    static VersionPages ofFolder(S3Source source, String prefix, Consumer<String> subfolders) {
        VersionPages pages = new VersionPages(source, List.of(Api.VERSIONS), prefix, "", FULL_PAGE);
        pages.delimiter = "/";
        pages.folders = subfolders;
        return pages;
    }

    /** The next entry, without taking it. */
    Optional<SourceVersion> peek() throws TransferException {
        while (page.isEmpty() && more) {
            List<@Nullable String> before = Arrays.asList(afterKey, token);
            Api api = apis.getFirst();
            source.throttle().throwIfStopped();
            try {
                switch (api) {
                    case VERSIONS -> readVersions();
                    case OBJECTS_V2 -> readObjects();
                    case OBJECTS_V1 -> readObjectsV1();
                }
                apis = List.of(api);
                pagesRead++;
            } catch (SdkException e) {
                if (apis.size() == 1 || S3Failures.isTemporary(e)) {
                    throw source.failure(e, api == Api.VERSIONS ? "s3:ListBucketVersions" : "s3:ListBucket");
                }
                apis = apis.subList(1, apis.size());
                continue;
            }
            if (more && (before.equals(Arrays.asList(afterKey, token))
                    || (api == Api.OBJECTS_V2 ? token : afterKey) == null)) {
                throw new TransferException.Refused("the listing of s3://" + bucket
                        + " is truncated, but has no continuation marker");
            }
        }
        return Optional.ofNullable(page.peek());
    }

    SourceVersion take() {
        return page.remove();
    }

    /** Takes the versions of the next key, oldest first; one more than {@link S3Import#MAX_VERSIONS} at most. */
    List<SourceVersion> takeKey() throws TransferException {
        // A set, because some services repeat entries on the next page.
        SequencedSet<SourceVersion> versions = new LinkedHashSet<>(List.of(take()));
        while (peek().filter(next -> next.key().equals(versions.getFirst().key())).isPresent()) {
            SourceVersion version = take();
            if (versions.size() <= S3Import.MAX_VERSIONS) {
                versions.add(version);
            }
        }
        return List.copyOf(versions.reversed());
    }

    int pagesRead() {
        return pagesRead;
    }

    private void readObjects() {
        ListObjectsV2Response response = client
                .listObjectsV2(request -> request.bucket(bucket).prefix(prefix).maxKeys(pageSize)
                        .encodingType(EncodingType.URL).startAfter(afterKey).continuationToken(token));
        response.contents().forEach(this::add);
        more = Objects.equals(response.isTruncated(), true);
        token = response.nextContinuationToken();
    }

    private void readObjectsV1() {
        ListObjectsResponse response = client
                .listObjects(request -> request.bucket(bucket).prefix(prefix).maxKeys(pageSize)
                        .encodingType(EncodingType.URL).marker(afterKey));
        response.contents().forEach(this::add);
        more = Objects.equals(response.isTruncated(), true);
        afterKey = page.isEmpty() ? response.nextMarker() : page.getLast().key();
    }

    private void add(S3Object object) {
        page.add(new SourceVersion(object.key(), Optional.empty(), object.lastModified().truncatedTo(ChronoUnit.MILLIS),
                object.size(),
                S3Source.unquoted(object.eTag()), false, true, String.valueOf(object.storageClassAsString())));
    }

    private void readVersions() {
        StringBuilder order = new StringBuilder();
        ListObjectVersionsResponse response = client.listObjectVersions(request -> request.bucket(bucket)
                .prefix(prefix).encodingType(EncodingType.URL).keyMarker(afterKey).versionIdMarker(token)
                .maxKeys(pageSize).delimiter(delimiter)
                .overrideConfiguration(override -> override.putExecutionAttribute(ORDER, order)));
        List<SourceVersion> versions = response.versions().stream()
                .map(version -> new SourceVersion(version.key(), Optional.ofNullable(version.versionId()),
                        version.lastModified().truncatedTo(ChronoUnit.MILLIS), version.size(),
                        S3Source.unquoted(version.eTag()), false, Objects.equals(version.isLatest(), true),
                        String.valueOf(version.storageClassAsString())))
                .toList();
        List<SourceVersion> markers = response.deleteMarkers().stream()
                .map(marker -> new SourceVersion(marker.key(), Optional.ofNullable(marker.versionId()),
                        marker.lastModified().truncatedTo(ChronoUnit.MILLIS), 0, "", true,
                        Objects.equals(marker.isLatest(), true), ""))
                .toList();
        response.commonPrefixes().forEach(folder -> folders.accept(folder.prefix()));
        // The key that continues from the previous page must come first, and the one that may continue last.
        merge(versions, markers, order.toString()).stream().sorted(Comparator.comparingInt(
                entry -> entry.key().equals(afterKey) ? -1 : entry.key().equals(response.nextKeyMarker()) ? 1 : 0))
                .forEach(page::add);
        more = Objects.equals(response.isTruncated(), true);
        afterKey = response.nextKeyMarker();
        String version = response.nextVersionIdMarker();
        token = version == null || version.isEmpty() ? null : version;
    }

    /**
     * Restores the order of a page, which the SDK splits into two lists. AWS interleaves versions and markers, with
     * times in whole seconds. Other services send one list after the other, and only the times tell the order. The
     * entries of each key come together.
     *
     * @param order a V or a D for each entry, as in the document
     */
    static List<SourceVersion> merge(List<SourceVersion> versions, List<SourceVersion> markers, String order) {
        boolean interleaved = order.length() == versions.size() + markers.size()
                && (order.matches("V+D+V.*") || order.matches("D+V+D.*"));
        if (interleaved) {
            return zip(versions, markers, Optional.of(order)).stream()
                    .collect(groupingBy(SourceVersion::key, LinkedHashMap::new, toList())).values().stream()
                    .flatMap(List::stream).toList();
        }
        // Lists that are not sorted by key would separate a marker from the versions that it hides.
        Map<String, List<SourceVersion>> versionsByKey = versions.stream().collect(groupingBy(SourceVersion::key));
        Map<String, List<SourceVersion>> markersByKey = markers.stream().collect(groupingBy(SourceVersion::key));
        List<SourceVersion> merged = new ArrayList<>();
        for (String key : zip(versions, markers, Optional.empty()).stream().map(SourceVersion::key).distinct()
                .toList()) {
            merged.addAll(zip(versionsByKey.getOrDefault(key, List.of()), markersByKey.getOrDefault(key, List.of()),
                    Optional.empty()));
        }
        return List.copyOf(merged);
    }

    private static List<SourceVersion> zip(List<SourceVersion> versions, List<SourceVersion> markers,
            Optional<String> order) {
        List<SourceVersion> merged = new ArrayList<>();
        int v = 0;
        int m = 0;
        while (v < versions.size() && m < markers.size()) {
            boolean markerFirst = order.isPresent()
                    ? order.get().charAt(v + m) == 'D'
                    : precedes(markers.get(m), versions.get(v));
            merged.add(markerFirst ? markers.get(m++) : versions.get(v++));
        }
        merged.addAll(versions.subList(v, versions.size()));
        merged.addAll(markers.subList(m, markers.size()));
        return merged;
    }

    /** The order of keys in S3. */
    static int compare(String key, String other) {
        return Arrays.compareUnsigned(key.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean precedes(SourceVersion marker, SourceVersion version) {
        if (!marker.key().equals(version.key())) {
            return compare(marker.key(), version.key()) < 0;
        }
        if (marker.latest() != version.latest()) {
            return marker.latest();
        }
        // Within one second, a marker more likely deletes the version than precedes it.
        return !marker.modified().isBefore(version.modified());
    }

    /** Notes the order of the entries of a listing before the SDK parses it. */
    static final class OrderRecorder implements ExecutionInterceptor {
        /** A thousand entries with the longest keys have less than 4 MiB. */
        private static final int MAX_PAGE = 8 << 20;
        private static final Pattern ENTRY = Pattern.compile("<(Version|DeleteMarker)[\\s>]");

        @Override
        public Optional<InputStream> modifyHttpResponseContent(Context.ModifyHttpResponse context,
                ExecutionAttributes attributes) {
            StringBuilder order = attributes.getAttribute(ORDER);
            if (order == null || context.responseBody().isEmpty()) {
                return context.responseBody();
            }
            try (InputStream body = context.responseBody().get()) {
                byte[] document = body.readNBytes(MAX_PAGE);
                order.setLength(0);
                Matcher entry = ENTRY.matcher(new String(document, StandardCharsets.ISO_8859_1));
                while (entry.find()) {
                    order.append(entry.group(1).charAt(0));
                }
                return Optional.of(new ByteArrayInputStream(document));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
