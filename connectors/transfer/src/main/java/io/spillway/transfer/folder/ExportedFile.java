package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.time.temporal.ChronoField.NANO_OF_SECOND;

/**
 * The file, link or folder that an object becomes. Keys and metadata come from clients, so nothing is written through a symbolic
 * link, and no file becomes setuid or setgid.
 */
public final class ExportedFile {
    private static final int NAME_MAX = 255;

    private final Path root;
    private final List<String> segments;
    private final Path path;
    private final FileMetadata metadata;
    private final int type;
    private final int permissions;
    private final int rootPermissions;
    private final Instant modified;
    private final Map<String, byte[]> extended;

    /**
     * Describes the file of an object.
     *
     * @param name accepted by {@link #objection}
     * @param rootPermissions of the export's folder, for whatever has none recorded
     */
    ExportedFile(Path root, int rootPermissions, String name, ObjectStat object) {
        this.root = root;
        this.rootPermissions = rootPermissions;
        segments = segments(name);
        Path below = root;
        for (String segment : segments) {
            below = FileNames.resolve(below, segment);
        }
        path = below;
        metadata = FileMetadata.read(object.attributes().metadata(), name.endsWith("/"));
        extended = StoredAttributes.read(object.attributes().metadata());
        boolean link = (metadata.isLink() && object.size() > 0 && object.size() < Posix.PATH_MAX)
                || foreign(object.ref().key().value(), object).filter(entry -> !entry.isFolder()).isPresent();
        type = name.endsWith("/") ? FileStatus.FOLDER : link ? FileStatus.LINK : FileStatus.FILE;
        permissions = type == FileStatus.FOLDER
                ? metadata.mode().orElse(rootPermissions) & 07777
                : metadata.mode().orElse(rootPermissions & 0666) & 0777;
        modified = metadata.modified().orElse(object.modified());
    }

    static Optional<ForeignEntry> foreign(String name, ObjectStat object) {
        return ForeignEntry.of(name, object.size(), object.attributes().headers(), object.attributes().metadata());
    }

    private static List<String> segments(String name) {
        return List.of((name.endsWith("/") ? name.substring(0, name.length() - 1) : name).split("/", -1));
    }

    /** Why a key cannot be a path below the export's folder; empty if it can. */
    public static Optional<String> objection(String name, long size) {
        if (name.endsWith("/") && size > 0) {
            return Optional.of("it ends in a slash, but has contents");
        }
        for (String segment : segments(name)) {
            if (segment.isEmpty() || segment.equals(".") || segment.equals("..") || segment.indexOf('\0') >= 0) {
                return Optional.of("a path cannot contain //, ., .. or a zero byte");
            }
            if (segment.length() > NAME_MAX / 4 && FileNames.unescape(segment).length > NAME_MAX) {
                return Optional.of("a file name has at most " + NAME_MAX + " bytes");
            }
        }
        return Optional.empty();
    }

    Path path() {
        return path;
    }

    int type() {
        return type;
    }

