package io.spillway.transfer.export;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.ForeignEntry;
import io.spillway.transfer.folder.Posix;
import org.jspecify.annotations.Nullable;

import static java.time.temporal.ChronoField.NANO_OF_SECOND;

/**
 * The file, link or folder that an object becomes. Keys and metadata come from clients, so nothing is written through a
 * symbolic link.
 */
public final class ExportedFile {
    private static final int NAME_MAX = 255;

    private final Path folder;
    private final Path path;
    private final FileMetadata metadata;
    private final int type;
    private final boolean freed;
    private final ExportedAttributes attributes;
    private final Instant modified;
    private final Instant accessed;
    private final Destination destination;
    private @Nullable String temporaryName;

    /**
     * Describes the file of an object.
     *
     * @param name accepted by {@link #invalidPathReason}
     */
    ExportedFile(Destination destination, String name, ObjectStat object) {
        this.destination = destination;
        Path root = destination.root();
        path = FileNames.isAscii(name)
                ? root.resolve(name)
                : segments(name).stream().reduce(root, FileNames::resolve, Path::resolve);
        folder = Objects.requireNonNull(path.getParent());
        metadata = FileMetadata.read(object.attributes().metadata(), name.endsWith("/"));
        boolean link = (metadata.isLink() && object.size() > 0 && object.size() < Posix.PATH_MAX)
                || foreign(object.ref().key().value(), object).filter(entry -> !entry.isFolder()).isPresent();
        type = name.endsWith("/") ? FileStatus.FOLDER : link ? FileStatus.LINK : FileStatus.FILE;
        attributes = new ExportedAttributes(object, metadata, type, destination.permissions());
        freed = object.lock().freed().isPresent();
        modified = metadata.modified().orElse(object.modified());
        accessed = destination.additions().map(added -> added.clock().instant()).or(metadata::accessed)
                .orElse(modified);
    }

    static Optional<ForeignEntry> foreign(String name, ObjectStat object) {
        return ForeignEntry.of(name, object.size(), object.attributes().headers(), object.attributes().metadata());
    }

    private static List<String> segments(String name) {
        return List.of((name.endsWith("/") ? name.substring(0, name.length() - 1) : name).split("/", -1));
    }

    /** Why a key cannot be a path below the export's folder; empty if it can. */
    public static Optional<String> invalidPathReason(String name, long size) {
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

    boolean isFreed() {
        return freed;
    }

    int type() {
        return type;
    }

    ExportedAttributes attributes() {
        return attributes;
    }

    /** Returns the name under which {@link HardLinks} indexes a file that had several names. */
    Optional<String> linkIdentity() {
        return attributes.linkIdentity()
                .map(identity -> identity + "-" + FileMetadata.seconds(modified).toPlainString());
    }

    Path folder() {
        return folder;
    }

    String temporaryName() {
        if (temporaryName == null) {
            temporaryName = destination.temporaryName(path);
        }
        return temporaryName;
    }

    /**
     * Returns the status of the existing file, ignoring one behind a symbolic link.
     *
     * @param realFolders caches which folders exist without a link in their path
     */
    Optional<FileStatus> existing(Map<Path, Boolean> realFolders) throws IOException {
        try {
            Boolean real = realFolders.get(folder);
            if (real == null) {
                real = folder.toRealPath().equals(folder);
                realFolders.put(folder, real);
            }
            return real ? Optional.of(FileStatus.of(path)) : Optional.empty();
        } catch (NoSuchFileException _) {
            realFolders.putIfAbsent(folder, false);
            return Optional.empty();
        }
    }

    /**
     * The first attribute in which a file differs from its object. The owner does not count, since only root can set
     * it.
     */
    Optional<String> difference(FileStatus file, long size) throws IOException {
        if (file.type() != type) {
            return Optional.of("type");
        }
        if (file.length() != size) {
            return Optional.of("size");
        }
        if (!hasTime(file)) {
            return Optional.of("modification time");
        }
        return attributes.findDifference(path, file);
    }

    /** Compares modification times, allowing for the file system's timestamp resolution. */
    private boolean hasTime(FileStatus file) {
        if (file.modified().equals(modified)) {
            return true;
        }
        return file.modified().getEpochSecond() == modified.getEpochSecond()
                && IntStream.of(1, 100, 1000, 1_000_000, 1_000_000_000)
                        .anyMatch(step -> file.modified().get(NANO_OF_SECOND) == modified.get(NANO_OF_SECOND) / step
                                * step);
    }

    boolean isOlderThan(FileStatus file) {
        return file.type() != FileStatus.FOLDER && file.modified().isAfter(modified);
    }

    /**
     * Writes the file or link under its temporary name.
     *
     * @param sync false if the caller makes it durable
     * @return whether the owner could be set
     */
    boolean write(Path temporary, ObjectContent content, Throttle throttle, boolean sync)
            throws IOException, ObjectStoreException {
        if (type == FileStatus.LINK) {
            Files.deleteIfExists(temporary);
            return writeLink(temporary, content);
        }
        try {
            return writeFile(temporary, content, throttle, sync);
        } catch (FileAlreadyExistsException _) {
            Files.delete(temporary);
            return writeFile(temporary, content, throttle, sync);
        }
    }

    private boolean writeFile(Path temporary, ObjectContent content, Throttle throttle, boolean sync)
            throws IOException, ObjectStoreException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(content.stat().size(), 1, ObjectContent.PREFERRED_BUFFER));
        // A user of the folder could put another file under this name, which must not get the attributes.
        // An NFS client that holds a delegation sets times only in its cache. A direct open asks for no delegation.
        int descriptor = Posix.createPrivate(temporary, /* direct= */ destination.isNfsMount());
        try (Closeable _ = () -> Posix.close(descriptor, temporary);
                FileChannel file = FileChannel.open(Posix.handle(descriptor), StandardOpenOption.WRITE)) {
            Writeback writeback = new Writeback(file, attributes.isSparse());
            while (read(content, buffer.clear()) >= 0) {
                throttle.throttleAndCount(buffer.flip().remaining());
                writeback.write(buffer);
            }
            writeback.endWithHole();
            // A flush can make an SMB server reset the modification time. Its other changes need no flush.
            if (sync && destination.isSmbMount()) {
                writeback.finish();
            }
            boolean owned = setAttributes(Posix.handle(descriptor), /* isNew= */ true);
            if (destination.isSmbMount()) {
                // Making an open file read-only resets its modification time too.
                Posix.setTimes(Posix.handle(descriptor), accessed, modified);
            } else if (sync) {
                writeback.finish();
            }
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
        return setAttributes(temporary, /* isNew= */ true);
    }

    /** Sets the times, and then calls {@link ExportedAttributes#apply}. */
    boolean setAttributes(Path file, boolean isNew) throws IOException {
        Posix.setTimes(file, accessed, modified);
        return attributes.apply(file, isNew);
    }
}
