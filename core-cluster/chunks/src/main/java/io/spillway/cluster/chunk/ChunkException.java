package io.spillway.cluster.chunk;

import java.util.Objects;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.VolumeId;

/** A failure of a volume operation. */
public abstract sealed class ChunkException extends Exception {
    protected ChunkException(String message) {
        super(message);
    }

    protected ChunkException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the message, which is never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    /** Whether the chunk's bytes are gone, so that a retry cannot help. */
    public boolean isPermanent() {
        return this instanceof NoSuchChunk || this instanceof CorruptChunk || this instanceof VolumeLost;
    }

    /** The volume works and does not hold this chunk. */
    public static final class NoSuchChunk extends ChunkException {
        public NoSuchChunk(VolumeId volume, ChunkId chunk) {
            super("volume " + volume + " holds no chunk " + chunk);
        }
    }

    /** Stored bytes or attributes are not what was written. */
    public static final class CorruptChunk extends ChunkException {
        public CorruptChunk(VolumeId volume, ChunkId chunk, String what) {
            super("chunk " + chunk + " on volume " + volume + " is damaged: " + what);
        }
    }

    /** The volume is out of space. No partial chunk remains, and reads and deletes still work. */
    public static final class VolumeFull extends ChunkException {
        public VolumeFull(VolumeId volume, String what) {
            super("volume " + volume + " is full: " + what + "; free space on it or add a volume");
        }
    }

    /** The file system rejects writes; reads still work. */
    public static final class VolumeReadOnly extends ChunkException {
        public VolumeReadOnly(VolumeId volume, String where) {
            super("volume " + volume + " at " + where
                    + " is read-only; look for disk errors in the kernel's log, mount it writable and restart");
        }
    }

    /** The disk failed, or the volume was fenced because it had failed before. */
    public static final class VolumeFailed extends ChunkException {
        public VolumeFailed(VolumeId volume, String what) {
            super("volume " + volume + " failed: " + what);
        }

        public VolumeFailed(VolumeId volume, String what, Throwable cause) {
            super("volume " + volume + " failed: " + what, cause);
        }
    }

    /** The node has run out of read buffers. The volume itself is healthy. */
    public static final class TooManyReads extends ChunkException {
        public TooManyReads() {
            super("too many concurrent reads; try again later");
        }
    }

    /** The volume was declared lost, or was missing when the node was restored. */
    public static final class VolumeLost extends ChunkException {
        public VolumeLost(VolumeId volume) {
            super("volume " + volume
                    + " was declared lost, or was lost with the former node, which was restored from backups;"
                    + " if the volume is found, configure it again");
        }
    }

    /** The volume is not opened: it is not this node's, not there, or its file system lacks what chunks need. */
    public static sealed class VolumeRefused extends ChunkException permits VolumeAbsent {
        public VolumeRefused(String message) {
            super(message);
        }

        public VolumeRefused(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The volume's disk is not there, or does not answer. */
    public static final class VolumeAbsent extends VolumeRefused {
        public VolumeAbsent(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
