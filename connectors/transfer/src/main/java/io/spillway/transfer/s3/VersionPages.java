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
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** The source's listing: by key, and of each key the newest version first. */
final class VersionPages {
    private static final ExecutionAttribute<StringBuilder> ORDER = new ExecutionAttribute<>("spillway.listingOrder");

    private final S3Client client;
    private final String bucket;
    private final String prefix;
    private final boolean versioned;
    private final Deque<SourceVersion> page = new ArrayDeque<>();
    private @Nullable String afterKey;
    /** A version id, or a continuation token in a bucket without versions. */
    private @Nullable String token;
    private boolean more = true;

    /** @param after the key to continue behind; empty for the beginning */
    VersionPages(S3Client client, String bucket, String prefix, boolean versioned, String after) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix;
        this.versioned = versioned;
        this.afterKey = after.isEmpty() ? null : after;
    }

    /** The next entry, without taking it. */
    Optional<SourceVersion> peek() throws TransferException {
        while (page.isEmpty() && more) {
            List<@Nullable String> before = Arrays.asList(afterKey, token);
            try {
                if (versioned) {
                    readVersions();
                } else {
                    readObjects();
                }
            } catch (SdkException e) {
                throw S3Failures.ofJob(e, bucket, versioned ? "s3:ListBucketVersions" : "s3:ListBucket");
            }
            if (more && (before.equals(Arrays.asList(afterKey, token)) || (versioned ? afterKey : token) == null)) {
                throw new TransferException.Refused("the listing of s3://" + bucket
                        + " is truncated, but does not tell where it continues");
            }
        }
        return Optional.ofNullable(page.peek());
    }

    SourceVersion take() {
        return page.remove();
    }

    private void readObjects() {
        ListObjectsV2Response response = client.listObjectsV2(request -> request.bucket(bucket).prefix(prefix)
                .encodingType(EncodingType.URL).startAfter(afterKey).continuationToken(token));
        response.contents().forEach(object -> page.add(new SourceVersion(object.key(), Optional.empty(),
                object.lastModified().truncatedTo(ChronoUnit.MILLIS), object.size(), S3Source.unquoted(object.eTag()),
                false, true, String.valueOf(object.storageClassAsString()))));
        more = Objects.equals(response.isTruncated(), true);
        token = response.nextContinuationToken();
    }

    private void readVersions() {
        StringBuilder order = new StringBuilder();
        ListObjectVersionsResponse response = client.listObjectVersions(request -> request.bucket(bucket)
                .prefix(prefix).encodingType(EncodingType.URL).keyMarker(afterKey).versionIdMarker(token)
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
        page.addAll(merge(versions, markers, order.toString()));
        more = Objects.equals(response.isTruncated(), true);
        afterKey = response.nextKeyMarker();
        String version = response.nextVersionIdMarker();
        token = version == null || version.isEmpty() ? null : version;
    }

    /**
     * Restores the order of a page, which the SDK splits into two lists. AWS interleaves versions and markers, with times in whole
     * seconds. Other services send one list after the other, and only the times tell the order.
     *
     * @param order a V or a D for each entry, as in the document
     */
    static List<SourceVersion> merge(List<SourceVersion> versions, List<SourceVersion> markers, String order) {
        boolean interleaved = order.length() == versions.size() + markers.size()
                && (order.matches("V+D+V.*") || order.matches("D+V+D.*"));
        List<SourceVersion> merged = new ArrayList<>();
        int v = 0;
        int m = 0;
        while (v < versions.size() && m < markers.size()) {
            boolean markerFirst = interleaved
                    ? order.charAt(v + m) == 'D'
                    : precedes(markers.get(m), versions.get(v));
            merged.add(markerFirst ? markers.get(m++) : versions.get(v++));
        }
        merged.addAll(versions.subList(v, versions.size()));
        merged.addAll(markers.subList(m, markers.size()));
        return merged;
    }

    private static boolean precedes(SourceVersion marker, SourceVersion version) {
        if (!marker.key().equals(version.key())) {
            return Arrays.compareUnsigned(marker.key().getBytes(StandardCharsets.UTF_8),
                    version.key().getBytes(StandardCharsets.UTF_8)) < 0;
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
