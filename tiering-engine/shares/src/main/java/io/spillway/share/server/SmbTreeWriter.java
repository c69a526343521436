package io.spillway.share.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.share.smb.SmbAttributes;
import io.spillway.share.smb.SmbAttributes.Loss;
import io.spillway.share.smb.SmbTree;
import io.spillway.share.smb.SmbWriter;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.export.CreatedFolders;
import io.spillway.transfer.export.TreeWriter;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;

/** Writes files to an SMB server, with their owners, ACLs, streams, times and flags. */
final class SmbTreeWriter implements TreeWriter {
    /** A worker writes a batch's files one after the other, and each takes about 20 round trips. */
    private static final int BATCH_FILES = 32;
    /** smbj rounds its buffers up to a power of two, so a block leaves room for the headers of its request. */
    private static final int BLOCK_BYTES = 448 << 10;

    private final SmbTree share;
    private final FolderObjects folderObjects;
    private final Throttle throttle;
    private final InstantSource clock;
    private final CreatedFolders created = new CreatedFolders();
    /** A new folder takes no files until its draft is closed, and two workers would use the same draft. */
    private final ReadWriteLock folders = new ReentrantReadWriteLock();

    SmbTreeWriter(SmbTree share, FolderObjects folderObjects, Throttle throttle, InstantSource clock) {
        this.share = share;
        this.folderObjects = folderObjects;
        this.throttle = throttle;
        this.clock = clock;
    }

    @Override
    public int batchSize() {
        return BATCH_FILES;
    }

    @Override
    public long readFreeBytes() throws TransferException {
        try {
            return share.writer().readFreeBytes();
        } catch (IOException e) {
            throw new TransferException.Unreachable(SmbTree.describeFailure(share.address(), e));
        }
    }

    @Override
    public Entry entryOf(String name, ObjectStat object) {
        return new RemoteEntry(name, object);
    }

    @Override
    public boolean hasCreated(String folder) {
        return created.contains(folder);
    }

    /** The server has no sync for many files, so each is complete when it is written. */
    @Override
    public Batch begin(int files) {
        return new Batch() {
            @Override
            public void write(Entry entry, ObjectContent content) throws IOException, ObjectStoreException {
                ((RemoteEntry) entry).write(content);
            }

            @Override
            public void publish() {}

            @Override
            public void close() {}
        };
    }

    @Override
    public void sync(String folder) throws IOException {
        share.writer().sync(folder);
    }

    private static FileMetadata metadataOf(ObjectStat version) {
        return FileMetadata.read(version.attributes().metadata(), version.ref().key().value().endsWith("/"));
    }

    private static Instant modifiedOf(ObjectStat version) {
        return metadataOf(version).modified().orElse(version.modified());
    }

    /** Clients can copy an object to another key, so its owner and ACL apply only under the key of the offload. */
    private static Map<String, String> attributesOf(ObjectStat version) {
        return FileAttributes.storedIn(version).filter(stored -> stored.wasImportedAs(version.ref().key()))
                .map(FileAttributes::xattrs).orElse(Map.of());
    }

