package io.spillway.cloud.b2;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;

import com.backblaze.b2.client.B2AlreadyStoredPartStorer;
import com.backblaze.b2.client.B2PartStorer;
import com.backblaze.b2.client.exceptions.B2Exception;
import com.backblaze.b2.client.structures.B2Part;
import com.backblaze.b2.client.structures.B2StoreLargeFileRequest;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.SourceStretch;
import io.spillway.cloud.api.UploadJournal.UploadId;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of an upload that the service does not have yet, some at once, each over an upload URL of its own.
 */
final class B2Parts {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private final B2BucketContext context;
    private final B2Uploads uploads;

    B2Parts(B2BucketContext context, B2Uploads uploads) {
        this.context = context;
        this.uploads = uploads;
    }

    /**
     * After a failure no new part starts, but those in flight finish.
     *
     * @param uploadedParts the uploaded parts by number, which are reused if length and SHA-1 match
     */
    void send(UploadId upload, CloudSource source, PartDigests digests, Map<Integer, B2Part> uploadedParts)
            throws CloudException, IOException {
        List<B2PartStorer> storers = new ArrayList<>();
        List<FailFastPartStorer> sent = new ArrayList<>();
        AtomicReference<@Nullable B2Exception> failure = new AtomicReference<>();
        for (int number = 1; number <= digests.parts().size(); number++) {
            long from = (number - 1) * digests.partBytes();
            SourceStretch stretch = new SourceStretch(upload.key(), source, from,
                    Math.min(digests.partBytes(), source.length() - from));
            String sha1 = digests.parts().get(number - 1);
            B2Part earlier = uploadedParts.get(number);
            if (earlier != null && earlier.getContentLength() == stretch.length()
                    && sha1.equals(earlier.getContentSha1())) {
                storers.add(new B2AlreadyStoredPartStorer(earlier));
            } else {
                FailFastPartStorer part = new FailFastPartStorer(number, new B2UploadBody(stretch, sha1),
                        context.line().uploads(), failure);
                storers.add(part);
                sent.add(part);
            }
        }
        try {
            send(upload, storers);
        } catch (CloudException e) {
            if (uploads.isNoLongerOpen(upload, e)) {
                throw new CloudException.Unavailable(
                        context.describeOperation("storing", upload.key()) + ": its upload was removed; it restarts",
                        RESTART_DELAY,
                        e);
            }
            for (FailFastPartStorer part : sent) {
                part.bytes().rethrow();
            }
            throw e;
        }
    }

    private void send(UploadId upload, List<B2PartStorer> storers) throws CloudException {
        try (ExecutorService threads = Executors.newFixedThreadPool(context.settings().maxConcurrentParts(),
                Thread.ofVirtual().name("b2-part-", 0).factory())) {
            try {
                context.call(context.describeOperation("storing the parts of", upload.key()), B2Exceptions.Effect.NONE,
                        () -> context.client().storePartsForLargeFile(
                                B2StoreLargeFileRequest.builder(upload.id()).build(), storers, null, threads));
            } catch (CloudException e) {
                if (B2Exceptions.isInterrupted(e)) {
                    // The SDK would let parts in flight finish, which may take long.
                    threads.shutdownNow();
                    Thread.currentThread().interrupt();
                }
                throw e;
            }
        }
    }
}
