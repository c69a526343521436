package io.spillway.cloud.s3;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.UploadJournal.UploadId;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/**
 * Lists objects, versions and uploads. A page ends at a key boundary where possible, so that the cursor does not depend
 * on a deleted version.
 */
final class S3Listings {

    private final S3Bucket bucket;

    S3Listings(S3Bucket bucket) {
        this.bucket = bucket;
    }

    private record ListedVersion(CloudKey key, boolean latest, Listing.Item item, Instant modified) {}

    /**
     * Fetches a page, and retries with URL encoding if a foreign key makes the XML malformed. Encoding is not the
     * default, because some services, such as LocalStack, then resume at the wrong key.
     */
    private static <T> T fetchPage(String doing, S3Exceptions.Call<T> request, Runnable encode) throws CloudException {
        return S3Exceptions.call(doing, S3Exceptions.Effect.NONE, () -> {
            try {
                return request.invoke();
            } catch (SdkClientException e) {
                if (!isMalformed(e)) {
                    throw e;
                }
                encode.run();
                return request.invoke();
            }
        });
    }

    private static boolean isMalformed(Throwable e) {
        return e instanceof XMLStreamException || e.getCause() != null && isMalformed(e.getCause());
    }

    Listing list(String prefix, ListCursor after, int limit, Versions versions) throws CloudException {
        Listing.requireLimit(limit);
        return switch (versions) {
            case KEPT -> listVersions(prefix, after, limit);
            case NONE -> listObjects(prefix, after, limit);
        };
    }

    private Listing listObjects(String prefix, ListCursor after, int limit) throws CloudException {
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder().bucket(bucket.name())
                .prefix(bucket.target().prefix() + prefix).maxKeys(limit);
        switch (after) {
            case ListCursor.Start _ -> {
            }
            case ListCursor.AfterKey key -> request.startAfter(bucket.key(key.key()));
            case ListCursor.AfterItem item -> request.startAfter(bucket.key(item.key()));
        }
        while (true) {
            ListObjectsV2Response answer = fetchPage("listing bucket " + bucket.name(),
                    () -> bucket.client().listObjectsV2(request.build()), () -> request.encodingType(EncodingType.URL));
            List<Listing.Item> items = new ArrayList<>();
            answer.contents().forEach(object -> bucket.key(object.key())
                    .ifPresent(key -> items.add(new Listing.Stored(
                            new ExactRef(key, new Generation.Tagged(S3Bucket.unquoted(object.eTag()))),
                            object.size(), object.lastModified(),
                            S3StorageClass.isArchive(String.valueOf(object.storageClassAsString()))))));
            if (!Boolean.TRUE.equals(answer.isTruncated())) {
                return new Listing(items, Optional.empty());
            }
            if (!items.isEmpty()) {
                return new Listing(items, Optional.of(new ListCursor.AfterKey(items.getLast().key())));
            }
            // The page held only names that are not valid keys.
            request.continuationToken(answer.nextContinuationToken());
        }
    }

    private Listing listVersions(String prefix, ListCursor after, int limit) throws CloudException {
        ListObjectVersionsRequest.Builder request = ListObjectVersionsRequest.builder().bucket(bucket.name())
                .prefix(bucket.target().prefix() + prefix).maxKeys(limit);
        switch (after) {
            case ListCursor.Start _ -> {
            }
            case ListCursor.AfterKey key -> request.keyMarker(bucket.key(key.key()));
            case ListCursor.AfterItem item -> request.keyMarker(bucket.key(item.key())).versionIdMarker(item.id());
        }
        while (true) {
            ListObjectVersionsResponse answer = fetchPage("listing the versions of bucket " + bucket.name(),
                    () -> bucket.client().listObjectVersions(request.build()),
                    () -> request.encodingType(EncodingType.URL));
            List<ListedVersion> seen = mergeVersionsAndMarkers(answer);
            if (!Boolean.TRUE.equals(answer.isTruncated())) {
                return new Listing(seen.stream().map(ListedVersion::item).toList(), Optional.empty());
            }
            if (!seen.isEmpty()) {
                return page(seen, answer);
            }
            request.keyMarker(answer.nextKeyMarker()).versionIdMarker(answer.nextVersionIdMarker());
        }
    }

