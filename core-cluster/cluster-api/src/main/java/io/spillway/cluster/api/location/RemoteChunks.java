package io.spillway.cluster.api.location;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.line.Line;

/**
 * Reads metachunks whose bytes are in a cloud target. The adapter asks the target named in the copy, if it still has
 * the copy's fingerprint, for the exact version or entity tag; retries and budgets are its own. The store checks every
 * block that it gets against the directory's checksums, but for short ranges where it {@link #checksRanges}.
 */
public interface RemoteChunks {

    /** Reads over one connection and fetches nothing ahead, for a caller that stops before the end of its range. */
    RequestContext.Principal STREAMING = new RequestContext.Principal.SystemPrincipal("streaming");
    /** The reader of a node without targets, whose reads all fail. */
    RemoteChunks NONE = (copy, _) -> {
        throw new ObjectStoreException.Unavailable("the bytes are in target " + copy.target()
                + ", and this node has no targets; configure it, or ask a node that has it", Duration.ofMinutes(1));
    };

    /**
     * Opens a range of a metachunk, counted from the metachunk's first byte.
     *
     * @throws ObjectStoreException.Unavailable if the target is out of reach
     * @throws ObjectStoreException.Archived if the bytes have to be restored first
     * @throws ObjectStoreException.Damaged if the target is reached and has no such object
     */
    RemoteBytes open(RemoteCopy copy, ByteRange range) throws ObjectStoreException;

    /**
     * Whether the adapter checks every byte of this copy itself, so that a short range need not be widened to the
     * store's blocks.
     */
    default boolean checksRanges(RemoteCopy copy) {
        return false;
    }

    /**
     * The line to the copy's target. Empty if its reads must be neither cached nor fetched ahead: the target is a
     * folder or is missing, or the copy's key was destroyed.
     */
    default Optional<Line> line(RemoteCopy copy) {
        return Optional.empty();
    }

    /**
     * Reads many small metachunks whole, with one request for each run of neighbours in a pack. A copy that is not
     * delivered has to be {@linkplain #open opened}, which reports the cause.
     *
     * @param receiver gets the unverified bytes and the index of a copy, concurrently and only during this call
     * @throws ObjectStoreException.Unavailable if a target is out of reach
     */
    default void readEach(List<RemoteCopy> copies, ObjIntConsumer<byte[]> receiver) throws ObjectStoreException {}

    /** Reports that a read has failed because the remote copy, its last resort, is damaged. It throws nothing. */
    default void reportDamage(ContainerRef bucket, VersionId version, RemoteCopy copy,
            ObjectStoreException.Damaged damage) {}

    /** Reads neighbours in one pack by one request, which ends with this metachunk. */
    default Span openSpanUpTo(RemoteCopy last) {
        return this::open;
    }

    /** Opens metachunks in the order of their pack, one at a time. */
    @FunctionalInterface
    interface Span extends AutoCloseable {
        RemoteBytes open(RemoteCopy copy, ByteRange range) throws ObjectStoreException;

        @Override
        default void close() {}
    }

    /**
     * Whether data that is mirrored in two targets needs an archive restore now, because the directly readable target
     * may be lost. False for data in one target, whose storage class decides.
     */
    default boolean needsRestore(RemoteCopy copy) throws ObjectStoreException {
        return false;
    }

    /** Returns the {@link ArchivedObjects#restoration} of the remote object that holds the copy. */
    default Optional<Restoration> restoration(RemoteCopy copy) {
        return Optional.empty();
    }

    /** Requests a {@link ArchivedObjects#restore} of the remote object that holds the copy. */
    default Optional<Restoration> restore(RemoteCopy copy, int days, Speed speed) throws ObjectStoreException {
        throw new ObjectStoreException.Unavailable("this node restores nothing from target " + copy.target(),
                Duration.ofMinutes(1));
    }

    /** The bytes of a range, in order. A range that ends short is an error, never an early end. */
    interface RemoteBytes extends AutoCloseable {
        /** Reads at least one byte into the buffer, or returns -1 at the end of the range. */
        int read(ByteBuffer target) throws ObjectStoreException;

        /**
         * Rewinds over the last bytes, which are corrupt, and continues from a mirror. Returns false if there is none;
         * the caller must then stop reading.
         */
        default boolean retryFromMirror(long bytes) throws ObjectStoreException {
            return false;
        }

        @Override
        void close();
    }
}
