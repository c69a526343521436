package io.spillway.cluster.erasure;

import java.time.Duration;

import io.spillway.cluster.chunk.BlockBuffers;
/** Separate pools, because a server-side copy or a conversion holds buffers for reading while it waits for those for writing. */
public record StripeBuffers(BlockBuffers reading, BlockBuffers writing) {
    /** @param each the size of each pool, in cells; memory is allocated on first use */
    public StripeBuffers(int each, Duration timeout) {
        this(new BlockBuffers(each, timeout), new BlockBuffers(each, timeout));
    }
}
