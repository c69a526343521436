package io.spillway.mount.tree;

/** Notices a program that visits the files of a folder in order, so that one listing can replace its next lookups. */
final class SequentialLookupDetector {
    private static final int LOOKUPS_BEFORE_LISTING = 6;
    private static final int PREFETCH_ENTRIES = 32;

    private String last = "";
    private long lastTime;
    private int inOrder;

    /** Counts a lookup that has found a file, and returns how many of the following entries are worth listing. */
    synchronized int recordLookup(String key, long nanos) {
        boolean follows = Tree.parent(key).equals(Tree.parent(last)) && key.compareTo(last) > 0
                && nanos - lastTime < InodeCache.LIFETIME.toNanos();
        inOrder = follows ? Math.min(LOOKUPS_BEFORE_LISTING, inOrder + 1) : 0;
        last = key;
        lastTime = nanos;
        return inOrder == LOOKUPS_BEFORE_LISTING ? PREFETCH_ENTRIES : 0;
    }
}
