package io.spillway.mount.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.s3.RangeReader;
import io.spillway.mount.tree.AttributeChange;
import io.spillway.mount.tree.Inode;
import io.spillway.mount.tree.Tree;
/** The state that all descriptors of one file share. Changes stay local until a commit stores the file as a whole. */
public final class OpenFile {
    private static final int MIN_READ_AHEAD = 128 << 10;
    /** The kernel has two windows of read-ahead in flight. */
    private static final int REORDER_BYTES = 2 << 20;
    private static final long REORDER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** libfuse renames a file to this when it is unlinked while open, and unlinks that name after the last close. */
    private static final Pattern HIDDEN = Pattern.compile("\\.fuse_hidden[0-9a-f]{16}");

    /** Guarded by {@link OpenFiles}. */
    int references;
    private final Tree tree;
    private final Contents contents;
    private final Publisher publisher;
    private volatile String key;
    private volatile Inode inode;
    /** The attributes without the unsynced changes. */
    private Inode synced;
    private volatile boolean dirty;
    /** The file lost a conflict, and now writes to its conflict copy. */
    private volatile boolean conflicted;
    private volatile boolean unlinked;
    /** The file needs a single PUT and did not fit the cache, so its truncated contents must not be stored. */
    private boolean overflowed;
    /** The current run of sequential writes. */
    private long runStart;
    private long runEnd;
    private long readEnd;

    OpenFile(Bucket bucket, Tree tree, BlockCache cache, String key, Tree.Head head) {
        this.tree = tree;
        this.key = key;
        inode = head.inode();
        synced = inode;
        dirty = !inode.isStored();
        contents = new Contents(bucket, cache, new RangeReader.Source(key, inode.etag(), inode.size()));
        publisher = new Publisher(bucket, tree, contents, head.headers());
    }

    public Inode inode() {
        return inode;
    }

    String key() {
        return key;
    }

    boolean isConflicted() {
        return conflicted;
    }

    public boolean isUnlinked() {
        return unlinked;
    }

    int cachedBlocks() {
        return contents.cachedBlocks();
    }

    /** Refreshes the attributes of a clean file. Fails with ESTALE if another client has replaced or deleted it. */
    synchronized void revalidate() throws IOException {
        if (dirty || conflicted) {
            return;
        }
        Inode stored = tree.revalidate(key).inode();
        if (!stored.etag().equals(contents.base().etag()) || contents.isTransformed()) {
            // Old blocks must not reach the kernel's page cache, which the new version shares.
            contents.evict(0, Long.MAX_VALUE);
            throw new ErrnoException(Errno.ESTALE);
        }
        inode = stored;
        synced = stored;
    }

    synchronized int read(RangeReader reader, long offset, ByteBuffer into) throws IOException {
        awaitEarlierReads(offset, into.remaining());
        int count = Math.clamp(inode.size() - offset, 0, into.remaining());
        reclaim(offset, offset + count);
        if (offset != readEnd && offset / BlockCache.BLOCK == readEnd / BlockCache.BLOCK) {
            // A program that seeks within a block, as a database does, would otherwise cost a request for each page.
            contents.load(offset, offset + count);
        }
        readEnd = offset + count;
        notifyAll();
        contents.read(reader, offset, into.slice(0, count));
        return count;
    }

