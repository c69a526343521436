package io.spillway.appliance.node;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
/**
 * Keeps the heap below twice its live data. The serial collector lets the old generation grow to its maximum before it collects it, and
 * has no soft limit, so a large maximum would fill with garbage.
 */
public final class HeapTrimmer {
    /** Less garbage is not worth a pause. */
    private static final long LEAST_GARBAGE = 32 << 20;
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private HeapTrimmer() {}

    /** Runs until the process ends. Does nothing under other collectors. */
    public static void start() {
        ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getName().equals("Tenured Gen"))
                .forEach(old -> Thread.ofPlatform().daemon().name("heap-trimmer").start(() -> watch(old)));
    }

    private static void watch(MemoryPoolMXBean old) {
        while (true) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            long live = old.getCollectionUsage().getUsed();
            if (old.getUsage().getUsed() - live > Math.max(live * 3 / 4, LEAST_GARBAGE)) {
                System.gc();
            }
        }
    }
}
