package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.PartsDigest;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.SourceFile;

/** Plans, writes and compares the file of one object in a {@link FolderExport}. */
final class ExportItem implements Item {
    /** With less free space than this, a failed write is attributed to a full disk. */
    private static final long NEARLY_FULL = 1 << 20;

    private final FolderExport export;
    private final String name;
    private final ObjectKey key;
    final ObjectStat listed;
    private final boolean manifest;
    private final Destination destination;
    /** Shared by the members of a batch. */
    Map<Path, Boolean> realFolders = Map.of();
    /** The result, if the batch has already written this file. */
    Optional<WriteResult> written = Optional.empty();
    boolean inDoubt;

    record WriteResult(ExportedFile file, long size, boolean hasOwner) {}

    ExportItem(FolderExport export, String name, ObjectStat listed, Destination destination) {
        this.export = export;
        this.name = name;
        this.key = listed.ref().key();
        this.listed = listed;
        this.manifest = isManifest(listed);
        this.destination = destination;
    }

    /** The size of a manifest says nothing about its content, so it is a batch of its own. */
    @Override
    public long bytes() {
        return manifest ? Long.MAX_VALUE : listed.size();
    }

    /** Returns the file to export, or empty if it is unchanged or has a problem. */
    Optional<ExportedFile> fileToWrite() throws ObjectStoreException {
        ExportedFile file = file(listed);
        try {
            return examine(listed, file, new Tally()).filter(work -> work != Count.UNCHANGED).map(_ -> file);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public String name() {
        return name;
    }

    private ExportedFile file(ObjectStat object) throws ObjectStoreException {
        return new ExportNames(export.bucket, destination).fileOf(name, object);
    }

    /** An export leaves a folder alone if its own ACL may guard other files. */
    private boolean isKeptFolder(ExportedFile file, FileStatus existing) throws IOException {
        return file.type() == FileStatus.FOLDER && existing.type() == FileStatus.FOLDER
                && !export.request.has(Option.OVERWRITE) && file.attributes().hasOtherAcl(file.path(), existing);
    }

    private boolean isForbidden(ExportedFile file) {
        return destination.isForbidden(file.path());
    }

    /**
     * Returns the work that exporting the object requires, or empty if it is skipped, which the tally then records.
     */
    private Optional<Count> examine(ObjectStat object, ExportedFile file, Tally tally) throws IOException {
        tally.add(Count.TOTAL, object.size());
        if (isForbidden(file)) {
            tally.report(Kind.UNWRITABLE, name, "it would be inside a folder of the appliance");
            return Optional.empty();
        }
        if (destination.guards().wouldExpose(file)) {
            tally.report(Kind.UNWRITABLE, name, "the destination is open to users whom the source's folders may have"
                    + " kept out; export to a new folder, run chmod go-rwx on this one, or add --keep-folder-mode");
            return Optional.empty();
        }
        Optional<FileStatus> existing = file.existing(realFolders);
        if (existing.isEmpty()) {
            return Optional.of(Count.NEW);
        }
        if (file.difference(existing.get(), object.size()).isEmpty()) {
            // The destination may be unable to hold what is missing, so only --overwrite tries again.
            boolean retry = export.request.has(Option.OVERWRITE)
                    && file.attributes().findOmissions(file.path(), existing.get()).keySet().stream()
                            .anyMatch(kind -> kind != Kind.HARD_LINK);
            return Optional.of(retry ? Count.CHANGED : Count.UNCHANGED);
        }
        if (shouldKeepExisting(file, existing.get())) {
            tally.report(Kind.NEWER, name, "the file was modified " + existing.get().modified());
            return Optional.empty();
        }
        return Optional.of(Count.CHANGED);
    }

    private static boolean isManifest(ObjectStat object) {
        return object.attributes().system(ObjectFilters.MANIFEST).isPresent();
    }

    /**
     * Gives a Swift large object the size of its segments; empty if they cannot be found, which the tally then
     * lists.
     */
    private Optional<ObjectStat> statWithSegments(Tally tally) throws ObjectStoreException {
        Optional<ObjectStat> stored = manifest ? export.bucket.current(key) : Optional.of(listed);
        if (!manifest || stored.filter(ExportItem::isManifest).isEmpty()) {
            return stored;
        }
        try (ObjectContent content = export.bucket.open(key)) {
            return Optional.of(content.stat());
        } catch (ObjectStoreException e) {
            reportUnreadable(e, tally);
            return Optional.empty();
        }
    }

    private void reportUnreadable(ObjectStoreException failure, Tally tally) throws ObjectStoreException {
        if (failure instanceof ObjectStoreException.Unavailable && !export.bucket.isLost(listed)) {
            throw failure;
        }
        tally.report(Kind.UNREADABLE, name,
                "its content or its Swift segments cannot be read: " + failure.getMessage());
    }

    private boolean shouldKeepExisting(ExportedFile file, FileStatus existing) {
        return !export.request.has(Option.OVERWRITE) && file.isOlderThan(existing);
    }

    @Override
    public void plan(Tally tally) throws ObjectStoreException {
        Optional<ObjectStat> object = statWithSegments(tally);
        if (object.isPresent()) {
            try {
                ExportedFile file = file(object.get());
                Optional<Count> work = examine(object.get(), file, tally);
                warnOfUnknownAcl(file, tally);
                work.ifPresent(count -> tally.add(count, object.get().size()));
                if (object.get().isArchived() && work.filter(count -> count != Count.UNCHANGED).isPresent()) {
                    reportArchived(tally);
                }
            } catch (IOException e) {
                tally.report(Kind.UNWRITABLE, name, FileErrors.reason(e));
            }
        }
    }

    private void warnOfUnknownAcl(ExportedFile file, Tally tally) {
        file.attributes().findUnknownAcl().ifPresent(detail -> tally.report(Kind.ACL_UNKNOWN, name, detail));
    }

    private void reportArchived(Tally tally) {
        tally.report(Kind.ARCHIVED, name, "restore it with spillway object recall");
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        if (written.isPresent()) {
            tally.add(Count.TOTAL, listed.size());
            count(written.get(), tally);
            return;
        }
        Optional<ObjectStat> object = statWithSegments(tally);
        if (object.isEmpty()) {
            return;
        }
        try {
            ExportedFile file = file(object.get());
            Optional<Count> work = examine(object.get(), file, tally);
            if (work.equals(Optional.of(Count.UNCHANGED)) && !inDoubt && contentsMatch(file, object.get())) {
                relink(file);
                tally.add(Count.UNCHANGED, object.get().size());
            } else if (work.isPresent()) {
                write(tally);
            }
        } catch (ObjectStoreException.NoSuchKey _) {
            tally.report(export.request.asOf().isPresent() ? Kind.GONE : Kind.VANISHED, name, "");
        } catch (ObjectStoreException.InvalidPart e) {
            reportUnreadable(e, tally);
        } catch (ObjectStoreException.OutsideHistory e) {
            // If the whole moment has left the history, the next page of the listing ends the job.
            tally.report(Kind.GONE, name, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException.Archived _) {
            reportArchived(tally);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Shredded | ObjectStoreException.KeyRefused e) {
            tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException.Unavailable e) {
            if (!export.bucket.isLost(object.get())) {
                throw e;
            }
            tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            if (export.freeBytes() < object.get().size() + NEARLY_FULL) {
                throw new TransferException.Unreachable(
                        "the disk of " + export.folder.path() + " is full; make space there");
            }
            tally.report(Kind.UNWRITABLE, name, FileErrors.reason(e));
        }
    }

    private void relink(ExportedFile file) throws IOException {
        if (file.linkIdentity().isPresent()) {
            try (ExportWriter writer = new ExportWriter(destination, 1)) {
                if (writer.relink(file, export.throttle)) {
                    writer.publish(!export.request.has(Option.OVERWRITE));
                }
            }
        }
    }

    private void write(Tally tally) throws IOException, ObjectStoreException {
        // A client may have replaced the object since it was examined.
        try (ObjectContent content = export.bucket.open(key);
                ExportWriter writer = new ExportWriter(destination, 1)) {
            ExportedFile file = file(content.stat());
            boolean owned = writer.write(file, content, export.throttle);
            writer.publish(!export.request.has(Option.OVERWRITE));
            count(new WriteResult(file, content.stat().size(), owned), tally);
        }
    }

    private void count(WriteResult result, Tally tally) {
        if (!result.hasOwner()) {
            tally.report(Kind.OWNER_NOT_SET, name, "");
        }
        tally.add(Count.COPIED, result.size());
        if (result.file().type() == FileStatus.LINK) {
            tally.report(Kind.SYMBOLIC_LINK, name, "");
        }
    }

    /** An imported ETag need not be an MD5, so only the object's bytes can show a difference. */
    private boolean contentsMatch(ExportedFile file, ObjectStat object) throws IOException, ObjectStoreException {
        if (!export.request.has(Option.CHECKSUM)) {
            return true;
        }
        String etag = SourceFile.etag(file.path(), FileStatus.of(file.path()), object.partSizes(), export.throttle);
        return (!isManifest(object) && etag.equals(object.etag())) || etag.equals(computeEtag(object.partSizes()));
    }

    private String computeEtag(List<Long> partSizes) throws IOException, ObjectStoreException {
        PartsDigest digest = new PartsDigest(ChecksumAlgorithm.MD5, partSizes);
        ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
        try (ObjectContent content = export.bucket.open(key)) {
            while (content.read(buffer.clear()) >= 0) {
                export.throttle.throttleAndCount(buffer.position());
                digest.update(buffer.array(), buffer.position());
            }
        }
        return digest.etag();
    }

    @Override
    public void compare(Tally tally) throws ObjectStoreException {
        Optional<ObjectStat> found = statWithSegments(tally);
        if (found.isEmpty()) {
            return;
        }
        ObjectStat object = found.get();
        ExportedFile file = file(object);
        tally.add(Count.TOTAL, object.size());
        try {
            destination.links().deleteIndex();
            if (isMarkerOfTopFolder(file)) {
                tally.add(Count.IDENTICAL, object.size());
                return;
            }
            if (!isForbidden(file)) {
                // An import may have recorded a narrower top folder for a file that is unchanged.
                destination.guards().protect(file);
            }
            Optional<FileStatus> existing = isForbidden(file) ? Optional.empty() : finalizeAndStat(file, tally);
            Optional<String> difference = existing.isEmpty()
                    ? Optional.empty()
                    : file.difference(existing.get(), object.size());
            if (existing.isEmpty()) {
                tally.report(Kind.MISSING, name, "");
            } else if (isKeptFolder(file, existing.get())) {
                tally.report(Kind.ACL, name, "the folder keeps another ACL; --overwrite replaces it");
                tally.add(Count.IDENTICAL, object.size());
                return;
            } else if (difference.isEmpty() && contentsMatch(file, object)) {
                file.attributes().findOmissions(file.path(), existing.get())
                        .forEach((kind, detail) -> tally.report(kind, name, detail));
                warnOfUnknownAcl(file, tally);
                tally.add(Count.IDENTICAL, object.size());
                return;
            } else {
                tally.report(Kind.DIFFERENT, name, difference.orElse("contents"));
            }
        } catch (IOException e) {
            tally.report(Kind.MISSING, name, FileErrors.reason(e));
        } catch (ObjectStoreException e) {
            reportUnreadable(e, tally);
        }
        tally.add(Count.DIFFERENT, object.size());
    }

    /** A client's marker must not open the folder that takes the place of an import's top folder. */
    private boolean isMarkerOfTopFolder(ExportedFile file) throws ObjectStoreException {
        return file.type() == FileStatus.FOLDER && !file.attributes().isFromImport()
                && Files.isDirectory(file.path(), LinkOption.NOFOLLOW_LINKS)
                && export.findTopFolder(name.endsWith("/") ? name : name + "/").isPresent();
    }

    /**
     * Sets a folder's time and mode after the copy, because writing into it changes the time and the mode may
     * forbid writing.
     */
    private Optional<FileStatus> finalizeAndStat(ExportedFile file, Tally tally) throws IOException {
        Optional<FileStatus> existing = file.existing(realFolders);
        if (file.type() != FileStatus.FOLDER
                || existing.filter(it -> it.type() == FileStatus.FOLDER).isEmpty()
                || isKeptFolder(file, existing.get())) {
            return existing;
        }
        try (OpenFolder opened = OpenFolder.open(file.path())) {
            if (!file.setAttributes(opened.handle(), /* isNew= */ false)) {
                tally.report(Kind.OWNER_NOT_SET, name, "");
            }
        }
        return file.existing(realFolders);
    }
}
