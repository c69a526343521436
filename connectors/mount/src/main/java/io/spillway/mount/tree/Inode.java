package io.spillway.mount.tree;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.StoredObject;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.ForeignEntry;

/**
 * The attributes of a file, folder or link.
 *
 * @param etag {@link Bucket#ABSENT} if it has no object, or only another tool's folder marker
 * @param extra the user metadata that {@code status} does not cover, such as extended attributes
 */
public record Inode(FileStatus status, String etag, Map<String, String> extra) {
    /** A random value in each write, by which a client recognises its own write after a lost response. */
    public static final String WRITE_ID = "write-id";
    public static final String DEVICE = "rdev";
    static final String CTIME = "ctime";
    private static final Set<String> COVERED = Set.of("mode", "uid", "gid", "mtime", "atime", CTIME, "file-permissions",
            "file-owner", "file-group", "file-mtime", "file-atime", "s3cmd-attrs", "mc-attrs", WRITE_ID);
    /** Links, pipes, character devices, block devices and sockets. */
    private static final Set<Integer> SPECIAL = Set.of(FileStatus.LINK, 0010000, 0020000, 0060000, 0140000);

    public record Owner(int uid, int gid) {}

    static Inode fresh(int mode, Owner owner, Instant time) {
        return new Inode(new FileStatus(mode, owner.uid, owner.gid, 0, time, time, time), Bucket.ABSENT, Map.of());
    }

    /** @param owner applies if the object names none */
    static Inode of(StoredObject object, Owner owner) {
        Optional<ForeignEntry> foreign = object.foreign();
        boolean foreignFolder = foreign.filter(ForeignEntry::isFolder).isPresent();
        boolean folder = object.key().endsWith("/") || foreignFolder;
        FileMetadata stored = FileMetadata.read(object.metadata(), folder);
        int usual = folder ? 0755 : foreign.isPresent() ? 0777 : 0644;
        // The file may have been private, so only its owner gets access, as in an export.
        int mode = stored.mode().orElse(object.modeLost() ? usual & 0700 : usual);
        int type = folder
                ? FileStatus.FOLDER
                : SPECIAL.contains(mode & FileStatus.TYPE)
                        ? mode & FileStatus.TYPE
                        : foreign.map(ForeignEntry::type).orElse(FileStatus.FILE);
        Instant modified = stored.modified().orElse(object.modified());
        Map<String, String> extra = new HashMap<>(object.metadata());
        extra.keySet().removeAll(COVERED);
        return new Inode(
                new FileStatus(type | mode & 07777, stored.uid().orElse(owner.uid), stored.gid().orElse(owner.gid),
                        object.size(), modified, stored.accessed().orElse(modified),
                        FileMetadata.time(object.metadata(), CTIME).orElse(object.modified())),
                foreignFolder ? Bucket.ABSENT : object.etag(), Map.copyOf(extra));
    }

    public Map<String, String> metadata() {
        Map<String, String> metadata = new HashMap<>(extra);
        metadata.putAll(FileMetadata.write(status));
        metadata.put(CTIME, FileMetadata.seconds(status.changed()).toPlainString());
        return metadata;
    }

    public boolean isFolder() {
        return status.type() == FileStatus.FOLDER;
    }

    public boolean isStored() {
        return !etag.equals(Bucket.ABSENT);
    }

    public long size() {
        return status.size();
    }

    public Inode withEtag(String stored) {
        return new Inode(status, stored, extra);
    }

    /** Returns the attributes after a write, with the new size and times. */
    public Inode written(long size, Instant time) {
        return new Inode(new FileStatus(status.mode(), status.uid(), status.gid(), size, time, status.accessed(), time),
                etag, extra);
    }

    /** A three-way merge: takes their mode, owner and extra metadata wherever this one still equals the base. */
    public Inode merge(Inode base, Inode theirs) {
        Map<String, String> merged = new HashMap<>(theirs.extra);
        Stream.concat(base.extra.keySet().stream(), extra.keySet().stream())
                .filter(name -> !Objects.equals(extra.get(name), base.extra.get(name)))
                .forEach(name -> merged.compute(name, (_, _) -> extra.get(name)));
        return new Inode(status, etag, Map.copyOf(merged)).withAccess(
                (status.mode() == base.status.mode() ? theirs : this).status.mode(),
                (status.uid() == base.status.uid() ? theirs : this).status.uid(),
                (status.gid() == base.status.gid() ? theirs : this).status.gid());
    }

    Inode withAccess(int mode, int uid, int gid) {
        return new Inode(new FileStatus(mode, uid, gid, size(), status.modified(), status.accessed(), status.changed()),
                etag, extra);
    }

    Inode withTimes(Instant modified, Instant accessed, Instant changed) {
        return new Inode(new FileStatus(status.mode(), status.uid(), status.gid(), size(), modified, accessed, changed),
                etag, extra);
    }

    Inode changedAt(Instant time) {
        return withTimes(status.modified(), status.accessed(), time);
    }
}
