package io.spillway.transfer.export;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;

/** Adds missing files to a folder of this machine, in the way of an export. It changes no folder that it finds there. */
public final class FolderWriter implements TreeWriter {
    private final Folder folder;
    private final AllowedFolders allowed;
    private final Bucket bucket;
    private final Throttle throttle;
    private final Destination destination;
    private final Destination.Additions additions;

    /** @param source tells this job from others that write to the same folder */
    public FolderWriter(Folder folder, AllowedFolders allowed, Bucket bucket, FolderObjects folders, String source,
            Throttle throttle,
            InstantSource clock) throws TransferException {
        this.folder = folder;
        this.allowed = allowed;
        this.bucket = bucket;
        this.throttle = throttle;
        additions = new Destination.Additions(new CreatedFolders(), clock);
        Path root = allowed.open(folder);
        Destination.requireWritable(root);
        try {
            destination = new Destination(root, allowed.ownFolders(), source, folders, Optional.of(additions),
                    new FolderGuards(root, "", List.of(), FolderGuards.RootPolicy.KEEP_ALL), 0777);
        } catch (IOException e) {
            throw Destination.failure(root, e);
        }
    }

    @Override
    public int batchSize() {
        return FolderExport.BATCH_FILES;
    }

    @Override
    public long readFreeBytes() throws TransferException {
        return Destination.readFreeBytes(allowed.open(folder));
    }

    @Override
    public Entry entryOf(String name, ObjectStat object) throws ObjectStoreException {
        return new LocalEntry(name, new ExportNames(bucket, destination).fileOf(name, object), object.size());
    }

    @Override
    public boolean hasCreated(String name) {
        return additions.folders().contains(name);
    }

    @Override
    public Batch begin(int files) throws IOException {
        var writer = new ExportWriter(destination, files);
        return new Batch() {
            @Override
            public void write(Entry entry, ObjectContent content) throws IOException, ObjectStoreException {
                boolean _ = writer.write(((LocalEntry) entry).file, content, throttle);
            }

            @Override
            public void publish() throws IOException {
                writer.publish(/* keepNewer= */ true);
            }

            @Override
            public void close() throws IOException {
                writer.close();
            }
        };
    }

    @Override
    public void sync(String name) throws IOException {
        FileTrees.sync(FileNames.path(folder.path() + "/" + name));
    }

    @Override
    public void finishWriting() throws IOException {
        destination.links().deleteIndex();
    }

    private final class LocalEntry implements Entry {
        private final String name;
        private final ExportedFile file;
        private final long size;

        LocalEntry(String name, ExportedFile file, long size) {
            this.name = name;
            this.file = file;
            this.size = size;
        }

        @Override
        public int type() {
            return file.type();
        }

        @Override
        public Optional<String> findObstacle() {
            return Optional.of("it would be inside a folder of the appliance")
                    .filter(_ -> destination.isForbidden(file.path()));
        }

        @Override
        public Optional<FileStatus> find() throws IOException {
            try (OpenFolder parent = OpenFolder.open(file.folder())) {
                return Optional.of(FileStatus.of(parent.handle().resolve(file.path().getFileName())));
            } catch (NoSuchFileException | OpenFolder.LinkException _) {
                return Optional.empty();
            }
        }

        @Override
        public void createFolders() throws IOException, ObjectStoreException {
            destination.createFolders(file.folder(), file);
        }

        @Override
        public void markRead() throws IOException {
            try (OpenFolder parent = OpenFolder.open(file.folder())) {
                Posix.setAccessTime(parent.handle().resolve(file.path().getFileName()), additions.clock().instant());
            }
        }

        @Override
        public Optional<String> findDifference(FileStatus existing) throws IOException {
            return file.difference(existing, size);
        }

        @Override
        public Map<Kind, String> findOmissions(FileStatus existing) throws IOException {
            Map<Kind, String> omissions = file.attributes().findOmissions(file.path(), existing);
            if (!file.attributes().hasOwner(existing)) {
                omissions.put(Kind.OWNER_NOT_SET, "");
            }
            additions.folders().findUnknownAbove(name).ifPresent(detail -> omissions.put(Kind.ACL, detail));
            return omissions;
        }

        @Override
        public Optional<String> findUnknownAcl() {
            return file.attributes().findUnknownAcl();
        }

        @Override
        public void completeFolder() throws IOException {
            try (OpenFolder opened = OpenFolder.open(file.path())) {
                boolean _ = file.setAttributes(opened.handle(), /* isNew= */ false);
            }
        }

        @Override
        public void repair(FileStatus checked) throws IOException {
            int descriptor = Posix.open(file.path());
            try (Closeable _ = () -> Posix.close(descriptor, file.path())) {
                Path handle = Posix.handle(descriptor);
                FileStatus opened = FileStatus.read(handle);
                if (opened.inode() == checked.inode() && opened.device() == checked.device() && opened.links() == 1
                        && checked.isUnchanged(opened)
                        && opened.uid() == FileStatus.read(Path.of("/proc/self")).uid()) {
                    boolean _ = file.setAttributes(handle, /* isNew= */ true);
                }
            }
        }

        @Override
        public long occupiedBytes() {
            try {
                // Some file systems report the blocks of a new file late, so only sparse files are measured.
                return file.attributes().isSparse() ? Math.min(size, Posix.allocatedBytes(file.path())) : size;
            } catch (IOException _) {
                // A user has already moved the file.
                return size;
            }
        }

        @Override
        public void offerAsLinkTarget() {
            try (var writer = new ExportWriter(destination, 1)) {
                Optional<FileStatus> existing = file.linkIdentity().isEmpty() ? Optional.empty() : find();
                if (existing.isPresent() && findDifference(existing.get()).isEmpty()) {
                    boolean _ = writer.relink(file, throttle);
                }
            } catch (IOException _) {
                // The comparison reports the names that stay separate.
            }
        }
    }
}
