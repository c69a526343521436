package io.spillway.appliance.node;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;

/**
 * Keeps the heap below twice its live data. The serial collector lets the old generation grow to its maximum before it
 * collects it, and has no soft limit, so a large maximum would fill with garbage.
 */
public final class HeapTrimmer {
    /** Less garbage is not worth a pause. */
    private static final long MIN_GARBAGE_BYTES = 24 << 20;
    /** An idle node has this much live data. Only data beyond it raises the allowance for garbage. */
    private static final long IDLE_LIVE_BYTES = 32 << 20;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** A node that has not filled its young generation for this long is idle. */
    private static final Duration IDLE_AFTER = Duration.ofSeconds(10);
    private static final long MIN_SHRINK_BYTES = 16 << 20;

    private HeapTrimmer() {}

    /** Runs until the process ends. Does nothing under other collectors. */
    public static void start() {
        ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getName().equals("Tenured Gen"))
                .forEach(old -> Thread.ofPlatform().daemon().name("heap-trimmer").start(() -> watch(old)));
    }

    private static void watch(MemoryPoolMXBean old) {
        long committed = old.getUsage().getCommitted();
        long collections = 0;
        long collectedAt = System.nanoTime();
        while (true) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            long live = old.getCollectionUsage().getUsed();
            if (old.getUsage().getUsed() - live > Math.max((live - IDLE_LIVE_BYTES) * 3 / 4, MIN_GARBAGE_BYTES)) {
                System.gc();
            }
            if (collections != collections()) {
                collections = collections();
                collectedAt = System.nanoTime();
            } else if (System.nanoTime() - collectedAt > IDLE_AFTER.toNanos()
                    && old.getUsage().getCommitted() - committed > MIN_SHRINK_BYTES) {
                shrink();
                committed = old.getUsage().getCommitted();
            }
        }
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
    }

    /**
     * Returns the heap that a burst of work has left behind to the system. Under load, so little headroom would cost
     * full collections.
     */
    private static void shrink() {
        HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        // In this order, the minimum never exceeds the maximum.
        List<VMOption> ratios = List.of(vm.getVMOption("MinHeapFreeRatio"), vm.getVMOption("MaxHeapFreeRatio"));
        ratios.forEach(ratio -> vm.setVMOption(ratio.getName(),
                Integer.toString(Math.min(10, Integer.parseInt(ratio.getValue())))));
        System.gc();
        ratios.reversed().forEach(ratio -> vm.setVMOption(ratio.getName(), ratio.getValue()));
    }
}
