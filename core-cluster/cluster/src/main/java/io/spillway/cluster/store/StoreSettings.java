package io.spillway.cluster.store;

import java.time.Duration;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.erasure.StripeBuffers;
import io.spillway.cluster.placement.StoragePolicies;

/**
 * The settings of a node's object store.
 *
 * @param metachunkBytes a multiple of 64 KiB, at most 64 MiB
 * @param inlineBytes the largest inline body; 0 for none, at most {@value #MAX_INLINE_BYTES}
 * @param longestRetention {@code store.max-retention}, which bounds the cost of a mistaken lock
 * @param readBuffers for reads of partial blocks, and for verifying zero-copy regions
 * @param writeBuffers one per running write
 */
public record StoreSettings(NodeId node, int metachunkBytes, int inlineBytes, StoragePolicies policies,
        ContainerCommand.Graces graces, Duration longestRetention, BlockBuffers readBuffers,
        BlockBuffers writeBuffers, StripeBuffers stripeBuffers) {
    /** Smaller metachunks would be mostly overhead, since each needs a file, attributes and a row. */
    private static final int METACHUNK_UNIT_BYTES = 64 << 10;

    /** Above about this size, a chunk file is cheaper. An inline body is one block, and easily fits a log entry. */
    public static final int MAX_INLINE_BYTES = 16 << 10;

    public StoreSettings {
        if (inlineBytes < 0 || inlineBytes > MAX_INLINE_BYTES) {
            throw new IllegalArgumentException("store.inline-max is 0 to 16 KiB, not " + inlineBytes + " bytes");
        }
        if (metachunkBytes < METACHUNK_UNIT_BYTES || metachunkBytes > ChunkVolume.MAX_CHUNK_BYTES
                || metachunkBytes % METACHUNK_UNIT_BYTES != 0) {
            throw new IllegalArgumentException("metachunk.size is a multiple of 64 KiB, at most 64 MiB, not "
                    + metachunkBytes + " bytes");
        }
    }
}
