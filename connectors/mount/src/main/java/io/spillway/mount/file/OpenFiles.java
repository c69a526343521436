package io.spillway.mount.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.s3.RangeReader;
import io.spillway.mount.tree.Inode;
import io.spillway.mount.tree.Tree;
import io.spillway.transfer.folder.FileMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/**
 * The open files of a mount, by descriptor and by key. libfuse runs no operation on a path while that path or a parent
 * is being renamed or removed. This object's lock guards only the tables, and is never held during a request.
 */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);

    private final Bucket bucket;
    private final Tree tree;
    private final BlockCache cache;
    private final Map<String, OpenFile> byKey = new ConcurrentHashMap<>();
    private final Map<Long, Descriptor> descriptors = new ConcurrentHashMap<>();
    private long lastId;

    public OpenFiles(Bucket bucket, Tree tree, BlockCache cache) {
        this.bucket = bucket;
        this.tree = tree;
        this.cache = cache;
    }

    public record Descriptor(long id, OpenFile file, RangeReader reader, boolean writable) {
        public int read(long offset, ByteBuffer into) throws IOException {
            return file.read(reader, offset, into);
        }
    }

    public Descriptor get(long id) {
        return Objects.requireNonNull(descriptors.get(id));
    }

    public Optional<OpenFile> find(String key) {
        return Optional.ofNullable(byKey.get(key)).filter(file -> !file.isConflicted());
    }

    /** Sends no request: the first commit creates the object. */
    public Descriptor create(String key, Inode inode) {
        return register(key,
                new Tree.Head(inode, Map.of("content-type", FileMetadata.contentType(key, inode.status()))), true);
    }

    /** @param invalidate runs if the kernel's attributes of the file may be outdated */
    public Descriptor open(String key, boolean writable, Runnable invalidate) throws IOException {
        Optional<Descriptor> shared = share(key, writable);
        if (shared.isEmpty()) {
            Descriptor first = register(key, tree.revalidate(key), writable);
            invalidate.run();
            return first;
        }
        OpenFile file = shared.get().file;
        try {
            file.revalidate();
            return shared.get();
        } catch (IOException e) {
            release(shared.get());
            if (e instanceof ErrnoException stale && stale.isConflict()) {
                // Earlier descriptors keep the old ETag, so that their writes cannot overwrite the new version.
                byKey.remove(key, file);
                return open(key, writable, invalidate);
            }
            throw e;
        }
    }

    private synchronized Optional<Descriptor> share(String key, boolean writable) {
        return find(key).map(file -> {
            file.references++;
            Descriptor descriptor = new Descriptor(++lastId, file, new RangeReader(bucket), writable);
            descriptors.put(descriptor.id, descriptor);
            return descriptor;
        });
    }

    private synchronized Descriptor register(String key, Tree.Head head, boolean writable) {
        if (find(key).isEmpty()) {
            byKey.put(key, new OpenFile(bucket, tree, cache, key, head));
        }
        return share(key, writable).orElseThrow();
    }

    /** Releases a descriptor, and stores any data that was written through a memory mapping after the close. */
    public void release(Descriptor descriptor) throws IOException {
        descriptor.reader.close();
        try {
            if (descriptor.writable) {
                descriptor.file.sync();
            }
        } finally {
            if (unregister(descriptor)) {
                descriptor.file.discard();
            }
        }
    }

    private synchronized boolean unregister(Descriptor descriptor) {
        descriptors.remove(descriptor.id);
        if (--descriptor.file.references > 0) {
            return false;
        }
        byKey.remove(descriptor.file.key(), descriptor.file);
        return true;
    }

    public void write(OpenFile file, long offset, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            try {
                bytes.position(bytes.position() + file.write(offset + bytes.position(), bytes));
            } catch (BlockCache.FullException _) {
                freeCache(file);
            }
        }
    }

    /** Commits the file with the most blocks early, if nothing else frees one. The caller must hold no file's lock. */
    private void freeCache(OpenFile writer) throws IOException {
        all().forEach(OpenFile::trim);
        List<OpenFile> candidates = new ArrayList<>(all().toList());
        IOException failure = null;
        while (cache.isFull() && !candidates.isEmpty()) {
            OpenFile largest = Collections.max(candidates, Comparator.comparingInt(OpenFile::cachedBlocks));
            candidates.remove(largest);
            try {
                largest.commitEarly(largest.equals(writer));
                largest.trim();
            } catch (IOException e) {
                // Another file's error recurs at its own close.
                if (largest.equals(writer)) {
                    throw e;
                }
                failure = e;
            }
        }
        if (failure != null && cache.isFull()) {
            throw failure;
        }
    }

    private Stream<OpenFile> all() {
        return descriptors.values().stream().map(Descriptor::file).distinct();
    }

    /** The keys in a folder that a listing of the store does not have yet. */
    public Set<String> unstored(String folder) {
        return byKey.values().stream().filter(file -> !file.inode().isStored()).map(OpenFile::key)
                .filter(key -> Tree.parent(key).equals(folder)).collect(Collectors.toSet());
    }

    /** An unlinked file counts too: without its folder, libfuse would pass a null path, which jfuse cannot take. */
    public void requireNoneIn(String folder) throws ErrnoException {
        if (all().anyMatch(file -> file.key().startsWith(Tree.prefix(folder)))) {
            throw new ErrnoException(Errno.ENOTEMPTY);
        }
    }

    /** Renames a file or folder, and the open files with it. */
    public void rename(String from, String to, String expected) throws IOException {
        List<OpenFile> affected = all()
                .filter(file -> file.key().equals(from) || file.key().startsWith(Tree.prefix(from))).toList();
        Optional<OpenFile> open = find(from);
        if (open.isPresent()) {
            open.get().rename(to, expected);
            byKey.put(to, open.get());
            byKey.remove(from);
        } else if (tree.get(from).isFolder()) {
            requireNoneIn(to);
            for (OpenFile file : affected) {
                file.commit();
            }
            tree.renameFolder(from, to);
        } else {
            var _ = tree.renameFile(from, to, expected);
        }
        for (OpenFile file : affected) {
            String old = file.key();
            if (!old.equals(to)) {
                file.moved(to + old.substring(from.length()));
                if (byKey.remove(old, file)) {
                    byKey.put(file.key(), file);
                }
            }
        }
    }

    /** Returns whether every file was stored. */
    public boolean syncAll() {
        boolean stored = true;
        for (OpenFile file : all().toList()) {
            try {
                file.sync();
            } catch (IOException e) {
                LOG.error("The last changes to {} were not stored under that name: {}", file.key(), e.toString());
                stored = false;
            }
        }
        return stored;
    }
}
