package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.conscience.Conscience.SuspectMetachunk;
import io.spillway.cluster.conscience.Conscience.VolumeFault;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.tiered.TieredObject;
import io.spillway.cluster.tiered.TieredRead;
import io.spillway.cluster.tiered.TieredReads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of one version, metachunk by metachunk. The rows are fetched a page at a time, since an object of 5 TiB
 * has 80,000 of them. When no copy of a metachunk serves, the same version is resolved once more: it may have moved.
 */
final class StoredContent implements ObjectContent {
    /** A page of rows is about 80 KiB and covers 4 GiB. */
    private static final int PAGE_SIZE = 64;

    private static final Logger LOG = LoggerFactory.getLogger(StoredContent.class);

    private final LocalNode node;
    private final ContainerRef container;
    private final ObjectStat stat;
    /** The stored size, to which ranges refer. */
    private final long size;
    private final Deque<Metachunk> upcoming = new ArrayDeque<>();
    /** The whole current page of metachunks, including those already read. */
    private List<Metachunk> rows = List.of();
    private long position;
    private long end;
    private @Nullable Metachunk metachunk;
    private @Nullable MetachunkReader reader;
    private BiFunction<RemoteCopy, Long, Optional<TieredRead>> tieredReads = (_, _) -> Optional.empty();
    private BooleanSupplier isCached = () -> false;
    private Optional<TieredRead> tiered = Optional.empty();
    private @Nullable LongConsumer firstReadListener;
    private boolean byKey;
    private boolean ignoresLocalCopies;

    private StoredContent(LocalNode node, ContainerRef container, ObjectStat stat) {
        this.node = node;
        this.container = container;
        this.stat = stat;
        size = Envelope.storedSize(stat);
        end = size;
    }

    /** The content, or none if the version has gone since it was resolved. */
    static Optional<StoredContent> open(LocalNode node, ContainerRef container, ObjectStat stat)
            throws ObjectStoreException {
        StoredContent content = new StoredContent(node, container, stat);
        if (stat.size() == 0) {
            return Optional.of(content);
        }
        node.reads().add(content);
        boolean whole = false;
        try {
            whole = content.loadNextPage();
        } finally {
            if (!whole) {
                content.close();
            }
        }
        return whole ? Optional.of(content) : Optional.empty();
    }

    /** Reads data in far targets by concurrent ranges, with the read-ahead and cache that this principal gets. */
    StoredContent withTieredReads(TieredReads reads, Principal principal) {
        TieredObject object = new TieredObject(container, stat.ref().key(), stat.version(), size);
        isCached = () -> reads.isCached(object);
        tieredReads = (copy, until) -> reads.open(principal, object, copy, until,
                at -> new MetachunkReader(node, at));
        return this;
    }

    /**
     * Records that the caller named no version, and so should request the key again if this version is deleted during
     * the read.
     */
    void markRequestedByKey() {
        byKey = true;
    }

    void ignoreLocalCopies() {
        ignoresLocalCopies = true;
    }

    static Optional<Metachunk> withoutLocalCopy(Metachunk row) {
        return row.location().remoteCopy()
                .map(copy -> new Metachunk(row.index(), row.offset(), row.length(), row.blocks(),
                        new Location.Remote(copy)));
    }

    /** Registers a listener for the offset of the first read. */
    void onFirstRead(LongConsumer listener) {
        firstReadListener = listener;
    }

    @Override
    public ObjectStat stat() {
        return stat;
    }

    @Override
    public Optional<String> target() {
        return !upcoming.isEmpty() && upcoming.getFirst().location() instanceof Location.Remote(RemoteCopy copy)
                && !isCached.getAsBoolean()
                        ? Optional.of(copy.target())
                        : Optional.empty();
    }

    @Override
    public void select(ByteRange range) {
        if (range.end() > size) {
            throw new IllegalArgumentException("bytes " + range.offset() + " to " + range.end() + " of " + stat.ref()
                    + ", which has " + size);
        }
        position = range.offset();
        end = range.end();
    }

    @Override
    public int read(ByteBuffer target) throws ObjectStoreException {
        if (position == end) {
            return -1;
        }
        Metachunk at = seek();
        int read = readAt(at, target);
        advance(at, read);
        return read;
    }

    @Override
    public Optional<VerifiedRegion> nextFileRegion() throws ObjectStoreException {
        if (position == end) {
            return Optional.empty();
        }
        Metachunk at = seek();
        if (at.location() instanceof Location.Remote) {
            return Optional.empty();
        }
        int wanted = (int) (Math.min(end, end(at)) - position);
        Optional<VerifiedRegion> stretch = reader(at).stretch(position - at.offset(), wanted);
        if (stretch.isPresent()) {
            advance(at, stretch.get());
        }
        return stretch;
    }

    private void advance(Metachunk at, VerifiedRegion stretch) throws ObjectStoreException {
        try {
            advance(at, stretch.length());
        } catch (ObjectStoreException e) {
            stretch.close();
            throw e;
        }
    }

    private void advance(Metachunk at, int bytes) throws ObjectStoreException {
        position += bytes;
        if (position == end(at)) {
            finishMetachunk();
        }
    }

