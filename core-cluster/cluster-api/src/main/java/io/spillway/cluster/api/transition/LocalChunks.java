package io.spillway.cluster.api.transition;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;

/** Verifies versions on local volumes, and writes recalled data to them. */
public interface LocalChunks {
    /**
     * Reads and verifies the whole version from local volumes only. Call it before giving up remote data, because a
     * pointer does not show that the data is readable.
     *
     * @return whether all data is present and passes its checksums
     * @throws ObjectStoreException.NoSuchVersion if the generation is no longer the object's
     */
    boolean isIntact(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Reads small versions whole from local volumes, each block checked.
     *
     * @return the bytes of each version, unless it is gone, has several metachunks, or cannot be read here now
     */
    Map<Generation, byte[]> read(ContainerRef container, List<Generation> versions);

    /**
     * Whether some of the version's data was only local, and was lost with a node that has been restored. It reads no
     * chunk.
     */
    boolean isLost(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Whether some of the version's local bytes were on volumes that are lost, while a target has them. It reads no
     * chunk.
     */
    boolean needsRefetch(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Returns whether each metachunk of a local version has its files, and whether its first MiB is intact.
     *
     * @throws ObjectStoreException.Unavailable if a volume is offline
     */
    boolean passesSample(ContainerRef container, Generation generation) throws ObjectStoreException;

    /** Why the volumes cannot serve a version. */
    enum Fault {
        /** The volumes or the node that held the data are lost. */
        GONE,
        /** A scrub or a read has found its last copy damaged. */
        DAMAGED
    }

    /** Whether {@link #faults} can find anything. It reads no bucket. */
    boolean mayHaveFaults();

    /**
     * Returns the known faults of these versions' local data, whether or not a target has the data. It reads no chunk.
     */
    Map<VersionId, Fault> faults(ContainerRef container, List<Generation> versions) throws ObjectStoreException;

    /** The volumes that were abandoned, or did not come with a restore. */
    Set<VolumeId> lostVolumes();

    /**
     * Begins a local write for the chunks of this version, durably, so that what a crash leaves of it is swept as any
     * other write's. It is over with the intent that names it: {@code Recalled} makes its chunks the version's, and
     * {@code Abandoned} makes them garbage, each in the commit that says so.
     *
     * @return the write id for {@link TransitionState.Planned#fetch}
     * @throws ObjectStoreException.NoSuchVersion if the generation is no longer the object's
     */
    String beginWrite(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Writes the bytes of a version that is one metachunk as its storage policy asks, compares them with the stored
     * length and digest, and returns when every replica is synced.
     *
     * @param bytes exactly the version's; an {@link IOException} of the source passes through, and nothing is kept
     * @throws ObjectStoreException.Damaged if the bytes are not those that the directory knows
     */
    List<ChunkReplica> store(ContainerRef container, Generation generation, String writeId, ObjectSource bytes)
            throws ObjectStoreException, IOException;

    /**
     * Works like {@link #store} for one of several metachunks. The write records the chunks, because an intent could
     * not list those of a large version. Staging a metachunk again turns its earlier chunks into garbage.
     *
     * @param metachunk its index in the version, from 0
     */
    void stage(ContainerRef container, Generation generation, String writeId, int metachunk, ObjectSource bytes)
            throws ObjectStoreException, IOException;

    /** Begins to write small versions. If they are never committed, the orphan sweep deletes their files. */
    BatchWrite beginBatch(ContainerRef container, List<Generation> versions) throws ObjectStoreException;

    /** Writes recalled versions of one metachunk each, inline or as their storage policies ask. Not thread-safe. */
    interface BatchWrite extends AutoCloseable {
        /**
         * Reads and writes a version, without waiting for the disk.
         *
         * @throws IOException if the stream fails or is not the version's data, or no volume takes it; nothing is kept
         */
        void add(Intent intent, InputStream bytes, long length) throws IOException;

        /** Waits for the disks, and returns the copies that are durable. */
        List<Transitions.LocalCopy> sync();

        @Override
        void close();
    }
}