    private Optional<FileStatus> findStatus(String name) throws IOException {
        try {
            return Optional.of(share.stat(name));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Creates a missing folder, and those above it. Each has its owner and its ACL before it gets its name. */
    private void createFolder(String folder) throws IOException, ObjectStoreException {
        folders.readLock().lock();
        try {
            if (hasFolder(folder)) {
                return;
            }
        } finally {
            folders.readLock().unlock();
        }
        folders.writeLock().lock();
        try {
            if (!hasFolder(folder)) {
                createFolder(folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1));
                Optional<ObjectStat> stored = folderObjects.find(folder);
                try (SmbWriter.Draft draft = share.writer().begin(folder)) {
                    draft.publish(stored.map(SmbTreeWriter::attributesOf).orElse(Map.of()), clock.instant(),
                            clock.instant());
                }
                created.add(folder);
                if (stored.isEmpty()) {
                    created.markUnknown(folder);
                }
            }
        } finally {
            folders.writeLock().unlock();
        }
    }

    /** Fails if the root is missing, or if something else has the folder's name. */
    private boolean hasFolder(String folder) throws IOException {
        Optional<FileStatus> existing = folder.isEmpty() ? Optional.of(share.stat("")) : findStatus(folder);
        if (existing.filter(entry -> entry.type() != FileStatus.FOLDER).isPresent()) {
            throw new IOException(folder + " is a file or a link, not a folder");
        }
        return existing.isPresent();
    }

    /** Reads the next block, and returns false if the content has ended before it. */
    private static boolean fill(ByteBuffer block, ObjectContent content) throws IOException, ObjectStoreException {
        block.clear();
        boolean more = true;
        while (more && block.hasRemaining()) {
            more = content.read(block) >= 0;
        }
        return block.position() > 0;
    }

    private final class RemoteEntry implements Entry {
        private final String name;
        private final ObjectStat version;
        /** What {@link #find} saw last. */
        private Optional<FileTree.Stat> found = Optional.empty();

        RemoteEntry(String name, ObjectStat version) {
            this.name = name;
            this.version = version;
        }

        @Override
        public int type() {
            return name.endsWith("/") ? FileStatus.FOLDER : FileStatus.FILE;
        }

        @Override
        public Optional<String> findObstacle() {
            if (Stream.of(name.split("/")).anyMatch(ShareNames.QUARANTINE::equalsIgnoreCase)) {
                return Optional.of("it would be inside a folder of the appliance");
            }
            return Optional.of("a link cannot be written over SMB; use spillway bucket export")
                    .filter(_ -> metadataOf(version).isLink());
        }

        @Override
        public Optional<FileStatus> find() throws IOException {
            try {
                found = Optional.of(share.statWithAttributes(name, _ -> true));
            } catch (NoSuchFileException _) {
                found = Optional.empty();
            }
            return found.map(FileTree.Stat::status);
        }

        @Override
        public void createFolders() throws IOException, ObjectStoreException {
            createFolder(name.substring(0, name.lastIndexOf('/') + 1));
        }

        @Override
        public void markRead() throws IOException {
            share.writer().setTimes(name, Optional.of(clock.instant()), Optional.empty());
        }

        void write(ObjectContent content) throws IOException, ObjectStoreException {
            if (type() == FileStatus.FOLDER) {
                createFolders();
                return;
            }
            ByteBuffer block = ByteBuffer.allocate(Math.clamp(version.size(), 1, BLOCK_BYTES));
            try (SmbWriter.Draft draft = share.writer().begin(name)) {
                while (fill(block, content)) {
                    throttle.throttleAndCount(block.position());
                    draft.append(block.array(), block.position());
                }
                draft.publish(attributesOf(version), clock.instant(), modifiedOf(version));
            }
        }

        @Override
        public Optional<String> findDifference(FileStatus file) {
            if (file.type() != type()) {
                return Optional.of("type");
            }
            if (file.length() != version.size()) {
                return Optional.of("size");
            }
            // The protocol has no times finer than 100 ns.
            return Optional.of("modification time").filter(_ -> file.type() == FileStatus.FILE
                    && !Duration.between(file.modified(), modifiedOf(version)).abs().minusNanos(100).isNegative());
        }

        @Override
        public Map<Kind, String> findOmissions(FileStatus file) throws IOException {
            Map<Kind, String> omissions = new EnumMap<>(Kind.class);
            Optional<SortedMap<String, String>> known = found.filter(stat -> stat.status().equals(file))
                    .flatMap(FileTree.Stat::attributes);
            for (Loss loss : SmbAttributes.findLosses(attributesOf(version),
                    known.isPresent() ? known.get() : share.readAttributes(name, file))) {
                omissions.merge(switch (loss) {
                    case OWNER -> Kind.OWNER_NOT_SET;
                    case ACL -> Kind.ACL;
                    case CREATION_TIME, MODIFICATION_TIME, FLAGS, STREAMS -> Kind.EXTENDED_ATTRIBUTES;
                }, "the server has other " + loss.subject() + " than the copy", (first, next) -> first + "; " + next);
            }
            if (FileAttributes.storedIn(version).filter(FileAttributes::omitsXattrs).isPresent()) {
                omissions.putIfAbsent(Kind.EXTENDED_ATTRIBUTES, "those beyond 16 KiB, including streams");
            }
            created.findUnknownAbove(name).ifPresent(detail -> omissions.put(Kind.ACL, detail));
            return omissions;
        }

        @Override
        public void completeFolder() throws IOException {
            share.writer().setTimes(name, Optional.empty(), Optional.of(modifiedOf(version)));
        }

        @Override
        public void repair(FileStatus checked) throws IOException {
            share.writer().restoreIfOwn(name, checked, attributesOf(version), clock.instant(), modifiedOf(version));
        }

        @Override
        public long occupiedBytes() {
            return version.size();
        }
    }
}
