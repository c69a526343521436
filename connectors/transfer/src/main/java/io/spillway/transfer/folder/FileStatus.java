package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/**
 * The result of {@code stat}.
 *
 * @param mode type and permissions, as in {@code st_mode}
 */
public record FileStatus(int mode, int uid, int gid, long size, Instant modified, Instant accessed, Instant changed,
        int links, long device, long inode) {
    public static final int TYPE = 0170000;
    public static final int FILE = 0100000;
    public static final int FOLDER = 0040000;
    public static final int LINK = 0120000;
    private static final long DEVICE_MAJOR_BITS = 0xfff00;

    public FileStatus(int mode, int uid, int gid, long size, Instant modified, Instant accessed, Instant changed) {
        this(mode, uid, gid, size, modified, accessed, changed, 1, 0, 0);
    }

    /** Reads a file's status without following a symbolic link. */
    public static FileStatus of(Path path) throws IOException {
        return read(path, LinkOption.NOFOLLOW_LINKS);
    }

    public static FileStatus read(Path path, LinkOption... options) throws IOException {
        Map<String, Object> all = Files.readAttributes(path,
                "unix:mode,uid,gid,size,lastModifiedTime,lastAccessTime,ctime,nlink,dev,ino", options);
        return new FileStatus((int) get(all, "mode"), (int) get(all, "uid"), (int) get(all, "gid"),
                (long) get(all, "size"), time(all, "lastModifiedTime"), time(all, "lastAccessTime"),
                time(all, "ctime"), (int) get(all, "nlink"), (long) get(all, "dev"), (long) get(all, "ino"));
    }

    private static Object get(Map<String, Object> all, String name) {
        return Objects.requireNonNull(all.get(name), name);
    }

    private static Instant time(Map<String, Object> all, String name) {
        return ((FileTime) get(all, name)).toInstant();
    }

    public FileStatus withAccessTime(Instant time) {
        return new FileStatus(mode, uid, gid, size, modified, time, changed, links, device, inode);
    }

    public int type() {
        return mode & TYPE;
    }

    /** The bytes of its object: a folder has none, and a link has its target. */
    public long length() {
        return type() == FOLDER ? 0 : size;
    }

    /** The change time also reveals a writer that restores the modification time. */
    public boolean isUnchanged(FileStatus later) {
        return mode == later.mode && size == later.size && modified.equals(later.modified)
                && changed.equals(later.changed);
    }

    /** Returns false for a file on a block device. Network file systems have the major device number 0. */
    public boolean mayBeOnSmb() {
        return (device & DEVICE_MAJOR_BITS) == 0;
    }
}
