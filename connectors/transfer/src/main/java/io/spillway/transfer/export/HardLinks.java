package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.Xattrs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Joins the names of one imported file. Its index is a private folder of the destination with one more link to each
 * such file, so it takes no memory and survives a crash. Files are joined only if their bytes and attributes are equal.
 */
final class HardLinks {
    private static final Pattern ENTRY = Pattern.compile("spillway-[-.0-9a-f]+");
    private static final String ENTRY_PREFIX = "spillway-";
    private static final Logger LOG = LoggerFactory.getLogger(HardLinks.class);

    private final Path root;
    private final String name;
    private boolean deleted;

    HardLinks(Path root, String source) {
        this.root = root;
        name = ShareNames.LINK_INDEX_PREFIX + UUID.nameUUIDFromBytes(source.getBytes(UTF_8));
    }

    /**
     * Indexes a file, unless another file of its identity came first.
     *
     * @param written where the file is now
     * @return whether {@code temporary} has become a link to that other file
     */
    boolean linkToTwin(ExportedFile file, Path written, Path temporary, Throttle throttle) {
        if (file.linkIdentity().isEmpty()) {
            return false;
        }
        try (OpenFolder index = openIndex()) {
            requirePrivate(index);
            Path twin = index.handle().resolve(ENTRY_PREFIX + file.linkIdentity().get());
            try {
                Files.createLink(twin, written);
                return false;
            } catch (FileAlreadyExistsException _) {
                if (FileStatus.of(twin).inode() == FileStatus.of(written).inode()
                        || !describe(twin, throttle).equals(describe(written, throttle))) {
                    return false;
                }
            }
            Path link = Files.createLink(index.handle().resolve(ENTRY_PREFIX + UUID.randomUUID()), twin);
            Files.move(link, temporary, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            LOG.debug("{} stays a separate file, which the comparison reports", file.path(), e);
            return false;
        }
    }

    private OpenFolder openIndex() throws IOException {
        try (OpenFolder parent = OpenFolder.open(root)) {
            parent.createPrivate(name);
        } catch (FileAlreadyExistsException _) {
            // An earlier file has created it.
        }
        return OpenFolder.open(root.resolve(name));
    }

    /** A user who made the index could reach the files of private folders through it. */
    private void requirePrivate(OpenFolder index) throws IOException {
        FileStatus status = FileStatus.read(index.handle());
        // A server may map the service to another user, whom only a new file reveals.
        Path probe = Files.createTempFile(index.handle(), ENTRY_PREFIX, "");
        int service = FileStatus.of(probe).uid();
        Files.delete(probe);
        if (status.uid() != service || (status.mode() & 077) != 0) {
            throw new IOException(index.path() + " is not a private folder of the service");
        }
        ExportedAttributes.removeAcls(index.handle());
    }

    /** Returns all that the names of one file have in common, and leaves its access time alone. */
    private static List<Object> describe(Path file, Throttle throttle) throws IOException {
        FileStatus status = FileStatus.of(file);
        byte[] content = status.type() == FileStatus.FILE
                ? digest(file, status.size(), throttle)
                : Posix.readLink(file);
        return List.of(status.mode(), status.uid(), status.gid(), status.size(), status.modified(),
                new Xattrs(file).readAll(), ByteBuffer.wrap(content));
    }

    private static byte[] digest(Path file, long size, Throttle throttle) throws IOException {
        MessageDigest digest = Digests.sha256();
        ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(size, 1, ObjectContent.PREFERRED_BUFFER));
        int descriptor = Posix.open(file);
        try {
            for (long left = size; left > 0
                    && Posix.read(descriptor, file, buffer.clear()) > 0; left -= buffer.limit()) {
                throttle.throwIfStopped();
                digest.update(buffer.flip());
            }
        } finally {
            Posix.close(descriptor, file);
        }
        return digest.digest();
    }

    /** Deletes the index once the copy is over, and before any link count is compared. */
    synchronized void deleteIndex() throws IOException {
        if (deleted) {
            return;
        }
        deleted = true;
        if (Files.isDirectory(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            try (OpenFolder index = OpenFolder.open(root.resolve(name));
                    var entries = Files.newDirectoryStream(index.handle())) {
                for (Path entry : entries) {
                    // A user may have given this name to a folder of other files.
                    if (ENTRY.matcher(FileNames.name(entry)).matches()) {
                        Files.deleteIfExists(entry);
                    }
                }
            }
            Files.delete(root.resolve(name));
        }
    }
}
