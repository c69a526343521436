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

/** Room on local volumes for bytes that come back from a target. */
public interface LocalChunks {
    /**
     * Reads the version whole from local volumes alone, each block checked, and keeps nothing. Asked before a remote copy
     * is given up: a pointer says where bytes should be, not that they can be read.
     *
     * @return whether every byte of it is there and in order
     * @throws ObjectStoreException.NoSuchVersion if the generation is no longer the object's
     */
    boolean holds(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Reads small versions whole from local volumes, each block checked.
     *
     * @return the bytes of each version, unless it is gone, has several metachunks, or cannot be read here now
     */
    Map<Generation, byte[]> read(ContainerRef container, List<Generation> versions);

    /**
     * Whether some of the version's bytes were here alone, and went with a node that was restored without them. Asks the
     * directory, and reads no chunk.
     */
    boolean isLost(ContainerRef container, Generation generation) throws ObjectStoreException;

    /** Whether some of the version's local bytes were on volumes that are lost, while a target has them. It reads no chunk. */
    boolean lacks(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Returns whether each metachunk of a local version has its files, and whether its first MiB is intact.
     *
     * @throws ObjectStoreException.Unavailable if a volume is offline
     */
    boolean passesSample(ContainerRef container, Generation generation) throws ObjectStoreException;

    /** Why the volumes cannot serve a version. */
    enum Fault {
        /** Its volumes or its node are lost. */
        GONE,
        /** A scrub or a read has found its last copy damaged. */
        DAMAGED
    }

    /** Whether {@link #faults} can find anything. It reads no bucket. */
    boolean mayHaveFaults();

    /** What is known against the local bytes of these versions, whether or not a target has them. It reads no chunk. */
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
    String begin(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Writes the bytes of a version that is one metachunk as its storage policy asks, compares them with the stored length
     * and digest, and returns when every replica is synced.
     *
     * @param bytes exactly the version's; an {@link IOException} of the source passes through, and nothing is kept
     * @throws ObjectStoreException.Damaged if the bytes are not those that the directory knows
     */
    List<ChunkReplica> store(ContainerRef container, Generation generation, String writeId, ObjectSource bytes)
            throws ObjectStoreException, IOException;

    /**
     * The same with one of several metachunks. The write remembers its chunks, since an intent could not name those of a
     * large version. One that is staged again takes the place of the former, whose chunks are garbage then.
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
