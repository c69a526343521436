package io.spillway.cloud.api.timeout;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.line.timeout.CallTimeout;

/** Applies timeouts to a store's calls. A call that timed out may still take effect. */
public class TimeLimitedCloudStore extends ForwardingCloudStore {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);

    private final CallTimeout shortTimeout;
    private final CallTimeout longTimeout;

    /** @param longTimeout for calls whose duration grows with the size or number of objects */
    public TimeLimitedCloudStore(CloudStore store, CallTimeout shortTimeout, CallTimeout longTimeout) {
        super(store);
        this.shortTimeout = shortTimeout;
        this.longTimeout = longTimeout;
    }

    /** Whether a call that timed out is still running. */
    public boolean hasHungCall() {
        return shortTimeout.hasAbandonedCalls() || longTimeout.hasAbandonedCalls();
    }

    private static <T> T callWithTimeout(CallTimeout timeout, CallTimeout.Call<T, CloudException> call)
            throws CloudException {
        try {
            return CallTimeout.isTimed() ? call.invoke() : timeout.call(call, CloudException.class);
        } catch (TimeoutException e) {
            throw unavailable(e);
        }
    }

    static CloudException unavailable(TimeoutException e) {
        return new CloudException.Unavailable(String.valueOf(e.getMessage()), RETRY_AFTER, e);
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return CallTimeout.isTimed()
                ? super.open(ref, range)
                : TimeLimitedContent.open(shortTimeout, () -> super.open(ref, range), () -> {});
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        if (CallTimeout.isTimed()) {
            return super.put(key, source, condition, journal);
        }
        CompletableFuture<StoredObject> put;
        try {
            put = longTimeout.begin(() -> {
                try {
                    return super.put(key, source, condition, journal);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (TimeoutException e) {
            throw unavailable(e);
        }
        try {
            return longTimeout.await(put, CloudException.class);
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } catch (TimeoutException e) {
            throw new CloudException.OutcomeUnknown(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        return callWithTimeout(shortTimeout, super::capabilities);
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        return callWithTimeout(shortTimeout, super::inspect);
    }

    @Override
    public Optional<Room> room() throws CloudException {
        return callWithTimeout(shortTimeout, super::room);
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return callWithTimeout(longTimeout, () -> super.stat(ref));
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return callWithTimeout(shortTimeout, () -> super.recorded(ref));
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return callWithTimeout(longTimeout, () -> super.list(prefix, after, limit));
    }

    @Override
    public Optional<String> undeleteAdvice(CloudKey key) throws CloudException {
        return callWithTimeout(shortTimeout, () -> super.undeleteAdvice(key));
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return callWithTimeout(longTimeout, () -> super.uploads(prefix, after, limit));
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        return callWithTimeout(longTimeout, () -> super.delete(refs));
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        UploadId _ = callWithTimeout(longTimeout, () -> {
            super.cancel(upload);
            return upload;
        });
    }
}
