package io.spillway.cluster.api.imports;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.SourceHistory;

/**
 * Writes that keep the history of another system. Versions of a key are ordered by their arrival, whatever their times,
 * so the oldest goes first. Policies and lifecycle rules see the true age at once. Quotas, permissions, events,
 * durability and errors are those of {@link ObjectWriter}.
 */
public interface ObjectImports {
    /** Stands for the access key in an import's requests. Background work yields to clients, but not to imports. */
    String ACCESS_KEY = "import";
    /** {@link #importRead} ignores a read that advances the last read by no more than this. */
    Duration READ_STEP = Duration.ofDays(1);

    /**
     * Stores a new current version of up to {@link SourceHistory#MAX_BYTES}. Its lock may hold a retention that is
     * over, and its source needs no checksum.
     *
     * @throws ObjectStoreException.WrongLength if the part sizes do not add up to the length of the body
     */
    ObjectStat importObject(RequestContext context, ObjectWriter.PutRequest request, SourceHistory history,
            ObjectSource source) throws ObjectStoreException, IOException;

    /**
     * Stores a new current version only in a target, which needs no local space. The version has no lock or parts, and
     * its source must know its length, which is not zero.
     *
     * @param source is read first, for the checksums
     * @param again yields the same bytes for the upload
     */
    ObjectStat importRemote(RequestContext context, ObjectWriter.PutRequest request, SourceHistory history,
            ObjectSource source, DirectObject.Content again, DirectObject target)
            throws ObjectStoreException, IOException;

    /** Begins a batch of small objects. The caller must be allowed to write every key of the bucket. */
    Batch beginBatch(RequestContext context, ContainerName container) throws ObjectStoreException;

    /**
     * Begins a batch whose objects are stored only in a pack. It takes objects without locks or parts, from sources
     * that know their length and announce no checksum. Below level 27, it takes only new keys.
     */
    Batch beginPack(RequestContext context, ContainerName container, DirectPack pack) throws ObjectStoreException;

    /**
     * Imports objects with distinct keys, which share their syncs and log commands. Each has its own condition, and is
     * stored or refused alone. Inline bodies stay in memory until the commit. For one thread.
     */
    interface Batch extends AutoCloseable {
        /**
         * Reads the source, and fails as {@link #importObject} does. A failure does not affect the other objects.
         *
         * @param withEncryption the batch's context, with this object's encryption
         */
        void add(RequestContext withEncryption, ObjectWriter.PutRequest request, SourceHistory history,
                ObjectSource source)
                throws ObjectStoreException, IOException;

        /**
         * Returns the keys that are now durable. The others were refused, and {@link #importObject} tells why. If this
         * throws, any of the objects may be stored.
         */
        Set<ObjectKey> commit() throws ObjectStoreException;

        /** Discards what is not committed. */
        @Override
        void close();
    }

    /**
     * Makes a delete marker with this time the latest version of its key.
     *
     * @return the id by which clients know the marker
     * @throws ObjectStoreException.WrongVersioning unless the container has versioning enabled
     */
    VersionId importMarker(RequestContext context, ContainerName container, ObjectKey key, Instant lastModified,
            ObjectWriter.WriteCondition condition)
            throws ObjectStoreException;

    /**
     * Advances the last read of a version to a read in the other system, in steps of a day. Ignores a version that is
     * gone.
     */
    void importRead(RequestContext context, ObjectRef version, Instant at) throws ObjectStoreException;

    /**
     * Sets {@link ImportedAttributes#CHANGE_TIME}, after a file was found to have a version's bytes still. It does
     * nothing below format level 27.
     */
    void importChangeTime(RequestContext context, ObjectRef version, String time) throws ObjectStoreException;
}
