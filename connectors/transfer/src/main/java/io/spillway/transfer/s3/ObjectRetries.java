package io.spillway.transfer.s3;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.transfer.TransferException;
import io.spillway.transfer.s3.VersionPages.Api;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Distinguishes a damaged object, which the import reports and skips, from an outage, which it waits out. MinIO returns
 * 503 for both.
 */
final class ObjectRetries {
    /** How often a request for one object is made, each time with the SDK's retries, while the source serves others. */
    private static final int MAX_ATTEMPTS = 3;
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(500);
    /** If this many objects from across a listing page all fail, the source is down. */
    private static final int PROBE_OBJECTS = 4;

    private final S3Source source;
    /** The version that was last downloaded. */
    private volatile Optional<SourceVersion> lastDownloaded = Optional.empty();

    ObjectRetries(S3Source source) {
        this.source = source;
    }

    /** Makes a request for one object. It throws the SDK's exception only if the failure is that object's own. */
    <T> T send(Supplier<T> request) throws TransferException {
        for (int round = 1;; round++) {
            try {
                return request.get();
            } catch (SdkException e) {
                if (!S3Failures.mayConcernJob(e)) {
                    throw e;
                }
                requireService();
                if (round == MAX_ATTEMPTS) {
                    throw e;
                }
                source.throttle().sleep(RETRY_BACKOFF.multipliedBy(round));
            }
        }
    }

    void recordDownload(SourceVersion version) {
        if (version.size() > 0) {
            lastDownloaded = Optional.of(version);
        }
    }

    /** Throws if the source cannot list, or serves none of several objects. */
    private void requireService() throws TransferException {
        if (lastDownloaded.filter(version -> probe(version).isEmpty()).isPresent()) {
            return;
        }
        List<SourceVersion> page = new ArrayList<>();
        var listing = new VersionPages(source, List.of(Api.OBJECTS_V2, Api.VERSIONS, Api.OBJECTS_V1),
                source.location().prefix(), "", VersionPages.FULL_PAGE);
        while (page.size() < VersionPages.FULL_PAGE && listing.peek().isPresent()) {
            page.add(listing.take());
        }
        page.removeIf(version -> version.size() == 0);
        for (int i = 0; i < PROBE_OBJECTS && page.size() >= PROBE_OBJECTS; i++) {
            SourceVersion other = page.get(i * (page.size() - 1) / (PROBE_OBJECTS - 1));
            Optional<SdkException> failure = probe(other);
            if (failure.isEmpty()) {
                recordDownload(other);
                return;
            }
            if (i == PROBE_OBJECTS - 1) {
                throw source.failure(failure.get(), "s3:GetObject");
            }
        }
    }

    private Optional<SdkException> probe(SourceVersion version) {
        try {
            source.client().getObject(source.request(version, "range", "bytes=0-0").build()).abort();
            return Optional.empty();
        } catch (SdkException e) {
            return Optional.of(e).filter(S3Failures::mayConcernJob);
        }
    }

}