    private int readAt(Metachunk at, ByteBuffer target) throws ObjectStoreException {
        try {
            return readOnce(at, target);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
            Metachunk again = resolveAgain();
            if (again.location().equals(at.location())) {
                if (e instanceof ObjectStoreException.Damaged damage) {
                    at.location().remoteCopy()
                            .ifPresent(copy -> node.remote().reportDamage(container, stat.version(), copy, damage));
                }
                throw e;
            }
            return readOnce(again, target);
        }
    }

    private int readOnce(Metachunk at, ByteBuffer target) throws ObjectStoreException {
        if (reader == null && at.location() instanceof Location.Remote(RemoteCopy copy)) {
            tiered = tiered.or(() -> tieredReads.apply(copy, end));
            if (tiered.isPresent()) {
                return tiered.get().read(at, copy, position, target);
            }
        }
        closeTiered();
        long last = Math.min(end, end(at));
        int wanted = (int) (last - position);
        return reader(at).read(position - at.offset(), wanted, last - at.offset(), target);
    }

    private MetachunkReader reader(Metachunk at) {
        MetachunkReader open = reader;
        if (open == null) {
            open = new MetachunkReader(node, at);
            reader = open;
            if (open.isInlineDamaged()) {
                LOG.error(
                        "{}: the bytes that the file of bucket {} holds at {} fail their checksum; the disk, or what"
                                + " wrote to it, has changed them",
                        stat.ref(), container, at.offset());
            }
        }
        return open;
    }

    /** The metachunk that holds the next byte. */
    private Metachunk seek() throws ObjectStoreException {
        if (firstReadListener != null) {
            firstReadListener.accept(position);
            firstReadListener = null;
        }
        Metachunk at = metachunk;
        while (at == null || position >= end(at)) {
            finishMetachunk();
            if (upcoming.isEmpty() && !loadNextPage()) {
                throw byKey
                        ? new ObjectStoreException.Unavailable(
                                ObjectRef.current(stat.ref().container(), stat.ref().key())
                                        + " was overwritten or deleted during the read",
                                Duration.ofSeconds(1))
                        : new ObjectStoreException.NoSuchVersion(stat.ref());
            }
            at = upcoming.removeFirst();
            if (ignoresLocalCopies) {
                at = withoutLocalCopy(at).orElseThrow(() -> new ObjectStoreException.NoSuchVersion(stat.ref()));
            }
            metachunk = at;
        }
        return at;
    }

    /**
     * Loads the next page of metachunks. Returns false if the version was deleted, and throws if only its metachunk
     * rows are missing.
     */
    private boolean loadNextPage() throws ObjectStoreException {
        upcoming.clear();
        upcoming.addAll(queryMetachunks());
        if (upcoming.isEmpty() && node.directory().findIncludingExpired(container, stat.ref().key(), stat.version())
                .isPresent()) {
            throw new ObjectStoreException.Damaged("the file of bucket " + container
                    + " is damaged: it has lost where the bytes of " + stat.ref() + " are");
        }
        return !upcoming.isEmpty();
    }

    /** Queries under the lock, so that {@link #pinnedMetachunks} includes the result of a running query. */
    private synchronized List<Metachunk> queryMetachunks() throws ObjectStoreException {
        rows = List.of();
        rows = node.directory().metachunks(container, stat.version(), position, PAGE_SIZE);
        return rows;
    }

    /** Returns the metachunks whose files this reader may open without another query. */
    synchronized List<Metachunk> pinnedMetachunks() {
        return rows;
    }

    /** Looks up the current metachunk's location again, and reports replicas that are really missing. */
    private Metachunk resolveAgain() throws ObjectStoreException {
        closeTiered();
        finishMetachunk();
        upcoming.clear();
        return seek();
    }

    private void finishMetachunk() throws ObjectStoreException {
        MetachunkReader open = reader;
        reader = null;
        Metachunk left = metachunk;
        metachunk = null;
        if (open != null) {
            open.close();
            if (left != null && !open.missingReplicas().isEmpty()) {
                reportMissing(left, open.missingReplicas());
            }
            if (left != null && (open.isDamaged() || !open.missingReplicas().isEmpty())) {
                node.conscience().reportSuspect(new SuspectMetachunk(container, stat.version().value(), left.index()));
            }
        }
    }

    /** A copy that is missing because its bytes were released or deleted meanwhile is no fault. */
    private void reportMissing(Metachunk left, List<ChunkReplica> missing) throws ObjectStoreException {
        for (Metachunk now : node.directory().metachunks(container, stat.version(), left.offset(), 1)) {
            List<ChunkReplica> named = LocalReplicas.of(now.location());
            missing.stream().filter(named::contains)
                    .forEach(replica -> node.conscience().reportFault(replica.volume(), VolumeFault.MISSING_CHUNK));
        }
    }

    private static long end(Metachunk metachunk) {
        return metachunk.offset() + metachunk.length();
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
        closeTiered();
        node.reads().remove(this);
    }

    private void closeTiered() {
        tiered.ifPresent(TieredRead::close);
        tiered = Optional.empty();
    }
}