    private List<ListedVersion> mergeVersionsAndMarkers(ListObjectVersionsResponse answer) {
        List<ListedVersion> seen = new ArrayList<>();
        answer.versions().forEach(version -> bucket.key(version.key()).ifPresent(key -> {
            ExactRef ref = new ExactRef(key, new Generation.Version(version.versionId()));
            seen.add(new ListedVersion(key, version.isLatest(),
                    new Listing.Stored(ref, version.size(), version.lastModified(),
                            S3StorageClass.isArchive(String.valueOf(version.storageClassAsString()))),
                    version.lastModified()));
        }));
        answer.deleteMarkers().forEach(marker -> bucket.key(marker.key()).ifPresent(key -> {
            ExactRef ref = new ExactRef(key, new Generation.Version(marker.versionId()));
            seen.add(new ListedVersion(key, marker.isLatest(), new Listing.Marker(ref, marker.lastModified()),
                    marker.lastModified()));
        }));
        if (!answer.deleteMarkers().isEmpty()) {
            // The two lists are each in order; the sort is stable, so only markers find their place by the time.
            seen.sort(Comparator.comparing(ListedVersion::key).thenComparing(ListedVersion::latest,
                    Comparator.reverseOrder())
                    .thenComparing(ListedVersion::modified, Comparator.reverseOrder()));
        }
        return seen;
    }

    private static Listing page(List<ListedVersion> seen, ListObjectVersionsResponse answer) {
        CloudKey last = seen.getLast().key();
        List<ListedVersion> whole = seen.stream().filter(one -> !one.key().equals(last)).toList();
        if (whole.isEmpty()) {
            return new Listing(seen.stream().map(ListedVersion::item).toList(),
                    Optional.of(new ListCursor.AfterItem(last, answer.nextVersionIdMarker())));
        }
        return new Listing(whole.stream().map(ListedVersion::item).toList(),
                Optional.of(new ListCursor.AfterKey(whole.getLast().key())));
    }

    UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        Listing.requireLimit(limit);
        if (bucket.dialect().has(S3Dialect.Deviation.NO_UPLOAD_PAGING)) {
            return pageUploadsLocally(prefix, after, limit);
        }
        ListMultipartUploadsRequest.Builder request = ListMultipartUploadsRequest.builder().bucket(bucket.name())
                .prefix(bucket.target().prefix() + prefix).maxUploads(limit);
        switch (after) {
            case ListCursor.Start _ -> {
            }
            case ListCursor.AfterKey key -> request.keyMarker(bucket.key(key.key()));
            case ListCursor.AfterItem item -> request.keyMarker(bucket.key(item.key())).uploadIdMarker(item.id());
        }
        while (true) {
            ListMultipartUploadsResponse answer = fetchPage("listing the uploads of bucket " + bucket.name(),
                    () -> bucket.client().listMultipartUploads(request.build()),
                    () -> request.encodingType(EncodingType.URL));
            List<UploadListing.Open> open = new ArrayList<>();
            answer.uploads().forEach(upload -> bucket.key(upload.key()).ifPresent(key -> open
                    .add(new UploadListing.Open(new UploadId(key, upload.uploadId()), upload.initiated()))));
            if (!Boolean.TRUE.equals(answer.isTruncated())) {
                return new UploadListing(open, Optional.empty());
            }
            if (!open.isEmpty()) {
                UploadId last = open.getLast().upload();
                return new UploadListing(open, Optional.of(new ListCursor.AfterItem(last.key(), last.id())));
            }
            request.keyMarker(answer.nextKeyMarker()).uploadIdMarker(answer.nextUploadIdMarker());
        }
    }

    /**
     * MinIO lists the uploads of one whole key, or else those of the whole bucket. It, SeaweedFS and Garage keep no
     * order.
     */
    private UploadListing pageUploadsLocally(String prefix, ListCursor after, int limit) throws CloudException {
        ListMultipartUploadsRequest.Builder request = ListMultipartUploadsRequest.builder().bucket(bucket.name());
        Comparator<UploadId> order = Comparator.comparing(UploadId::key).thenComparing(UploadId::id);
        List<UploadListing.Open> open = fetchPage("listing the uploads of bucket " + bucket.name(),
                () -> bucket.client().listMultipartUploads(request.build()),
                () -> request.encodingType(EncodingType.URL))
                .uploads().stream().filter(upload -> upload.key().startsWith(bucket.target().prefix() + prefix))
                .flatMap(upload -> bucket.key(upload.key())
                        .map(key -> new UploadListing.Open(new UploadId(key, upload.uploadId()), upload.initiated()))
                        .stream())
                .filter(one -> switch (after) {
                    case ListCursor.Start _ -> true;
                    case ListCursor.AfterKey key -> one.upload().key().compareTo(key.key()) > 0;
                    case ListCursor.AfterItem item ->
                        order.compare(one.upload(), new UploadId(item.key(), item.id())) > 0;
                }).sorted(Comparator.comparing(UploadListing.Open::upload, order)).toList();
        if (open.size() <= limit) {
            return new UploadListing(open, Optional.empty());
        }
        UploadId last = open.get(limit - 1).upload();
        return new UploadListing(open.subList(0, limit), Optional.of(new ListCursor.AfterItem(last.key(), last.id())));
    }
}
