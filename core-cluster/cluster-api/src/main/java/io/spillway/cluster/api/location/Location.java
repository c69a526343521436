package io.spillway.cluster.api.location;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;

/** Where the bytes of a metachunk are. */
public sealed interface Location {
    /** Returns the copy in a target, whether or not there is a local one too. */
    default Optional<RemoteCopy> remoteCopy() {
        return switch (this) {
            case Remote(RemoteCopy copy) -> Optional.of(copy);
            case Both(var _, RemoteCopy copy) -> Optional.of(copy);
            case Near _ -> Optional.empty();
        };
    }

    /** A location on the premises, which can be read without a target. */
    sealed interface Near extends Location {}

    /**
     * On local volumes only: whole copies, or all fragments of an erasure code in order. A missing fragment behind
     * whole copies means that the write fell back to copies, and that repair should convert them to that fragment's
     * code.
     */
    record Local(List<ChunkReplica> replicas) implements Near {
        public Local {
            replicas = List.copyOf(replicas);
            if (replicas.isEmpty()) {
                throw new IllegalArgumentException("a local location names no replica");
            }
        }

        /** Returns the erasure code; empty for whole replicas. */
        public Optional<ErasureCode> code() {
            return replicas.getFirst().fragment().map(Fragment::code);
        }

        public int filesNeededToRead() {
            return code().map(ErasureCode::data).orElse(1);
        }

        /** Whether the files that pass the test are enough to read the metachunk. */
        public boolean survivesOn(Predicate<ChunkReplica> available) {
            return replicas.stream().filter(ChunkReplica::isMade).filter(available).count() >= filesNeededToRead();
        }
    }

    /** The data of a small object, which the directory stores beside its metadata. */
    record Inline(InlineBytes bytes) implements Near {}

    /** The data is only in a cloud target. */
    record Remote(RemoteCopy copy) implements Location {}

    /** The data is verified and committed in a target, and still has its local copy. */
    record Both(Near near, RemoteCopy copy) implements Location {}

    /**
     * The role of a chunk file in an erasure code.
     *
     * @param index from 0; the data fragments come first
     * @param checksums CRC32C of each cell of a parity fragment; empty for a data fragment, whose checksums are the
     *     metachunk's
     */
    record Fragment(ErasureCode code, int index, List<Integer> checksums) {
        public Fragment {
            checksums = List.copyOf(checksums);
        }
    }

    /**
     * One chunk file: its id and the volume that holds it.
     *
     * @param fragment empty for a whole copy
     */
    record ChunkReplica(ChunkId chunk, NodeId node, VolumeId volume, Optional<Fragment> fragment) {
        private static final UUID NONE = new UUID(0, 0);

        public ChunkReplica(ChunkId chunk, NodeId node, VolumeId volume) {
            this(chunk, node, volume, Optional.empty());
        }

        public ChunkReplica asFragment(Fragment role) {
            return new ChunkReplica(chunk, node, volume, Optional.of(role));
        }

        /** Returns the chunk file without its fragment role, as garbage notes and lists of open reads name it. */
        public ChunkReplica withoutFragment() {
            return fragment.isEmpty() ? this : new ChunkReplica(chunk, node, volume);
        }

        /**
         * Returns a placeholder for a replica that could not be written because too few nodes were up. Repair creates
         * it later.
         */
        public static ChunkReplica missing(ChunkId chunk) {
            return new ChunkReplica(chunk, new NodeId(NONE), new VolumeId(NONE));
        }

        /** Returns a placeholder for any file on a volume, for queries about that volume and its node. */
        public static ChunkReplica anyOn(NodeId node, VolumeId volume) {
            return new ChunkReplica(new ChunkId("0".repeat(32)), node, volume);
        }

        /** Whether the file was written, and is not the placeholder of a missing replica. */
        public boolean isMade() {
            return !volume.value().equals(NONE);
        }
    }

    /** The id of a chunk: 32 lower-case hex digits, never used twice. The chunk file's name is made of it. */
    record ChunkId(String value) {
        public ChunkId {
            HexId.requireValid("chunk id", value, 32);
        }

        @Override
        public String toString() {
            return value;
        }
    }

    /**
     * Where a metachunk's bytes are in a cloud target, whole, so that no configuration is needed to find them.
     *
     * @param target name of the target
     * @param fingerprint the target's identity when the bytes were written; a target with another identity is not asked
     * @param bucket the bucket, or for a directory target its path's name
     * @param key of the pack in the bucket
     * @param version the exact version id that the put answered; empty where the target has no versions
     * @param etag the provider's entity tag, used to ask for exactly these bytes where there are no versions
     * @param offset of the metachunk's first byte in the pack, from 0
     * @param length of the metachunk in bytes
     * @param stored bytes that it takes in the pack; another number than {@code length} if it is compressed
     */
    record RemoteCopy(String target, String fingerprint, String bucket, String key, Optional<String> version,
            Optional<String> etag, long offset, long length, long stored) {}
}
