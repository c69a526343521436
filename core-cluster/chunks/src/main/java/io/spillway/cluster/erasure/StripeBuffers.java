package io.spillway.cluster.erasure;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.BlockBuffers;

/**
 * Separate pools, because a server-side copy or a conversion holds buffers for reading while it waits for those for
 * writing.
 *
 * @param hanging reads that were given up and still hold a buffer, by volume; new readers avoid those volumes, which
 *     bounds them
 */
public record StripeBuffers(BlockBuffers reading, BlockBuffers writing, Map<VolumeId, Integer> hanging) {
    /** @param each the size of each pool, in cells; memory is allocated on first use */
    public StripeBuffers(int each, Duration timeout) {
        this(new BlockBuffers(each, timeout), new BlockBuffers(each, timeout), new ConcurrentHashMap<>());
    }
}
