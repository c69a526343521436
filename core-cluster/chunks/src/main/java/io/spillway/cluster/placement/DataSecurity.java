package io.spillway.cluster.placement;

import java.util.Optional;

import io.spillway.cluster.api.location.ErasureCode;
/** A redundancy scheme: replication or erasure coding. */
public sealed interface DataSecurity {
    /** How many volumes a metachunk needs. */
    int volumes();

    /** Returns the minimum number of volumes that a write needs. Repair adds the rest later. */
    int writeQuorum();

    /** Returns the erasure code; empty for replication. */
    default Optional<ErasureCode> code() {
        return this instanceof Erasure(ErasureCode code) ? Optional.of(code) : Optional.empty();
    }

    /** Returns how many replicas or fragments a read needs. */
    default int minFilesToRead() {
        return code().map(ErasureCode::data).orElse(1);
    }

    /** The most files that one of several nodes should hold. */
    default int maxFilesPerNode() {
        return code().map(ErasureCode::parity).orElse(1);
    }

    /** Stores a full replica on each of {@code count} distinct volumes. */
    record Copies(int count) implements DataSecurity {
        /** More copies than this cost more than they protect; erasure codes are for that. */
        public static final int MAX_COPIES = 8;

        public Copies {
            if (count < 1 || count > MAX_COPIES) {
                throw new IllegalArgumentException("copies(" + count + ") is not legal: use copies(1) to copies("
                        + MAX_COPIES
                        + ")");
            }
        }

        @Override
        public int volumes() {
            return count;
        }

        /** A replicated write needs at least two replicas, so that it survives the loss of a node. */
        @Override
        public int writeQuorum() {
            return count == 1 ? 1 : Math.max(2, count - 1);
        }

        @Override
        public String toString() {
            return "copies(" + count + ")";
        }
    }

    /** Data and parity fragments, each on its own volume. */
    record Erasure(ErasureCode erasure) implements DataSecurity {
        @Override
        public int volumes() {
            return erasure.fragments();
        }

        @Override
        public int writeQuorum() {
            return erasure.data() + 1;
        }

        @Override
        public String toString() {
            return "erasure(" + erasure + ")";
        }
    }
}