    /** What is at its place now. Something behind a symbolic link is not. */
    Optional<FileStatus> existing() throws IOException {
        try {
            Path parent = path.resolve("..").normalize();
            return parent.toRealPath().equals(parent) ? Optional.of(FileStatus.of(path)) : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** The first attribute in which a file differs from its object. The owner does not count, since only root can set it. */
    Optional<String> difference(FileStatus file, long size) {
        if (file.type() != type) {
            return Optional.of("type");
        }
        if (file.length() != size) {
            return Optional.of("size");
        }
        if (!hasTime(file)) {
            return Optional.of("modification time");
        }
        return type == FileStatus.LINK || metadata.mode().isEmpty() || (file.mode() & 0777) == (permissions & 0777)
                ? Optional.empty()
                : Optional.of("mode");
    }

    /** File systems keep times in steps of their own. */
    private boolean hasTime(FileStatus file) {
        return file.modified().getEpochSecond() == modified.getEpochSecond()
                && IntStream.of(1, 100, 1000, 1_000_000, 1_000_000_000)
                        .anyMatch(step -> file.modified().get(NANO_OF_SECOND) == modified.get(NANO_OF_SECOND) / step
                                * step);
    }

    boolean isOlderThan(FileStatus file) {
        return file.type() != FileStatus.FOLDER && file.modified().isAfter(modified);
    }

    /**
     * Writes the file under a temporary name, syncs it and renames it, so that a crash leaves the old file or the new one.
     *
     * @return whether the owner could be set
     */
    boolean write(ObjectContent content, Throttle throttle) throws IOException, ObjectStoreException {
        if (type == FileStatus.FOLDER) {
            createFolders(segments);
            return true;
        }
        Path folder = createFolders(segments.subList(0, segments.size() - 1));
        // The same name at each attempt, so that a resumed job removes what a crash left.
        Path temporary = folder.resolve(".spillway-" + UUID.nameUUIDFromBytes(segments.getLast().getBytes(UTF_8)));
        Files.deleteIfExists(temporary);
        try {
            boolean owned = type == FileStatus.LINK
                    ? writeLink(temporary, content)
                    : writeFile(temporary, content, throttle);
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
            FileTrees.sync(folder);
            return owned;
        } catch (IOException | ObjectStoreException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    private boolean writeFile(Path temporary, ObjectContent content, Throttle throttle)
            throws IOException, ObjectStoreException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(content.stat().size(), 1, ObjectContent.PREFERRED_BUFFER));
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            Writeback writeback = new Writeback(file);
            while (read(content, buffer.clear()) >= 0) {
                throttle.pass(buffer.flip().remaining());
                writeback.write(buffer);
            }
            boolean owned = setAttributes(temporary);
            writeback.finish();
            return owned;
        }
    }

    private static int read(ObjectContent content, ByteBuffer into) throws IOException, ObjectStoreException {
        try (var _ = Work.waitFor(Wait.DISK)) {
            return content.read(into);
        }
    }

    private boolean writeLink(Path temporary, ObjectContent content) throws IOException, ObjectStoreException {
        ByteBuffer target = ByteBuffer.allocate((int) content.stat().size());
        int read = 0;
        while (read >= 0 && target.hasRemaining()) {
            read = content.read(target);
        }
        Posix.createLink(temporary, target.array());
        return setAttributes(temporary);
    }

    /** Sets times, mode and owner; returns whether the owner could be set. */
    boolean setAttributes(Path file) throws IOException {
        Posix.setTimes(file, metadata.accessed().orElse(modified), modified);
        if (type != FileStatus.LINK) {
            setExtended(file);
            Files.setAttribute(file, "unix:mode", permissions, NOFOLLOW_LINKS);
        }
        boolean group = setId(file, "unix:gid", metadata.gid());
        return setId(file, "unix:uid", metadata.uid()) && group;
    }

    /** Only those of the user namespace: others can grant privileges. */
    private void setExtended(Path file) {
        extended.forEach((name, value) -> {
            try {
                if (name.startsWith(StoredAttributes.NAMESPACE)) {
                    Files.setAttribute(file, "user:" + name.substring(StoredAttributes.NAMESPACE.length()), value,
                            NOFOLLOW_LINKS);
                }
            } catch (IOException | IllegalArgumentException _) {
                // The comparison reports what is missing.
            }
        });
    }

    /** The names of the object's extended attributes that the file lacks. */
    List<String> missingAttributes() throws IOException {
        List<String> present = extended.isEmpty() ? List.of() : Posix.attributeNames(path);
        return extended.keySet().stream().filter(name -> !present.contains(name)).toList();
    }

    private static boolean setId(Path file, String attribute, Optional<Integer> id) throws IOException {
        try {
            if (id.isPresent()) {
                Files.setAttribute(file, attribute, id.get(), NOFOLLOW_LINKS);
            }
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }

    private Path createFolders(List<String> names) throws IOException {
        Path folder = root;
        for (String name : names) {
            Path parent = folder;
            folder = FileNames.resolve(parent, name);
            if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
                try {
                    Files.createDirectory(folder);
                    Files.setAttribute(folder, "unix:mode", rootPermissions, NOFOLLOW_LINKS);
                    FileTrees.sync(parent);
                } catch (FileAlreadyExistsException e) {
                    if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
                        throw new IOException(name + " is a file or a symbolic link, not a folder", e);
                    }
                }
            }
        }
        return folder;
    }
}
