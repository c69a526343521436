package io.spillway.share.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.share.smb.SmbAttributes.Loss;
import io.spillway.share.smb.SmbTree;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.SourceFile;
import org.jspecify.annotations.Nullable;

/**
 * A folder on an SMB server. It holds no handle, because the protocol opens and renames by whole paths. Instead, each
 * request checks that its path leads through no link.
 *
 * <p>A folder's modification time is the only sign that a file has just arrived in it, so the changes that are made
 * through this class leave that time as it was.
 */
public final class SmbFolder implements ShareFolder {
    private final SmbTree share;
    private final String path;
    /** The modification time before the changes that are still to be hidden. */
    private @Nullable Instant timeBeforeChanges;

    /** @param path relative to the root of the share; empty, or ending in a slash */
    SmbFolder(SmbTree share, String path) {
        this.share = share;
        this.path = path;
    }

    private synchronized void rememberTime() throws IOException {
        if (timeBeforeChanges == null && !path.startsWith(ShareNames.QUARANTINE + "/")) {
            timeBeforeChanges = status().modified();
        }
    }

    private synchronized void restoreTime() throws IOException {
        Optional<Instant> modified = Optional.ofNullable(timeBeforeChanges);
        timeBeforeChanges = null;
        try {
            if (modified.isPresent()) {
                share.writer().setTimes(path, Optional.empty(), modified);
            }
        } catch (FileSystemException _) {
            // The other files of the folder then count as new, and stay.
        }
    }

    /** Gives a file of its own in this folder the attributes, and returns what the server has not kept. */
    public Set<Loss> probe(Map<String, String> attributes) throws IOException {
        return share.writer().probe(path, attributes);
    }

    @Override
    public FileTree tree() {
        return share.below(path);
    }

    @Override
    public FileStatus status() throws IOException {
        return stat("");
    }

    @Override
    public String owner() throws IOException {
        return share.writer().readOwner(path);
    }

    @Override
    public FileStatus stat(String name) throws IOException {
        return share.stat(path + name);
    }

    @Override
    public Instant readBirthTime(String name) throws IOException {
        return stat(name).changed();
    }

    @Override
    public long readAllocatedBytes(String name) throws IOException {
        return share.examine(path + name).allocatedBytes();
    }

    @Override
    public OpenFile openFile(String name) {
        return new RemoteFile(share, path + name);
    }

    @Override
    public SmbFolder openFolder(String relative) throws IOException {
        var folder = new SmbFolder(share, path + relative + (relative.isEmpty() || relative.endsWith("/") ? "" : "/"));
        if (folder.status().type() != FileStatus.FOLDER) {
            throw new FileSystemException(folder.path, null, "Not a directory");
        }
        return folder;
    }

    @Override
    public SmbFolder createFolder(String relative) throws IOException {
        if (!has(relative)) {
            String plain = relative.endsWith("/") ? relative.substring(0, relative.length() - 1) : relative;
            if (plain.contains("/")) {
                var _ = createFolder(plain.substring(0, plain.lastIndexOf('/')));
            }
            share.writer().createFolder(path + plain);
        }
        return openFolder(relative);
    }

    @Override
    public SmbFolder createPrivateFolder(String name) throws IOException {
        rememberTime();
        try {
            if (!share.writer().createPrivateFolder(path + name)) {
                throw new IOException(name + " must belong to the account of the service, and have an ACL that admits"
                        + " no other user");
            }
        } finally {
            // The root stays open for a whole phase.
            restoreTime();
        }
        return openFolder(name);
    }

    @Override
    public void createFile(String name, String owner) throws IOException {
        rememberTime();
        share.writer().createPrivateFile(path + name, owner);
    }

    @Override
    public void moveChecked(String name, FileStatus checked, ShareFolder destination) throws IOException {
        rememberTime();
        share.writer().moveIfUnused(path + name, checked, ((SmbFolder) destination).path + name);
    }

    @Override
    public void moveWithoutReplacing(String name, ShareFolder destination) throws IOException {
        rememberTime();
        ((SmbFolder) destination).rememberTime();
        share.writer().move(path + name, ((SmbFolder) destination).path + name);
    }

    @Override
    public void deleteChecked(String name, FileStatus checked) throws IOException {
        rememberTime();
        share.writer().deleteIfUnused(path + name, checked);
    }

    @Override
    public void deleteIfEmpty(String name) throws IOException {
        rememberTime();
        try {
            share.writer().delete(path + name);
        } catch (DirectoryNotEmptyException | FileTree.InUseException _) {
            // The job reports the files that could not return.
        }
    }

    @Override
    public Predicate<Map<String, String>> newVisibilityTest() throws IOException {
        return share.writer().newVisibilityTest(path);
    }

    @Override
    public Optional<String> findRecycleBin() throws IOException {
        return share.writer().findRecycleBin(path);
    }

    @Override
    public void requireInPlace() {}

    @Override
    public void sync() throws IOException {
        share.writer().sync(path);
    }

    @Override
    public void close() throws IOException {
        restoreTime();
    }

    /** Each change applies only to the file whose status was read last. */
    private static final class RemoteFile implements OpenFile {
        private final SmbTree share;
        private final String name;
        private @Nullable FileStatus known;
        private @Nullable SourceFile content;

        RemoteFile(SmbTree share, String name) {
            this.share = share;
            this.name = name;
        }

        @Override
        public FileStatus status() throws IOException {
            FileStatus now = share.stat(name);
            known = now;
            return now;
        }

        private FileStatus knownStatus() throws IOException {
            return known == null ? status() : known;
        }

        @Override
        public String owner() throws IOException {
            return share.writer().readOwner(name);
        }

        @Override
        public ByteBuffer fill(ByteBuffer buffer) throws IOException {
            if (content == null) {
                content = share.open(name, knownStatus());
            }
            while (buffer.hasRemaining() && content.read(buffer) > 0) {
                // A read may return fewer bytes than were asked for.
            }
            return buffer.flip();
        }

        @Override
        public boolean hasWriter() throws IOException {
            return share.writer().isOpen(name);
        }

        @Override
        public void admitReadersOf(ShareFolder folder) throws IOException {
            share.writer().admitReadersOfFolder(name, knownStatus());
        }

        @Override
        public void append(String text) throws IOException {
            // An open reader admits no writer.
            close();
            share.writer().append(name, knownStatus(), text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void close() throws IOException {
            if (content != null) {
                content.close();
            }
        }
    }
}
