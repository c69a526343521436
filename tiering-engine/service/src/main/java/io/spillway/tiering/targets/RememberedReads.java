package io.spillway.tiering.targets;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tiering.keys.WrappedKey;

/**
 * Answers each of a restore's opening requests once, so that they can be started early and need not be repeated. These
 * are listings, and reads of the owner marker and the key files. It forgets them and passes everything on as soon as a
 * backup is opened or anything is written, because later requests must notice changes.
 */
final class RememberedReads extends ForwardingCloudStore {
    /** An operator who hesitates at the confirmation gets fresh answers. */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);
    /** Bounds the memory, since the listing of the backups may have many pages. */
    private static final int MAX_ANSWERS = 200;

    private final Map<Object, CompletableFuture<Object>> answers = new ConcurrentHashMap<>();
    private final long begun = System.nanoTime();
    private volatile boolean ended;

    private record ListRequest(String prefix, ListCursor after, int limit) {}

    private interface Request {
        Object send() throws CloudException;
    }

    RememberedReads(CloudStore store) {
        super(store);
    }

    /** Passes all further requests on. */
    void forget() {
        ended = true;
        answers.clear();
    }

    private boolean isRemembering() {
        return !ended && System.nanoTime() - begun < MAX_AGE.toNanos() && answers.size() < MAX_ANSWERS;
    }

    private Object remember(Object question, Request request) throws CloudException {
        var own = new CompletableFuture<>();
        CompletableFuture<Object> earlier = answers.putIfAbsent(question, own);
        if (earlier != null) {
            try {
                return earlier.join();
            } catch (CancellationException _) {
                return request.send();
            }
        }
        try {
            Object answer = request.send();
            own.complete(answer);
            return answer;
        } finally {
            // A failure is not remembered: each caller meets its own.
            own.cancel(false);
        }
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return isRemembering()
                ? (Listing) remember(new ListRequest(prefix, after, limit), () -> super.list(prefix, after, limit))
                : super.list(prefix, after, limit);
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        if (BackupName.of(ref.key()).isPresent()) {
            forget();
        }
        if (!isRemembering() || !range.equals(ReadRange.WHOLE) || !isMarkerOrKey(ref.key())) {
            return super.open(ref, range);
        }
        return remember(ref, () -> readIfSmall(ref)) instanceof ByteBuffer bytes
                ? new Remembered(bytes.duplicate())
                : super.open(ref, range);
    }

    private static boolean isMarkerOrKey(CloudKey key) {
        return key.equals(TargetOwnership.MARKER) || ClusterFolders.of(key)
                .filter(cluster -> key.value().startsWith(WrappedKey.folder(cluster))).isPresent();
    }

    private Object readIfSmall(CloudRef ref) throws CloudException {
        try (CloudContent content = super.open(ref, ReadRange.WHOLE)) {
            if (content.length() > WrappedKey.MAX_BYTES) {
                return content.length();
            }
            // The spare byte makes the read go on to the end, where some stores verify the content.
            ByteBuffer bytes = ByteBuffer.allocate((int) content.length() + 1);
            boolean _ = content.fill(bytes);
            return bytes.flip();
        }
    }

    private record Remembered(ByteBuffer bytes) implements CloudContent {
        @Override
        public long length() {
            return bytes.limit();
        }

        @Override
        public int read(ByteBuffer target) {
            if (!bytes.hasRemaining()) {
                return -1;
            }
            int count = Math.min(bytes.remaining(), target.remaining());
            target.put(bytes.slice().limit(count));
            bytes.position(bytes.position() + count);
            return count;
        }

        @Override
        public void close() {}
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        forget();
        return super.put(key, source, condition, journal);
    }
}
