package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.share.server.Descriptor;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.SourceFile;
import org.jspecify.annotations.Nullable;

/** A file on its way through the checks. It counts as safe until one of them gives a reason to keep it. */
final class CheckedFile {
    private final String name;
    private final FileStatus status;
    private @Nullable ObjectStat object;
    private String target = "";
    private Outcome outcome = Outcome.SAFE;
    private String detail = "";
    private long holeBytes;

    /** @param name relative to the root of the share */
    CheckedFile(String name, FileStatus status) {
        this.name = name;
        this.status = status;
    }

    /** Describes a file that is gone, as far as a note needs it. */
    static CheckedFile of(String name, ObjectStat copy) {
        Instant modified = FileMetadata.time(copy.attributes().metadata(), "mtime").orElse(copy.modified());
        var file = new CheckedFile(name,
                new FileStatus(FileStatus.FILE, 0, 0, copy.size(), modified, modified, modified));
        file.setObject(copy);
        return file;
    }

    /** Returns the folder of a relative path, which is empty or ends in a slash. */
    static String folderOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    static List<CheckedFile> stillSafe(List<CheckedFile> files) {
        return files.stream().filter(CheckedFile::isSafe).toList();
    }

    static Map<String, List<CheckedFile>> safeByFolder(List<CheckedFile> files) {
        return stillSafe(files).stream()
                .collect(Collectors.groupingBy(file -> folderOf(file.name), LinkedHashMap::new, Collectors.toList()));
    }

    String name() {
        return name;
    }

    String fileName() {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Returns the status from before the first check. */
    FileStatus status() {
        return status;
    }

    ObjectStat object() {
        return Objects.requireNonNull(object);
    }

    Map<String, String> storedXattrs() {
        return findObject().flatMap(FileAttributes::storedIn).orElse(FileAttributes.PLAIN).xattrs();
    }

    Optional<ObjectStat> findObject() {
        return Optional.ofNullable(object);
    }

    void setObject(ObjectStat object) {
        this.object = object;
    }

    String target() {
        return target;
    }

    void setTarget(String target) {
        this.target = target;
    }

    long holeBytes() {
        return holeBytes;
    }

    /** Measures the part of the file's size that its deletion does not free. */
    void measureHoles(ShareFolder folder) throws IOException {
        holeBytes = Math.max(0, status.size() - folder.readAllocatedBytes(fileName()));
    }

    boolean isSafe() {
        return outcome == Outcome.SAFE;
    }

    FreeTally.Example result() {
        return new FreeTally.Example(outcome, name, detail);
    }

    /** Keeps the file. Only the first reason is reported. */
    void keepOnShare(Outcome reason, String why) {
        if (isSafe()) {
            outcome = reason;
            detail = why;
        }
    }

    void keepOnShare(IOException failure) {
        switch (failure) {
            case NoSuchFileException _ -> keepOnShare(Outcome.CHANGED, "it was moved or deleted meanwhile");
            case SourceFile.Changed _ -> keepOnShare(Outcome.CHANGED, "it changed during the check");
            case FileTree.InUseException _ -> keepOnShare(Outcome.IN_USE, "");
            default -> keepOnShare(Outcome.FAILED, FileErrors.reason(failure));
        }
    }

    /** Returns whether the file has no writer, and has not changed since it was listed. Otherwise it is kept. */
    boolean confirmUnused(ShareFolder folder, Share share) throws IOException {
        // In this order, a writer that has just closed the file shows by its change time.
        if (share.hasWriter(folder, fileName())) {
            keepOnShare(Outcome.IN_USE, "");
        }
        keepIfChanged(folder.stat(fileName()));
        return isSafe();
    }

    void keepIfChanged(FileStatus now) {
        if (!Descriptor.isSameFile(status, now) || !status.isUnchanged(now) || now.links() != 1) {
            keepOnShare(Outcome.CHANGED, "it changed during the check");
        }
    }
}
