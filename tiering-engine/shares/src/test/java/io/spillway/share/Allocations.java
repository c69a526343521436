package io.spillway.share;

import java.lang.management.ManagementFactory;

import com.sun.management.ThreadMXBean;

/** Java cannot count system calls or hashes, but each one allocates the same objects, whatever the machine's load. */
public final class Allocations {
    public interface Work {
        void run() throws Exception;
    }

    private Allocations() {}

    /** Runs the work twice, and returns the bytes that the second run has allocated. */
    public static long countBytesOfRepeat(Work work) throws Exception {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
