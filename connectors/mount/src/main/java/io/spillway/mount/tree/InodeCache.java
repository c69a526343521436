package io.spillway.mount.tree;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
/**
 * Recently seen attributes. Each entry carries the time of its request, so a slow listing cannot undo a later local
 * change.
 */
final class InodeCache {
    static final Duration LIFETIME = Duration.ofSeconds(1);
    /** Programs such as find read a whole folder before they examine its entries. */
    static final Duration LARGE_FOLDER_LIFETIME = Duration.ofSeconds(10);
    static final int LARGE_FOLDER = 100;
    private static final long MAX_BYTES = 16 << 20;
    private static final int MAX_ENTRIES = 8_000;

    /** Oldest first. A frequency-based cache would refuse the entries of a listing just before their use. */
    private final SequencedMap<String, CachedInode> inodes = new LinkedHashMap<>();
    private long used;
    /** Storing the times below would double the requests of a create or rename, so only this mount shows them. */
    private final Map<String, Instant> folderWrites = leastRecentlyUsed(MAX_ENTRIES);
    private final Map<String, Instant> renames = leastRecentlyUsed(MAX_ENTRIES);
    private long cleared = System.nanoTime();

    private record CachedInode(Optional<Inode> inode, long time, long expires) {}

    static <V> Map<String, V> leastRecentlyUsed(int limit) {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > limit;
            }
        };
    }

    /** An estimate of an entry's memory. */
    private static int bytes(String key, CachedInode seen) {
        int bytes = 500 + key.length();
        for (Map.Entry<String, String> entry : seen.inode.map(Inode::extra).orElse(Map.of()).entrySet()) {
            bytes += 100 + entry.getKey().length() + entry.getValue().length();
        }
        return bytes;
    }

    synchronized Optional<Inode> get(String key) {
        CachedInode seen = inodes.get(key);
        return seen == null || System.nanoTime() - seen.expires > 0 ? Optional.empty() : seen.inode;
    }

    /** @param time {@link System#nanoTime} before a read, or after a write */
    synchronized void put(String key, Optional<Inode> inode, long time, Duration lifetime) {
        CachedInode old = inodes.get(key);
        if (time - (old == null ? cleared : old.time) < 0) {
            return;
        }
        CachedInode seen = new CachedInode(inode, time, System.nanoTime() + lifetime.toNanos());
        inodes.putLast(key, seen);
        used += bytes(key, seen) - (old == null ? 0 : bytes(key, old));
        while (used > MAX_BYTES) {
            Map.Entry<String, CachedInode> oldest = inodes.pollFirstEntry();
            used -= bytes(oldest.getKey(), oldest.getValue());
        }
    }

    synchronized void clear() {
        inodes.clear();
        used = 0;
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
        Inode inode = stored.isFolder() && written.isAfter(stored.status().changed())
                ? stored.written(0, written)
                : stored;
        Instant renamed = renames.getOrDefault(key, Instant.MIN);
        return renamed.isAfter(inode.status().changed()) ? inode.changedAt(renamed) : inode;
    }
}
