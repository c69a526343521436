package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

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
        return Statx.read(path, /* followsLink= */ false);
    }

    public static FileStatus read(Path path) throws IOException {
        return Statx.read(path, /* followsLink= */ true);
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
