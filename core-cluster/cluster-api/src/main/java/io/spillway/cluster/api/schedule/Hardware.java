package io.spillway.cluster.api.schedule;

/**
 * Describes the hardware by which pools and caches are sized. The launcher derives the heap from the machine's memory.
 *
 * @param heap the maximum heap size, in bytes
 */
public record Hardware(int cores, long heap) {
    public static Hardware detect() {
        return new Hardware(Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns a pool size of one per two cores, within the bounds. The heap also limits it, because a container may
     * have many cores and little memory.
     */
    public int poolSize(int min, int max, int heapMibEach) {
        return Math.clamp(Math.min(cores / 2, (heap >> 20) / heapMibEach), min, max);
    }
}
