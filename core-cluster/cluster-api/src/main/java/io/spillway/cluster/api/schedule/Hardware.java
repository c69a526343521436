package io.spillway.cluster.api.schedule;

/**
 * What pools and caches are sized by. The launcher derives the heap from the machine's memory.
 *
 * @param heap the maximum, in bytes
 */
public record Hardware(int cores, long heap) {
    public static Hardware here() {
        return new Hardware(Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());
    }

    /** One for every two cores, within the bounds. A container may have many cores and little memory, so the heap limits it too. */
    public int scale(int least, int most, int heapMibEach) {
        return Math.clamp(Math.min(cores / 2, (heap >> 20) / heapMibEach), least, most);
    }
}
