package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * A folder as an unversioned target. A put overwrites, and each write has its own ETag. {@code stat} rereads the file
 * to verify its CRC-32C. Nothing is retried, because file system errors are rarely transient.
 */
public final class DirectoryCloudStore implements CloudStore {
    /** Below this size, rewriting a file costs no more than resuming it. */
    private static final long RESUMABLE_FROM = 16L << 20;

    private final DirectoryTarget target;
    private final TargetCapabilities capabilities;
    private final TargetFolder folder;
    private final StagedUploads uploads;

    /** Opens the store without I/O. Each call verifies the folder's identity. */
    public DirectoryCloudStore(DirectoryTarget target) {
        this(target, RESUMABLE_FROM);
    }

    /** @param resumableFrom the size in bytes, at least 2, from which an interrupted put can be resumed */
    public DirectoryCloudStore(DirectoryTarget target, long resumableFrom) {
        this(target, resumableFrom, new FolderLock.OfFiles(target.id()));
    }

    DirectoryCloudStore(DirectoryTarget target, long resumableFrom, FolderLock lock) {
        this.target = target;
        this.capabilities = new TargetCapabilities(TargetCapabilities.Versions.NONE,
                EnumSet.allOf(PutCondition.Kind.class),
                new TargetCapabilities.Evidence(Checksum.Algorithm.CRC32C, Checksum.Algorithm.CRC32C,
                        TargetCapabilities.StatEvidence.READ_AGAIN),
                new TargetCapabilities.Parts(resumableFrom, resumableFrom / 2, 1, Integer.MAX_VALUE),
                Long.MAX_VALUE - Trailer.BYTES, TargetCapabilities.Archives.NONE, TargetCapabilities.Locks.NONE);
        this.folder = new TargetFolder(target, lock);
        this.uploads = new StagedUploads(folder, target.prefix());
    }

    /**
     * Creates the folder and its identity file if necessary, and returns its ID. Call it only when an operator adds a
     * target.
     */
    public static String initializeTarget(Path root) throws IOException {
        return TargetFolder.initializeTarget(root);
    }

    /** The id of a folder that is a target; empty if it is none. Changes nothing. */
    public static Optional<String> idOf(Path root) throws IOException {
        return TargetFolder.idOf(root);
    }

    @Override
    public TargetIdentity identity() {
        return target.identity();
    }

    @Override
    public TargetCapabilities capabilities() {
        return capabilities;
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        folder.verifyIdentity();
        return List.of();
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        ObjectFile file = ObjectFile.open(folder, ref, path(ref.key()));
        long length = file.trailer().length();
        return switch (range) {
            case ReadRange.Whole _ -> new FileContent(file, 0, length);
            case ReadRange.Part part when part.end() <= length -> new FileContent(file, part.offset(), part.length());
            case ReadRange.Part part -> {
                file.close();
                throw new CloudException.Corrupt("\"" + ref.key() + "\" ends at " + length + ", before " + part.end());
            }
        };
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        try (ObjectFile file = ObjectFile.open(folder, ref, path(ref.key()))) {
            return file.verifyAndDescribe();
        }
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        try (ObjectFile file = ObjectFile.open(folder, ref, path(ref.key()))) {
            return file.describeFromTrailer();
        }
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        Listing.requireLimit(limit);
        folder.verifyIdentity();
        try {
            String behind = FolderListing.startAfter(target.prefix(), after);
            List<Listing.Item> items = new ArrayList<>();
            boolean truncated = true;
            // A page whose files have all vanished, or have no valid keys, gives no cursor and must not end the
            // listing.
            while (truncated && items.isEmpty()) {
                List<FolderListing.ListedFile> found = new FolderListing(target.prefix() + prefix, behind, limit + 1)
                        .scan(folder.root());
                truncated = found.size() > limit;
                for (FolderListing.ListedFile file : found.subList(0, Math.min(limit, found.size()))) {
                    item(file).ifPresent(items::add);
                    behind = file.key();
                }
            }
            return new Listing(items,
                    truncated ? Optional.of(new ListCursor.AfterKey(items.getLast().key())) : Optional.empty());
        } catch (IOException e) {
            throw DirectoryExceptions.translate("listing " + folder.root(), e);
        }
    }

