package io.spillway.mount.tree;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;

import io.spillway.mount.s3.Body;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.s3.StoredObject;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.ForeignEntry;

/**
 * The stored files and folders under a prefix. Keys here have no final slash, though a folder's marker object does.
 * {@link Lookup} decides between objects that share a name.
 */
public final class Tree {
    /**
     * A hidden folder at the top for journals. Its marker holds the attributes of a bucket's root, which has no key.
     */
    static final String RESERVED = ".spillway-mount";
    public static final int MAX_NAME_BYTES = 255;
    public static final int MAX_KEY_BYTES = 1024;
    public static final int PATH_MAX = 4096;
    private static final int SET_GID = 02000;

    private final Bucket bucket;
    private final String root;
    private final String reserved;
    private final Inode.Owner owner;
    private final Inode implicitFolder;
    private final InodeCache cache = new InodeCache();
    private final SequentialLookupDetector lookups = new SequentialLookupDetector();
    private final NegativeLookups negatives;
    private final FolderRenames renames;
    private final Lookup lookup;

    /** @param owner of objects that name no owner */
    public Tree(Bucket bucket, String root, Inode.Owner owner) {
        this.bucket = bucket;
        this.root = root;
        this.owner = owner;
        reserved = prefix(root) + RESERVED;
        implicitFolder = Inode.fresh(FileStatus.FOLDER | 0755, owner, Instant.now());
        lookup = new Lookup(bucket);
        negatives = new NegativeLookups(bucket);
        renames = new FolderRenames(bucket, prefix(root));
    }

    public static String parent(String key) {
        return key.substring(0, Math.max(0, key.lastIndexOf('/')));
    }

