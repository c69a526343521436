package io.spillway.tier.read;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.location.RemoteChunks.RemoteBytes;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.line.Line;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.pack.BlockTable;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import org.jspecify.annotations.Nullable;

/**
 * Reads remote metachunks through the cloud port. It checks the target's identity, and reads exactly the generation
 * that the pointer names.
 */
public final class CloudRemoteChunks implements RemoteChunks {
    /** The retry delay for faults that an operator must correct. */
    private static final Duration OPERATOR_RETRY_DELAY = Duration.ofMinutes(1);

    /** Block tables are cached because a large metachunk is read in many ranges. The table for 64 MiB takes 1 KiB. */
    private static final int MAX_CACHED_TABLES = 512;

    private final ReadableTargets targets;
    private final CorruptionListener corruption;

    private final Cache<RemoteCopy, CompletableFuture<Optional<BlockTable>>> tables = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED_TABLES)
            .executor(Runnable::run).build();

    /** Is called on the reader's thread when a remote copy has failed its checksums. */
    @FunctionalInterface
    public interface CorruptionListener {
        void onCorruptRead(ContainerRef bucket, VersionId version, RemoteCopy copy);
    }

    public CloudRemoteChunks(ReadableTargets targets) {
        this(targets, (_, _, _) -> {});
    }

    public CloudRemoteChunks(ReadableTargets targets, CorruptionListener corruption) {
        this.targets = targets;
        this.corruption = corruption;
    }

    @Override
    public void reportDamage(ContainerRef bucket, VersionId version, RemoteCopy copy,
            ObjectStoreException.Damaged damage) {
        // A missing pack has an alarm of its own, which ends when the pack is back.
        if (Stream.<Throwable>iterate(damage, Objects::nonNull, Throwable::getCause).noneMatch(
                cause -> cause instanceof CloudException.NotFound
                        || cause instanceof CloudException.PreconditionFailed)) {
            corruption.onCorruptRead(bucket, version, copy);
        }
    }

    @Override
    public RemoteBytes open(RemoteCopy copy, ByteRange range) throws ObjectStoreException {
        return open(copy, range, UnaryOperator.identity());
    }

    @Override
    public void readEach(List<RemoteCopy> copies, ObjIntConsumer<byte[]> receiver) throws ObjectStoreException {
        for (List<Integer> indexes : IntStream.range(0, copies.size()).boxed().collect(Collectors
                .groupingBy(index -> List.of(copies.get(index).target(), copies.get(index).fingerprint()))).values()) {
            RemoteCopy first = copies.get(indexes.getFirst());
            ReadableTarget target = target(first);
            try {
                var _ = new BatchReader(target.reader(), target.keys(), target.identity().prefix()).read(
                        indexes.stream().map(copies::get).toList(),
                        (index, clear) -> {
                            byte[] bytes = new byte[Math.toIntExact(copies.get(indexes.get(index)).length())];
                            if (clear.readNBytes(bytes, 0, bytes.length) == bytes.length) {
                                receiver.accept(bytes, indexes.get(index));
                            }
                        });
            } catch (CloudException e) {
                throw translateException(first, e);
            } catch (IOException e) {
                throw new ObjectStoreException.Unavailable("the read was interrupted", Duration.ofSeconds(1), e);
            }
        }
    }

    @Override
    public Span openSpanUpTo(RemoteCopy last) {
        return new Span() {
            private @Nullable SpanReader span;

            @Override
            public RemoteBytes open(RemoteCopy copy, ByteRange range) throws ObjectStoreException {
                if (span == null) {
                    ReadableTarget target = target(last);
                    span = new SpanReader(target.reader(),
                            DecryptingReader.storedRange(toCloudRef(target, last).key(), PackEntry.of(last)).end());
                }
                SpanReader shared = span;
                return CloudRemoteChunks.this.open(copy, range, _ -> shared);
            }

            @Override
            public void close() {
                if (span != null) {
                    span.close();
                }
            }
        };
    }

    @Override
    public Optional<Line> line(RemoteCopy copy) {
        try {
            ReadableTarget target = target(copy);
            return target.reader().line().isEmpty()
                    || PackName.of(toCloudRef(target, copy).key()).flatMap(PackName::keyId)
                            .filter(id -> target.keys().find(id).isEmpty()).isPresent()
                                    ? Optional.empty()
                                    : target.reader().line();
        } catch (ObjectStoreException _) {
            // The direct read reports it.
            return Optional.empty();
        }
    }

    private RemoteBytes open(RemoteCopy copy, ByteRange range, UnaryOperator<CloudReader> through)
            throws ObjectStoreException {
        if (range.end() > copy.length()) {
            throw new IllegalArgumentException(range + " is outside a metachunk of " + copy.length() + " bytes");
        }
        ReadableTarget target = target(copy);
        CloudRef ref = toCloudRef(target, copy);
        DecryptingReader reader = new DecryptingReader(through.apply(target.reader()), target.keys());
        StoredRangeOpener stored = part -> new ResumingBytes(reader, copy, ref, part);
        try {
            return copy.stored() == copy.length() ? stored.open(range) : openCompressed(copy, range, stored);
        } catch (ObjectStoreException.Unavailable e) {
            throw PackName.of(ref.key()).flatMap(PackName::keyId).filter(target.keys()::isDestroyed).isPresent()
                    ? new ObjectStoreException.Shredded(e)
                    : e;
        }
    }

    /**
     * Encrypted blocks are small and authenticated with their position, so they verify any range. Compressed blocks are
     * too large for that.
     */
    @Override
    public boolean checksRanges(RemoteCopy copy) {
        try {
            return copy.stored() == copy.length()
                    && DecryptingReader.isEncryptedPack(toCloudRef(target(copy), copy).key());
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    /** Opens a range of the bytes that a metachunk takes in its pack. */
    private interface StoredRangeOpener {
        RemoteBytes open(ByteRange range) throws ObjectStoreException;
    }

    private RemoteBytes openCompressed(RemoteCopy copy, ByteRange range, StoredRangeOpener stored)
            throws ObjectStoreException {
        if (range.length() == copy.length()) {
            RemoteBytes all = stored.open(new ByteRange(0, copy.stored()));
            try {
                return new CompressedBytes(copy, range, CompressedBytes.readTable(copy, all), all,
                        () -> invalidateTable(copy));
            } catch (ObjectStoreException e) {
                all.close();
                throw e;
            }
        }
        BlockTable table = loadBlockTable(copy, stored);
        int first = (int) (range.offset() / Pack.BLOCK_BYTES);
        long begin = table.start(first);
        long end = table.start((int) ((range.end() + Pack.BLOCK_BYTES - 1) / Pack.BLOCK_BYTES));
        return new CompressedBytes(copy, range, table, stored.open(new ByteRange(begin, Math.max(0, end - begin))),
                () -> invalidateTable(copy));
    }

    private void invalidateTable(RemoteCopy copy) {
        tables.invalidate(copy);
    }

    /** Returns a metachunk's block table, fetching it unless it is cached. */
    private BlockTable loadBlockTable(RemoteCopy copy, StoredRangeOpener stored) throws ObjectStoreException {
        int lengths = BlockTable.tableBytes(copy.length());
        var own = new CompletableFuture<Optional<BlockTable>>();
        // The concurrent ranges of one metachunk wait for one request.
        var other = lengths > 0 ? tables.asMap().putIfAbsent(copy, own) : null;
        Optional<BlockTable> known = other == null ? Optional.empty() : other.join();
        if (known.isPresent()) {
            return known.get();
        }
        try (RemoteBytes head = stored.open(new ByteRange(0, lengths))) {
            BlockTable table = CompressedBytes.readTable(copy, head);
            own.complete(Optional.of(table));
            return table;
        } finally {
            if (own.complete(Optional.empty())) {
                tables.asMap().remove(copy, own);
            }
        }
    }

    private ReadableTarget target(RemoteCopy copy) throws ObjectStoreException {
        ReadableTarget target = targets.find(copy.target()).orElseThrow(() -> new ObjectStoreException.Unavailable(
                "the bytes are in target " + copy.target() + ", which this node does not have; add it",
                OPERATOR_RETRY_DELAY));
        if (!target.identity().is(copy.fingerprint())) {
            throw new ObjectStoreException.Unavailable("target " + copy.target()
                    + " now points to a different location than the one that holds this object; restore its"
                    + " previous settings",
                    OPERATOR_RETRY_DELAY);
        }
        return target;
    }

    @Override
    public boolean needsRestore(RemoteCopy copy) throws ObjectStoreException {
        Optional<ArchiveRestores> restores = target(copy).restores();
        try {
            return restores.isPresent() && restores.get().isNeeded(copy);
        } catch (ObjectStoreException.Unavailable _) {
            // Let the client restore a pair's archived mirror while the other mirror is unavailable.
            return true;
        }
    }

    @Override
    public Optional<Restoration> restoration(RemoteCopy copy) {
        return targets.find(copy.target()).flatMap(ReadableTarget::restores).flatMap(known -> known.find(copy));
    }

    @Override
    public Optional<Restoration> restore(RemoteCopy copy, int days, Speed speed) throws ObjectStoreException {
        Optional<ArchiveRestores> restores = target(copy).restores();
        return restores.isPresent()
                ? restores.get().requestRestore(copy, days, speed)
                : RemoteChunks.super.restore(copy, days, speed);
    }

    private static CloudRef toCloudRef(ReadableTarget target, RemoteCopy copy) throws ObjectStoreException {
        String prefix = target.identity().prefix();
        if (!copy.key().startsWith(prefix)) {
            throw new ObjectStoreException.Damaged(
                    "the pointer to " + copy.key() + " does not lie under the prefix of target " + copy.target())
                    .inTarget(copy.target());
        }
        return new CloudRef(new CloudKey(copy.key().substring(prefix.length())),
                Generation.Exact.of(copy.version(), copy.etag().orElse("")));
    }

    /** Maps an unreachable target to an unavailable error, and a missing or changed object to damage. */
    private static ObjectStoreException translateException(RemoteCopy copy, CloudException e) {
        String where = "target " + copy.target() + ": ";
        return switch (e) {
            case CloudException.NotFound _,CloudException.PreconditionFailed _,CloudException.Corrupt _ ->
                new ObjectStoreException.Damaged(
                        where + "object " + copy.key() + " is missing or was replaced", e).inTarget(copy.target());
            case CloudException.Archived archived -> new ObjectStoreException.Archived(
                    "the bytes are in an archive class of target " + copy.target()
                            + " and have to be restored before they are read",
                    archived);
            case CloudException.Unavailable away ->
                new ObjectStoreException.Unavailable(where + away.getMessage(), away.retryAfter(), away)
                        .inTarget(copy.target());
            case CloudException.AccessDenied _,CloudException.Refused _,CloudException.OutcomeUnknown _ ->
                new ObjectStoreException.Unavailable(where + e.getMessage(), OPERATOR_RETRY_DELAY,
                        e).inTarget(copy.target());
        };
    }

    /** Reads a range of a remote object, and resumes a few times if the connection breaks. */
    private static final class ResumingBytes implements RemoteBytes {
        /** A connection may break once in a while; a target that breaks each of them is out of reach. */
        private static final int MAX_RESUMES = 2;

        private final DecryptingReader reader;
        private final RemoteCopy copy;
        private final CloudRef ref;
        private final long end;
        private long position;
        private int resumeCount;
        private @Nullable CloudContent content;

        /** Opens the range eagerly, so that an outage is reported before the first byte. */
        ResumingBytes(DecryptingReader reader, RemoteCopy copy, CloudRef ref, ByteRange range)
                throws ObjectStoreException {
            this.reader = reader;
            this.copy = copy;
            this.ref = ref;
            this.position = range.offset();
            this.end = range.end();
            if (position < end) {
                open();
            }
        }

        @Override
        public int read(ByteBuffer target) throws ObjectStoreException {

            while (position < end) {
                CloudContent open = content == null ? open() : content;
                try {
                    int read = open.read(target);
                    if (read < 0) {
                        throw new ObjectStoreException.Damaged("target " + copy.target() + ": object " + copy.key()
                                + " ended " + (end - position) + " bytes early").inTarget(copy.target());
                    }
                    position += read;
                    return read;
                } catch (CloudException.Unavailable e) {
                    close();
                    if (++resumeCount > MAX_RESUMES) {
                        throw translateException(copy, e);
                    }
                } catch (CloudException e) {
                    throw translateException(copy, e);
                }
            }
            return -1;
        }

        @Override
        public boolean retryFromMirror(long bytes) throws ObjectStoreException {
            CloudContent open = content;
            try {
                boolean other = open != null && open.again(bytes);
                position -= other ? bytes : 0;
                return other;
            } catch (CloudException e) {
                throw translateException(copy, e);
            }
        }

        private CloudContent open() throws ObjectStoreException {
            try {
                CloudContent opened = reader.open(ref, PackEntry.of(copy),
                        new ReadRange.Part(position, end - position));
                content = opened;
                return opened;
            } catch (CloudException e) {
                throw translateException(copy, e);
            }
        }

        @Override
        public void close() {
            CloudContent open = content;
            if (open != null) {
                content = null;
                open.close();
            }
        }
    }
}
