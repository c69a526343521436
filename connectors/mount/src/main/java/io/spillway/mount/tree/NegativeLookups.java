package io.spillway.mount.tree;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.spillway.mount.s3.Bucket;
import io.spillway.transfer.folder.ForeignEntry;

/**
 * Saves the lookup that precedes each create. While a program fills a folder, one listing tells which names are free.
 * In other folders the store is asked about every unknown name, so another client's new file is found at once.
 */
final class NegativeLookups {
    private static final long LIFETIME = TimeUnit.SECONDS.toNanos(5);
    /** A folder counts as being filled after this many creates without a pause. */
    private static final int MIN_CREATES = 4;
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(500);
    /** A listing of this many names costs about as much as one lookup. */
    private static final int NAMES_PER_LOOKUP = 50;
    private static final int MAX_NAMES = 50_000;
    private static final int MAX_FOLDERS = 8;

    private final Bucket bucket;
    private final Map<String, Folder> folders = Collections.synchronizedMap(InodeCache.leastRecentlyUsed(MAX_FOLDERS));

    NegativeLookups(Bucket bucket) {
        this.bucket = bucket;
    }

    boolean isAbsent(String key) throws IOException {
        Folder folder = folders.get(Tree.parent(key));
        return folder != null && folder.lacks(key);
    }

    void created(String key) {
        folders.computeIfAbsent(Tree.parent(key), _ -> new Folder()).created(key);
    }

    void exists(String key) {
        Folder folder = folders.get(Tree.parent(key));
        if (folder != null) {
            folder.add(key);
        }
    }

    void clear() {
        folders.clear();
    }

    private final class Folder {
        /** Hashes of keys that exist or existed. A collision costs only a lookup. */
        private final Set<Integer> hashes = new HashSet<>();
        private long validUntil = System.nanoTime();
        private long lastCreate = System.nanoTime();
        private int creates;
        private int createsBeforeListing = MIN_CREATES;

        synchronized void add(String key) {
            if (hashes.size() < MAX_NAMES) {
                hashes.add(key.hashCode());
            }
        }

        synchronized void created(String key) {
            add(key);
            if (System.nanoTime() - lastCreate > PAUSE) {
                creates = 0;
            }
            creates++;
            lastCreate = System.nanoTime();
        }

        synchronized boolean lacks(String key) throws IOException {
            long now = System.nanoTime();
            if (now - lastCreate > PAUSE || hashes.size() == MAX_NAMES) {
                return false;
            }
            if (now - validUntil >= 0 && creates >= createsBeforeListing) {
                list(Tree.prefix(Tree.parent(key)));
            }
            return now - validUntil < 0 && hashes.size() < MAX_NAMES && !hashes.contains(key.hashCode());
        }

        /** Gives up once the listing has cost more than the lookups that it would have saved. */
        private void list(String prefix) throws IOException {
            long start = System.nanoTime();
            String token = "";
            int listed = 0;
            do {
                Bucket.Page<String> page = bucket.keys(prefix, token, Bucket.PAGE_SIZE);
                page.items().forEach(key -> add(Tree.withoutSlash(key)));
                page.items().forEach(key -> add(ForeignEntry.plainName(key)));
                listed += page.items().size();
                token = page.next();
            } while (!token.isEmpty() && listed < MAX_NAMES && listed / NAMES_PER_LOOKUP < creates);
            validUntil = token.isEmpty() ? start + LIFETIME : start;
            createsBeforeListing = MIN_CREATES + 2 * listed / NAMES_PER_LOOKUP;
            creates = 0;
        }
    }
}
