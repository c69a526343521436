package io.spillway.mount;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.mount.file.OpenFile;
import io.spillway.mount.file.OpenFiles;
import io.spillway.mount.file.OpenFiles.Descriptor;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.tree.AttributeChange;
import io.spillway.mount.tree.ExtendedAttributes;
import io.spillway.mount.tree.Inode;
import io.spillway.mount.tree.Tree;
import io.spillway.transfer.folder.FileStatus;
import org.cryptomator.jfuse.api.DirFiller;
import org.cryptomator.jfuse.api.FileInfo;
import org.cryptomator.jfuse.api.FuseConfig;
import org.cryptomator.jfuse.api.FuseConnInfo;
import org.cryptomator.jfuse.api.FuseOperations;
import org.cryptomator.jfuse.api.Stat;
import org.cryptomator.jfuse.api.Statvfs;
import org.cryptomator.jfuse.api.TimeSpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** The FUSE operations. The kernel has already checked permissions and file types, and keeps the locks. */
final class Operations implements FuseOperations {
    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);
    private static final int O_ACCMODE = 03;
    private static final int O_TRUNC = 01000;
    private static final int O_APPEND = 02000;
    private static final int RENAME_NOREPLACE = 1;
    private static final int STATFS_BLOCK = 4096;

    private final Libfuse libfuse;
    private final Bucket bucket;
    private final Tree tree;
    private final OpenFiles files;
    private final Map<Long, FolderStream> folders = new ConcurrentHashMap<>();
    private final AtomicLong lastFolder = new AtomicLong();

    Operations(Libfuse libfuse, Bucket bucket, Tree tree, OpenFiles files) {
        this.libfuse = libfuse;
        this.bucket = bucket;
        this.tree = tree;
        this.files = files;
    }

    @Override
    public org.cryptomator.jfuse.api.Errno errno() {
        return libfuse.builder.errno();
    }

    @Override
    public Set<Operation> supportedOperations() {
        return EnumSet.complementOf(EnumSet.of(Operation.ACCESS, Operation.DESTROY, Operation.FSYNCDIR));
    }

    /** Has the kernel ask for attributes in every listing, and clear setuid bits itself. */
    @Override
    public void init(FuseConnInfo connection, @Nullable FuseConfig configuration) {
        connection.setWant(connection.want() & ~(FuseConnInfo.FUSE_CAP_ASYNC_DIO
                | FuseConnInfo.FUSE_CAP_READDIRPLUS_AUTO | FuseConnInfo.FUSE_CAP_HANDLE_KILLPRIV));
    }

    @Override
    public int getattr(String path, Stat stat, @Nullable FileInfo info) {
        return call(path, key -> {
            Optional<OpenFile> file = findOpenFile(key, info);
            Optional<Inode> inode = file.isPresent() ? file.map(OpenFile::inode) : tree.find(key);
            inode.ifPresent(found -> Libfuse.fill(stat, found));
            return inode.isPresent() ? 0 : Errno.ENOENT.result();
        });
    }

    @Override
    public int chmod(String path, int mode, @Nullable FileInfo info) {
        return run(path, key -> change(key, AttributeChange.mode(mode)));
    }

    @Override
    public int chown(String path, int uid, int gid, @Nullable FileInfo info) {
        return run(path, key -> change(key, AttributeChange.owner(uid, gid)));
    }

    @Override
    public int utimens(String path, TimeSpec accessed, TimeSpec modified, @Nullable FileInfo info) {
        return run(path, key -> change(key, AttributeChange.times(modified.getOptional(), accessed.getOptional())));
    }

    @Override
    public int getxattr(String path, String name, ByteBuffer value) {
        if (!name.startsWith(ExtendedAttributes.NAMESPACE)) {
            return Errno.EOPNOTSUPP.result();
        }
        return call(path,
                key -> reply(value,
                        name.equals(ExtendedAttributes.PLACE)
                                ? tree.place(key).getBytes(UTF_8)
                                : ExtendedAttributes.get(inode(key), name)));
    }

    @Override
    public int listxattr(String path, ByteBuffer names) {
        return call(path, key -> reply(names, ExtendedAttributes.list(inode(key))));
    }

    @Override
    public int setxattr(String path, String name, ByteBuffer value, int flags) {
        return run(path, key -> change(key, ExtendedAttributes.set(inode(key), name, value, flags)));
    }

    @Override
    public int removexattr(String path, String name) {
        return run(path, key -> change(key, ExtendedAttributes.remove(inode(key), name)));
    }

    @Override
    public int mkdir(String path, int mode) {
        return run(path, key -> tree.create(key, prepare(key, FileStatus.FOLDER | mode), new byte[0]));
    }

    int createSpecial(String path, int mode, long device) {
        return run(path, key -> tree.create(key,
                AttributeChange.extra(Inode.DEVICE, Long.toString(device)).applyTo(prepare(key, mode)), new byte[0]));
    }

    @Override
    public int symlink(String target, String path) {
        return target.getBytes(UTF_8).length >= Tree.PATH_MAX
                ? Errno.ENAMETOOLONG.result()
                : run(path,
                        key -> tree.createLink(key, prepare(key, FileStatus.LINK | 0777), target.getBytes(ISO_8859_1)));
    }

    @Override
    public int readlink(String path, ByteBuffer into, long length) {
        return call(path,
                key -> Math.min(0, reply(into, (new String(tree.readLink(key), ISO_8859_1) + "\0").getBytes(UTF_8))));
    }

    @Override
    public int unlink(String path) {
        return run(path, tree::unlink);
    }

    @Override
    public int rmdir(String path) {
        return run(path, key -> {
            files.requireNoneIn(key);
            tree.removeFolder(key);
        });
    }

    @Override
    public int rename(String from, String to, int flags) {
        return (flags & ~RENAME_NOREPLACE) != 0
                ? Errno.EINVAL.result()
                : run(from,
                        key -> files.rename(key, KernelNames.key(tree, to), flags == 0 ? Bucket.ANY : Bucket.ABSENT));
    }

    @Override
    public int create(String path, int mode, FileInfo info) {
        return run(path, key -> info.setFh(files.create(key, prepare(key, FileStatus.FILE | mode)).id()));
    }

    @Override
    public int open(String path, FileInfo info) {
        return run(path, key -> info.setFh(((info.getFlags() & O_TRUNC) != 0
                ? openTruncated(key, 0)
                : files.open(key, (info.getFlags() & O_ACCMODE) != 0, () -> libfuse.invalidate(path))).id()));
    }

    @Override
    public int truncate(String path, long size, @Nullable FileInfo info) {
        return run(path, key -> {
            if (info == null) {
                files.release(openTruncated(key, size));
            } else {
                files.get(info.getFh()).file().truncate(size);
            }
        });
    }

    private Descriptor openTruncated(String key, long size) throws IOException {
        Descriptor descriptor = files.open(key, true, () -> {});
        try {
            descriptor.file().truncate(size);
            return descriptor;
        } catch (IOException e) {
            files.release(descriptor);
            throw e;
        }
    }

    @Override
    public int read(String path, ByteBuffer into, long count, long offset, FileInfo info) {
        return call(path, _ -> files.get(info.getFh()).read(offset, into));
    }

    @Override
    public int write(String path, ByteBuffer bytes, long count, long offset, FileInfo info) {
        return call(path, _ -> {
            OpenFile file = files.get(info.getFh()).file();
            // The kernel appends at the size that it knew before the open.
            files.write(file, (info.getFlags() & O_APPEND) == 0 ? offset : file.inode().size(), bytes);
            return (int) count;
        });
    }

    @Override
    public int flush(String path, FileInfo info) {
        return files.get(info.getFh()).writable() ? fsync(path, 0, info) : 0;
    }

    @Override
    public int fsync(String path, int dataOnly, FileInfo info) {
        return run(path, _ -> files.get(info.getFh()).file().sync());
    }

    @Override
    public int release(String path, FileInfo info) {
        return run(path, _ -> files.release(files.get(info.getFh())));
    }

    @Override
    public int opendir(String path, FileInfo info) {
        info.setFh(lastFolder.incrementAndGet());
        return 0;
    }

    @Override
    public int readdir(String path, DirFiller filler, long offset, FileInfo info, int flags) {
        return run(path, key -> folders.computeIfAbsent(info.getFh(), _ -> new FolderStream(tree, files)).read(key,
                offset, filler));
    }

    @Override
    public int releasedir(@Nullable String path, FileInfo info) {
        folders.remove(info.getFh());
        return 0;
    }

    @Override
    public int statfs(String path, Statvfs result) {
        return run(path, _ -> {
            Bucket.Capacity capacity = bucket.capacity();
            long free = capacity.available() / STATFS_BLOCK;
            result.setBsize(STATFS_BLOCK);
            result.setFrsize(STATFS_BLOCK);
            result.setBlocks(Math.ceilDiv(capacity.used(), STATFS_BLOCK) + free);
            result.setBfree(free);
            result.setBavail(free);
            result.setNameMax(Tree.MAX_NAME_BYTES);
        });
    }

    private Inode prepare(String key, int mode) throws IOException {
        return tree.prepare(key, mode, libfuse.caller());
    }

    private Optional<OpenFile> findOpenFile(String key, @Nullable FileInfo info) {
        return files.find(key).or(() -> Optional.ofNullable(info).map(open -> files.get(open.getFh()).file()));
    }

    private Inode inode(String key) throws IOException {
        Optional<OpenFile> file = files.find(key);
        return file.isPresent() ? file.get().inode() : tree.get(key);
    }

    private void change(String key, AttributeChange change) throws IOException {
        Optional<OpenFile> file = files.find(key);
        if (file.isPresent()) {
            file.get().change(change);
        } else {
            tree.change(key, tree.get(key), change);
        }
    }

    /** An empty buffer asks only for the length. */
    private static int reply(ByteBuffer into, byte[] value) {
        if (into.capacity() >= value.length) {
            into.put(value);
        } else if (into.capacity() > 0) {
            return Errno.ERANGE.result();
        }
        return value.length;
    }

    private interface Query {
        int apply(String key) throws IOException;
    }

    private interface Action {
        void apply(String key) throws IOException;
    }

    private int run(String path, Action action) {
        return call(path, key -> {
            action.apply(key);
            return 0;
        });
    }

    /** An exception that reached libfuse would end the process. */
    private int call(String path, Query query) {
        String key = path;
        try {
            key = KernelNames.key(tree, path);
            return query.apply(key);
        } catch (ErrnoException e) {
            if (e.getMessage() != null) {
                LOG.warn("{} for {}: {}", e.errno(), key, e.getMessage());
            }
            return e.errno().result();
        } catch (IOException e) {
            LOG.error("EIO for {}, because the store is unavailable: {}", key, e.toString());
        } catch (RuntimeException e) {
            LOG.error("EIO for {}, because of an internal error", key, e);
        }
        return Errno.EIO.result();
    }
}