    private Optional<Listing.Item> item(FolderListing.ListedFile found) throws IOException {
        Optional<CloudKey> key = KeyPath
                .key(found.key().substring(KeyPath.utf8BytesAsLatin1(target.prefix()).length()));
        if (key.isEmpty()) {
            return Optional.empty();
        }
        try (FileChannel file = FileChannel.open(found.file(), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            Optional<Trailer> trailer = Trailer.read(file);
            return Optional.of(new Listing.Stored(
                    new ExactRef(key.get(),
                            new Generation.Tagged(trailer.map(Trailer::writeId).orElse(ObjectFile.DAMAGED_ETAG))),
                    trailer.isPresent() ? trailer.get().length() : Math.max(0, file.size() - Trailer.BYTES),
                    Files.getLastModifiedTime(found.file()).toInstant()));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        Listing.requireLimit(limit);
        folder.verifyIdentity();
        try {
            return UploadPaging.page(uploads.listUploads(), prefix, after, limit);
        } catch (IOException e) {
            throw DirectoryExceptions.translate("listing the uploads of " + folder.root(), e);
        }
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        return new DirectoryPut(folder, uploads, capabilities.parts().resumableFrom()).put(key, path(key), source,
                condition,
                journal);
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.size() > MAX_DELETES) {
            throw new IllegalArgumentException(refs.size() + " removals in one call; " + MAX_DELETES + " at most");
        }
        folder.verifyIdentity();
        List<Removal> removals = new ArrayList<>();
        for (ExactRef ref : refs) {
            removals.add(delete(ref));
        }
        return removals;
    }

    private Removal delete(ExactRef ref) {
        try {
            return folder.withLock(() -> switch (ref.generation()) {
                case Generation.Tagged tagged -> deleteTagged(ref, tagged.etag());
                case Generation.Version _ -> new Removal.Failed(ref, new CloudException.Refused(
                        "removing \"" + ref.key() + "\"", "a folder has no versions; name it by its entity tag"));
            });
        } catch (IOException e) {
            return new Removal.Failed(ref, DirectoryExceptions.translate("removing \"" + ref.key() + "\"", e));
        } catch (CloudException e) {
            return new Removal.Failed(ref, e);
        }
    }

    private Removal deleteTagged(ExactRef ref, String etag) throws IOException, CloudException {
        folder.verifyIdentity();
        Path file = path(ref.key());
        Optional<String> found = ObjectFile.etag(file);
        if (found.isPresent() && !found.get().equals(etag)) {
            return new Removal.Failed(ref, new CloudException.PreconditionFailed(
                    "\"" + ref.key() + "\" holds " + found.get() + " and no longer " + etag));
        }
        if (found.isPresent()) {
            folder.remove(file);
        }
        return new Removal.Gone(ref);
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        folder.verifyIdentity();
        try {
            uploads.cancel(upload);
        } catch (IOException e) {
            throw DirectoryExceptions.translate("cancelling the upload of \"" + upload.key() + "\"", e);
        }
    }

    private Path path(CloudKey key) {
        Path path = KeyPath.of(folder.root(), target.prefix() + key);
        Path first = KeyPath.ofFirstFormat(folder.root(), target.prefix() + key);
        return !first.equals(path) && Files.exists(first) ? first : path;
    }

    @Override
    public Optional<Room> room() throws CloudException {
        try {
            FileStore disk = Files.getFileStore(folder.root());
            return Optional.of(new Room(disk.getUsableSpace(), disk.getTotalSpace()));
        } catch (IOException e) {
            throw DirectoryExceptions.translate("checking the free space of " + folder.root(), e);
        }
    }

    /** Nothing is kept open between calls. */
    @Override
    public void close() {}
}