    public static String name(String key) {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    public static String prefix(String folder) {
        return folder.isEmpty() ? "" : folder + "/";
    }

    static String withoutSlash(String key) {
        return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
    }

    private static String marker(String folder) {
        return (folder.isEmpty() ? RESERVED : folder) + "/";
    }

    /** The key of a path that starts with a slash. */
    public String key(String path) {
        return path.length() == 1 ? root : root.isEmpty() ? path.substring(1) : root + path;
    }

    public void resumeRenames() throws IOException {
        renames.resume();
    }

    public Optional<Inode> cached(String key) {
        return cache.get(key).map(inode -> cache.withLocalTimes(key, inode));
    }

    public Optional<Inode> find(String key) throws IOException {
        Optional<Inode> known = cached(key);
        if (known.isPresent() || key.equals(reserved) || !key.equals(root) && negatives.isAbsent(key)) {
            return known;
        }
        long start = System.nanoTime();
        Optional<Inode> found = key.equals(root)
                ? Optional.of(lookup.folder(marker(root)).map(this::toInode).orElse(implicitFolder))
                : lookup.find(key).map(this::toInode);
        cacheLookup(key, found, start);
        if (found.isPresent() && !found.get().isFolder()) {
            lookAhead(key, lookups.recordLookup(key, start));
        }
        return found.map(inode -> cache.withLocalTimes(key, inode));
    }

    /** Caches only files with content, since no folder of the same name can hide those. */
    private void lookAhead(String key, int entries) throws IOException {
        if (entries == 0) {
            return;
        }
        long start = System.nanoTime();
        try {
            for (StoredObject next : bucket.listAfter(prefix(parent(key)), key, entries)) {
                if (next.size() > 0 && !next.key().endsWith("/") && !next.key().equals(reserved)) {
                    cacheLookup(next.key(), Optional.of(toInode(next)), start);
                }
            }
        } catch (ErrnoException _) {
            // An access key may be limited to single names, which are then looked up one by one.
        }
    }

    public Inode get(String key) throws IOException {
        return find(key).orElseThrow(() -> new ErrnoException(Errno.ENOENT));
    }

    /** The key of the object behind a name, which differs for a link that rclone stored. */
    private String objectKey(String key, Optional<Inode> inode) throws IOException {
        return inode.filter(found -> found.status().type() == FileStatus.LINK
                && FileMetadata.readLinkTarget(found.extra()).isEmpty()).isPresent()
                        ? lookup.find(key).map(StoredObject::key).orElse(key)
                        : key;
    }

    private Inode toInode(StoredObject object) {
        return object.etag().equals(Bucket.ABSENT) ? implicitFolder : Inode.of(object, owner);
    }

    /** A file's attributes, and the headers that a rewrite keeps. */
    public record Head(Inode inode, Map<String, String> headers) {}

    /** Bypasses the cache. If the file is gone, ESTALE makes the kernel look its name up again. */
    public Head revalidate(String key) throws IOException {
        long start = System.nanoTime();
        Optional<Head> head = bucket.head(key)
                .map(object -> new Head(cache.withLocalTimes(key, toInode(object)), object.headers()));
        cacheLookup(key, head.map(Head::inode), start);
        return head.filter(found -> found.inode.status().type() == FileStatus.FILE)
                .orElseThrow(() -> new ErrnoException(Errno.ESTALE));
    }

    public String place(String key) throws IOException {
        return bucket.list(key, "", 1).items().stream()
                .filter(object -> object.key().equals(key) && !object.place().isEmpty())
                .findFirst().orElseThrow(() -> new ErrnoException(Errno.ENODATA)).place();
    }

    /** Lists a page of a folder into the cache, and returns the keys that are valid paths. */
    public Bucket.Page<String> list(String folder, String token) throws IOException {
        long start = System.nanoTime();
        Bucket.Page<StoredObject> page = bucket.list(prefix(folder), token, Bucket.PAGE_SIZE);
        Duration lifetime = page.items().size() < InodeCache.LARGE_FOLDER
                ? InodeCache.LIFETIME
                : InodeCache.LARGE_FOLDER_LIFETIME;
        NavigableSet<String> listed = new TreeSet<>(page.items().stream().map(StoredObject::key).toList());
        Set<String> keys = new LinkedHashSet<>();
        for (StoredObject item : page.items()) {
            String key = withoutSlash(item.key());
            Optional<ForeignEntry> foreign = item.foreign();
            String plain = foreign.map(ForeignEntry::name).orElse(key);
            if (foreign.isPresent()) {
                StoredObject winner = lookup.find(plain).orElse(item);
                if (winner.key().equals(item.key())) {
                    key = plain;
                } else if (foreign.get().isFolder()) {
                    continue;
                }
            }
            // A prefix that would sort after this page takes a request of its own.
            if (Lookup.isEmptyFile(item) && (listed.contains(marker(key))
                    ? foreign.isEmpty()
                    : !page.next().isEmpty()
                            && listed.last().startsWith(key) && lookup.folder(marker(key)).isPresent())) {
                continue;
            }
            if (key.length() > prefix(folder).length() && isValid(name(key)) && !key.equals(reserved)
                    && keys.add(key)) {
                cache.put(key, Optional.of(toInode(item)), start, lifetime);
                negatives.exists(key);
            }
        }
        return new Bucket.Page<>(List.copyOf(keys), page.next());
    }

    private static boolean isValid(String name) {
        return !name.equals(".") && !name.equals("..") && name.indexOf(0) < 0
                && (name.length() <= MAX_NAME_BYTES / 3 || FileNames.unescape(name).length <= MAX_NAME_BYTES);
    }

    private void cacheLookup(String key, Optional<Inode> inode, long time) {
        cache.put(key, inode, time, InodeCache.LIFETIME);
        if (inode.isPresent()) {
            negatives.exists(key);
        }
    }

    /** Records what this mount has just stored. */
    public void remember(String key, Inode inode) {
        cacheLookup(key, Optional.of(inode), System.nanoTime());
    }

    /** Makes the next lookup ask the store. */
    public void invalidate(String key) {
        cacheLookup(key, Optional.empty(), System.nanoTime());
        negatives.exists(key);
    }

    /** The attributes of a new entry, which is not yet stored. */
    public Inode prepare(String key, int mode, Inode.Owner creator) throws IOException {
        claim(key);
        FileStatus folder = get(parent(key)).status();
        return (folder.mode() & SET_GID) == 0
                ? Inode.fresh(mode, creator, Instant.now())
                : Inode.fresh((mode & FileStatus.TYPE) == FileStatus.FOLDER ? mode | SET_GID : mode,
                        new Inode.Owner(creator.uid(), folder.gid()), Instant.now());
    }

    private void claim(String key) throws ErrnoException {
        if (name(key).equals(RESERVED) || key.contains("/" + RESERVED + "/")) {
            throw new ErrnoException(Errno.EPERM);
        }
        negatives.created(key);
        cache.folderWritten(parent(key));
    }

    /** Stores a new folder, link or special file. */
    public Inode create(String key, Inode inode, byte[] contents) throws IOException {
        String object = inode.isFolder() ? marker(key) : key;
        String writeId = UUID.randomUUID().toString();
        Map<String, String> metadata = inode.metadata();
        metadata.put(Inode.WRITE_ID, writeId);
        Map<String, String> headers = Map.of("content-type", FileMetadata.contentType(key, inode.status()));
        String etag;
        invalidate(key);
        try {
            etag = bucket.put(object, Bucket.ABSENT, StoredObject.requestHeaders(headers, metadata), Body.of(contents));
        } catch (ErrnoException e) {
            if (!e.isConflict()) {
                throw e;
            }
            etag = bucket.receipt(object, Inode.WRITE_ID, writeId).orElseThrow(() -> new ErrnoException(Errno.EEXIST))
                    .etag();
        }
        remember(key, inode.withEtag(etag));
        return inode.withEtag(etag);
    }

    public void createLink(String key, Inode inode, byte[] target) throws IOException {
        Inode link = new Inode(inode.status(), inode.etag(), FileMetadata.writeLinkTarget(target));
        create(key, link.written(target.length, Instant.now()), target);
    }

    public byte[] readLink(String key) throws IOException {
        Optional<byte[]> copy = FileMetadata.readLinkTarget(get(key).extra());
        return copy.isPresent() ? copy.get() : bucket.get(objectKey(key, find(key)), PATH_MAX);
    }

    /** The attributes that the store has now; empty if the object was replaced or cannot be read. */
    public Optional<Inode> stored(String key, String etag) throws IOException {
        try {
            return bucket.head(key).filter(found -> found.etag().equals(etag)).map(this::toInode);
        } catch (ErrnoException _) {
            return Optional.empty();
        }
    }

    /** Fails with ESTALE if the object no longer has the ETag of {@code old}. */
    public Inode change(String key, Inode old, AttributeChange change) throws IOException {
        Inode inode = change.applyTo(old);
        if (!old.isStored()) {
            return create(key, inode, new byte[0]);
        }
        Map<String, String> set = inode.metadata();
        // A folder's modification time may so far be known only here.
        set.keySet().removeIf(name -> !change.entries().contains(name) && !name.equals(Inode.CTIME)
                && !(old.isFolder() && name.endsWith("mtime")));
        Set<String> removed = new HashSet<>(change.entries());
        removed.removeAll(set.keySet());
        invalidate(key);
        Inode stored = inode
                .withEtag(bucket.updateMetadata(old.isFolder() ? marker(key) : objectKey(key, Optional.of(old)),
                        old.etag(), set, removed));
        remember(key, stored);
        return stored;
    }

    public void unlink(String key) throws IOException {
        String object = objectKey(key, find(key));
        ensureParentMarker(key);
        bucket.delete(object);
        recordRemoval(key);
    }

    public void removeFolder(String key) throws IOException {
        requireEmpty(key);
        ensureParentMarker(key);
        bucket.delete(marker(key));
        removeForeignMarkers(key);
        recordRemoval(key);
    }

    private void removeForeignMarkers(String key) throws IOException {
        for (StoredObject marker : lookup.foreignMarkers(key)) {
            bucket.delete(marker.key());
        }
    }

    /** @see Bucket#rename */
    public UnaryOperator<String> renameFile(String from, String to, String expected) throws IOException {
        claim(to);
        ensureParentMarker(from);
        Optional<Inode> inode = find(from);
        String source = objectKey(from, inode);
        String destination = to + source.substring(from.length());
        String replaced = objectKey(to, cached(to));
        try {
            UnaryOperator<String> etags = bucket.rename(source, destination,
                    destination.equals(to) || destination.equals(replaced) ? expected : Bucket.ABSENT);
            if (!replaced.equals(destination) && expected.equals(Bucket.ANY)) {
                bucket.delete(replaced);
            }
            cacheLookup(to, inode.map(old -> old.withEtag(etags.apply(old.etag()))), System.nanoTime());
            cache.renamed(to);
            return etags;
        } catch (ErrnoException e) {
            invalidate(to);
            throw e.errno() == Errno.ESTALE && expected.equals(Bucket.ABSENT) ? new ErrnoException(Errno.EEXIST) : e;
        } finally {
            recordRemoval(from);
        }
    }

    public void renameFolder(String from, String to) throws IOException {
        requireEmpty(to);
        claim(to);
        ensureParentMarker(from);
        if (!get(from).isStored() && !lookup.foreignMarkers(from).isEmpty()) {
            create(from, get(from), new byte[0]);
        }
        try {
            renames.rename(prefix(from), prefix(to));
            removeForeignMarkers(from);
            cache.renamed(to);
            recordRemoval(from);
        } finally {
            cache.clear();
            negatives.clear();
        }
    }

    private void recordRemoval(String key) {
        invalidate(key);
        cache.folderWritten(parent(key));
    }

    private void requireEmpty(String folder) throws IOException {
        if (!bucket.keys(marker(folder), "", 2).items().stream().allMatch(marker(folder)::equals)) {
            throw new ErrnoException(Errno.ENOTEMPTY);
        }
    }

    /** A folder without a marker would vanish with its last entry. */
    private void ensureParentMarker(String key) throws IOException {
        String parent = parent(key);
        if (parent.equals(root) || get(parent).isStored()) {
            return;
        }
        try {
            create(parent, get(parent), new byte[0]);
        } catch (ErrnoException e) {
            // Deleting must work in a full bucket, and with a key that may only delete.
            if (e.errno() == Errno.EIO) {
                throw e;
            }
        }
    }
}
