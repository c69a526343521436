package io.spillway.cloud.api;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

/**
 * Where one put keeps the id of its upload, so that a later attempt resumes it and an abandoned one is cancelled.
 * The caller implements it on something durable; {@link InMemoryUploadJournal} serves where a crash may leave the
 * upload to the sweep.
 */
public interface UploadJournal {
    /** Called before the first part is sent; once it returns, the id outlives a crash. Replaces an earlier one. */
    void record(UploadId upload) throws IOException;

    /** The upload that was recorded and not cleared. */
    Optional<UploadId> find() throws IOException;

    /** Forgets the recorded upload, if any, once it has completed or is known to be gone. */
    void clear() throws IOException;

    /** A journal for uploads that are not resumed after a crash. */
    final class InMemoryUploadJournal implements UploadJournal {
        private final AtomicReference<@Nullable UploadId> upload = new AtomicReference<>();

        @Override
        public void record(UploadId started) {
            upload.set(started);
        }

        @Override
        public Optional<UploadId> find() {
            return Optional.ofNullable(upload.get());
        }

        @Override
        public void clear() {
            upload.set(null);
        }
    }

    /** An unfinished upload: the target's own id of it, and the key that it is for. */
    record UploadId(CloudKey key, String id) {
        public UploadId {
            if (id.isEmpty()) {
                throw new IllegalArgumentException("an empty upload id names nothing");
            }
        }
    }
}
