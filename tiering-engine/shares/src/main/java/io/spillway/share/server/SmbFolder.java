package io.spillway.share.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.share.smb.SmbTree;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.SourceFile;
import org.jspecify.annotations.Nullable;

/**
 * A folder on an SMB server. It holds no handle, because the protocol opens and renames by whole paths. Instead, each
 * request checks that its path leads through no link.
 *
 * @param path relative to the root of the share; empty, or ending in a slash
 */
public record SmbFolder(SmbTree share, String path) implements ShareFolder {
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
        if (!share.writer().createPrivateFolder(path + name)) {
            throw new IOException(name + " must belong to the account of the service, and have an ACL that admits"
                    + " no other user");
        }
        return openFolder(name);
    }

    @Override
    public void createFile(String name, String owner) throws IOException {
        share.writer().createPrivateFile(path + name, owner);
    }

    @Override
    public void moveChecked(String name, FileStatus checked, ShareFolder destination) throws IOException {
        share.writer().moveIfUnused(path + name, checked, ((SmbFolder) destination).path + name);
    }

    @Override
    public void moveWithoutReplacing(String name, ShareFolder destination) throws IOException {
        share.writer().move(path + name, ((SmbFolder) destination).path + name);
    }

    @Override
    public void deleteChecked(String name, FileStatus checked) throws IOException {
        share.writer().deleteIfUnused(path + name, checked);
    }

    @Override
    public void deleteIfEmpty(String name) throws IOException {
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
    public void close() {}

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
