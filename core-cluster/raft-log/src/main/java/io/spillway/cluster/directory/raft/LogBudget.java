package io.spillway.cluster.directory.raft;

import java.util.IdentityHashMap;

/** The heap that the logs of all groups on a node share for Ratis' index of their entries. */
final class LogBudget {
    /** A quarter of the heap, at about 150 bytes for each entry. */
    static final LogBudget NODE = new LogBudget(Runtime.getRuntime().maxMemory() / 4 / 150);

    private final long maxEntries;
    private final IdentityHashMap<Object, Long> lengths = new IdentityHashMap<>();

    LogBudget(long maxEntries) {
        this.maxEntries = maxEntries;
    }

    /** Records a log's length. Once the budget is spent, the logs with more than an equal share must shrink. */
    synchronized boolean mayGrow(Object log, long entries) {
        lengths.put(log, entries);
        return entries < maxEntries / lengths.size()
                || lengths.values().stream().mapToLong(Long::longValue).sum() < maxEntries;
    }

    synchronized void release(Object log) {
        lengths.remove(log);
    }
}
