package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * Stages and syncs an object's file, publishes it, and syncs the folder. A put-if-absent publishes by hard link, which
 * is atomic across processes. Other puts check their condition and rename under the folder's lock.
 */
final class DirectoryPut {
    private final TargetFolder folder;
    private final StagedUploads uploads;
    private final long resumableFrom;

    DirectoryPut(TargetFolder folder, StagedUploads uploads, long resumableFrom) {
        this.folder = folder;
        this.uploads = uploads;
        this.resumableFrom = resumableFrom;
    }

    StoredObject put(CloudKey key, Path to, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        folder.verifyIdentity();
        return source.length() < resumableFrom
                ? putSmall(key, to, source, condition)
                : putLarge(key, to, source, condition, journal);
    }

    private StoredObject putSmall(CloudKey key, Path to, CloudSource source, PutCondition condition)
            throws CloudException, IOException {
        UploadId upload = startUpload(key);
        StoredObject stored;
        try {
            stored = store(upload, to, source, condition);
        } catch (CloudException | IOException | RuntimeException e) {
            discardQuietly(upload);
            throw e;
        }
        cleanUpAfterSuccess(stored, upload);
        return stored;
    }

    private StoredObject putLarge(CloudKey key, Path to, CloudSource source, PutCondition condition,
            UploadJournal journal) throws CloudException, IOException {
        UploadId upload = resumeOrBegin(key, to, journal);
        try {
            StoredObject stored = store(upload, to, source, condition);
            cleanUpAfterSuccess(stored, upload);
            journal.clear();
            return stored;
        } catch (CorruptSourceException | CloudException.PreconditionFailed e) {
            // Resuming this upload could never succeed.
            discardQuietly(upload);
            journal.clear();
            throw e;
        }
    }

    private UploadId resumeOrBegin(CloudKey key, Path to, UploadJournal journal) throws CloudException, IOException {
        Optional<UploadId> earlier = journal.find();
        if (earlier.isPresent() && earlier.get().key().equals(key) && uploadExists(earlier.get())) {
            if (!isPublished(earlier.get(), to)) {
                return earlier.get();
            }
            discardQuietly(earlier.get());
        }
        UploadId upload = startUpload(key);
        try {
            journal.record(upload);
        } catch (IOException e) {
            discardQuietly(upload);
            throw e;
        }
        return upload;
    }

    private UploadId startUpload(CloudKey key) throws CloudException {
        try {
            return uploads.begin(key);
        } catch (IOException e) {
            throw translate(key, e);
        }
    }

    private boolean uploadExists(UploadId upload) throws CloudException {
        try {
            return uploads.exists(upload);
        } catch (IOException e) {
            throw translate(upload.key(), e);
        }
    }

    /** After a crash that follows the link, the staged file is the live object and must not be written. */
    private static boolean isPublished(UploadId upload, Path to) throws CloudException {
        try {
            return ObjectFile.etag(to).equals(Optional.of(upload.id()));
        } catch (IOException e) {
            throw DirectoryExceptions.translate("looking for \"" + upload.key() + "\"", e);
        }
    }

    /** Discards an upload. Any remains are still listed, for the caller to cancel or resume. */
    private void discardQuietly(UploadId upload) {
        try {
            uploads.deleteFiles(upload);
        } catch (IOException _) {
            // The leftovers are handled like those of a crash.
        }
    }

    /** Removes a successful put's staging files. A failure is reported, because the caller would not look for them. */
    private void cleanUpAfterSuccess(StoredObject stored, UploadId upload) throws CloudException {
        try {
            uploads.deleteFiles(upload);
        } catch (IOException e) {
            throw new CloudException.OutcomeUnknown("\"" + stored.key() + "\" was written, but its upload in "
                    + folder.uploads() + " could not be removed: " + e.getMessage(), e);
        }
    }

    private StoredObject store(UploadId upload, Path to, CloudSource source, PutCondition condition)
            throws CloudException, IOException {
        Path staged = uploads.dataFile(upload);
        StagedWrite.run(upload, source, staged);
        StoredObject stored;
        try (ObjectFile file = ObjectFile.open(folder, CloudRef.newest(upload.key()), staged)) {
            stored = file.describeFromTrailer();
        }
        try {
            folder.withLock(() -> publish(upload.key(), staged, to, condition));
        } catch (IOException e) {
            throw translate(upload.key(), e);
        }
        try {
            TargetFolder.sync(folderOf(to));
        } catch (IOException e) {
            throw new CloudException.OutcomeUnknown("\"" + upload.key()
                    + "\" was written, but its folder was not synced: a power cut may lose it; check the disk", e);
        }
        return stored;
    }

    private Path publish(CloudKey key, Path staged, Path to, PutCondition condition)
            throws IOException, CloudException {
        folder.verifyIdentity();
        TargetFolder.makeFolders(folderOf(to));
        switch (condition) {
            case PutCondition.Always _ -> TargetFolder.replace(staged, to);
            case PutCondition.IfAbsent _ -> link(key, staged, to);
            case PutCondition.IfVersion expected -> {
                Optional<String> found = ObjectFile.etag(to);
                if (!found.equals(Optional.of(expected.expected().etag()))) {
                    throw new CloudException.PreconditionFailed("\"" + key + "\" holds " + found.orElse("nothing")
                            + " and not " + expected.expected().etag());
                }
                TargetFolder.replace(staged, to);
            }
        }
        return to;
    }

    private static void link(CloudKey key, Path staged, Path to) throws IOException, CloudException {
        try {
            Files.createLink(to, staged);
        } catch (FileAlreadyExistsException e) {
            throw new CloudException.PreconditionFailed("there is a \"" + key + "\" already", e);
        } catch (UnsupportedOperationException e) {
            throw new DirectoryExceptions.HardLinksUnsupportedException(e);
        } catch (FileSystemException e) {
            if ("Operation not permitted".equals(e.getReason()) || "Operation not supported".equals(e.getReason())) {
                throw new DirectoryExceptions.HardLinksUnsupportedException(e);
            }
            throw DirectoryExceptions.classifyRenameError(e);
        }
    }

    private static Path folderOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    private CloudException translate(CloudKey key, IOException e) {
        return DirectoryExceptions.translate("storing \"" + key + "\" in " + folder.root(), e);
    }
}