    /** The kernel's read-ahead arrives on several threads. A request that overtakes another would restart the GET. */
    private void awaitEarlierReads(long offset, int count) {
        long deadline = System.nanoTime() + REORDER_NANOS;
        try {
            while (count >= MIN_READ_AHEAD && offset > readEnd && offset - readEnd <= REORDER_BYTES
                    && System.nanoTime() - deadline < 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Writes up to the end of a block, and returns the count. */
    synchronized int write(long offset, ByteBuffer bytes) throws IOException {
        int count = (int) Math.min(bytes.remaining(), BlockCache.BLOCK - offset % BlockCache.BLOCK);
        long end = offset + count;
        requireSize(end);
        reclaim(offset, end);
        if (!dirty && inode.size() <= PartUploads.MIN_PART) {
            // The commit sends a small file whole, and a conflict copy needs bytes that the store no longer has.
            contents.load(0, inode.size());
        }
        contents.write(offset, bytes.slice(bytes.position(), count));
        dirty = true;
        inode = inode.written(Math.max(inode.size(), end), Instant.now());
        runStart = offset == runEnd ? runStart : offset;
        runEnd = end;
        int part = PartUploads.partAt(offset);
        if (end == PartUploads.start(part + 1) && runStart <= PartUploads.start(part) && !unlinked) {
            publisher.sendAhead(part, inode);
        }
        return count;
    }

    public synchronized void truncate(long size) throws IOException {
        requireSize(size);
        reclaim(size, Long.MAX_VALUE);
        contents.truncate(size);
        overflowed &= size > 0;
        dirty = true;
        inode = inode.written(size, Instant.now());
    }

    private static void requireSize(long size) throws ErrnoException {
        if (size > PartUploads.MAX_FILE) {
            throw new ErrnoException(Errno.EFBIG);
        }
    }

    /** Makes a range that was sent ahead accessible again. */
    private void reclaim(long start, long end) throws IOException {
        if (publisher.holds(start, end)) {
            commit();
        }
    }

    public synchronized void change(AttributeChange change) throws IOException {
        reclaim(0, 0);
        if (dirty) {
            inode = change.applyTo(inode);
        } else {
            inode = tree.change(contents.base().key(), inode, change);
            synced = inode;
            contents.rebase(contents.base().key(), inode.etag(), inode.size());
        }
    }

    /** Returns once all changes are durable under the file's name. */
    public synchronized void sync() throws IOException {
        if (!unlinked) {
            commit();
        }
        if (conflicted) {
            throw new ErrnoException(Errno.ESTALE);
        }
    }

    /** Commits to free the cache, for a write to this file or to another. */
    synchronized void commitEarly(boolean ownWrite) throws IOException {
        if (publisher.needsSinglePut()) {
            overflowed |= ownWrite;
            throw overflow();
        }
        commit();
    }

    private ErrnoException overflow() {
        return new ErrnoException(Errno.ENOSPC,
                "a function checks uploads to " + key + ", so the whole file must fit the cache; raise --cache-size");
    }

    synchronized void commit() throws IOException {
        if (!dirty) {
            return;
        }
        if (overflowed) {
            throw overflow();
        }
        if (inode.isStored()) {
            // Another client's chmod keeps the ETag, so the write's condition would not notice it.
            tree.stored(contents.base().key(), contents.base().etag()).ifPresent(theirs -> {
                inode = inode.merge(synced, theirs);
                synced = theirs;
            });
        }
        try {
            publisher.publish(inode);
        } finally {
            conflicted = !contents.base().key().equals(key);
            tree.invalidate(key);
        }
        inode = inode.withEtag(contents.base().etag());
        synced = inode;
        if (!contents.isTransformed()) {
            tree.remember(contents.base().key(), inode);
        }
        dirty = false;
    }

    /** Frees the blocks that need no commit. */
    synchronized void trim() {
        publisher.drain();
        if (!dirty) {
            contents.evict(0, Long.MAX_VALUE);
        }
    }

    synchronized void rename(String to, String expected) throws IOException {
        boolean unlinking = HIDDEN.matcher(Tree.name(to)).matches();
        if (!unlinking || publisher.isUploading()) {
            commit();
        }
        if (conflicted) {
            // ESTALE would make the kernel retry, and rename the other client's file.
            throw new ErrnoException(Errno.EIO);
        }
        if (inode.isStored()) {
            inode = inode.withEtag(tree.renameFile(key, to, expected).apply(contents.base().etag()));
        }
        unlinked = unlinking;
        moved(to);
    }

    synchronized void moved(String to) {
        key = to;
        if (!conflicted) {
            contents.rebase(to, inode.etag(), contents.base().length());
        }
    }

    synchronized void discard() {
        publisher.abort();
        contents.evict(0, Long.MAX_VALUE);
        dirty = false;
    }
}
