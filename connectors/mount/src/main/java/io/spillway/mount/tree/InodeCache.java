package io.spillway.mount.tree;

import java.util.LinkedHashMap;
import java.util.Map;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
/** Recently seen attributes. Each entry carries the time of its request, so a slow listing cannot undo a later local change. */
final class InodeCache {
    private static final long LIFETIME = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ENTRIES = 8_000;

    private final Map<String, Seen> inodes = leastRecentlyUsed(MAX_ENTRIES);
    /** Storing the times below would double the requests of a create or rename, so only this mount shows them. */
    private final Map<String, Instant> folderWrites = leastRecentlyUsed(MAX_ENTRIES);
    private final Map<String, Instant> renames = leastRecentlyUsed(MAX_ENTRIES);
    private long cleared = System.nanoTime();

    private record Seen(Optional<Inode> inode, long time) {}

    static <V> Map<String, V> leastRecentlyUsed(int limit) {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > limit;
            }
        };
    }

    synchronized Optional<Inode> get(String key) {
        Seen seen = inodes.get(key);
        return seen == null || System.nanoTime() - seen.time > LIFETIME ? Optional.empty() : seen.inode;
    }

    /** @param time {@link System#nanoTime} before a read, or after a write */
    synchronized void put(String key, Optional<Inode> inode, long time) {
        if (time - cleared >= 0) {
            inodes.merge(key, new Seen(inode, time), (old, seen) -> time - old.time >= 0 ? seen : old);
        }
    }

    synchronized void clear() {
        inodes.clear();
        cleared = System.nanoTime();
    }

    synchronized void folderWritten(String key) {
        folderWrites.put(key, Instant.now());
    }

    synchronized void renamed(String key) {
        folderWrites.remove(key);
        renames.put(key, Instant.now());
    }

    synchronized Inode withLocalTimes(String key, Inode stored) {
        Instant written = folderWrites.getOrDefault(key, Instant.MIN);
        Inode inode = stored.isFolder() && written.isAfter(stored.status().changed()) ? stored.written(0, written) : stored;
        Instant renamed = renames.getOrDefault(key, Instant.MIN);
        return renamed.isAfter(inode.status().changed()) ? inode.changedAt(renamed) : inode;
    }
}
