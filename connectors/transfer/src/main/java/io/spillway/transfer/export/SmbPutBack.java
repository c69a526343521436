package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Items;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.Transfer.Skipped;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.free.ShareLedger;
import io.spillway.transfer.smb.SmbAttributes;
import io.spillway.transfer.smb.SmbAttributes.Loss;
import io.spillway.transfer.smb.SmbTree;
import io.spillway.transfer.smb.SmbWriter;

/** Puts files back into a share on an SMB server, with their owners, ACLs, streams, times and flags. */
public final class SmbPutBack implements Transfer {
    /** A worker writes a batch's files one after the other, and each takes about 20 round trips. */
    private static final int BATCH_FILES = 32;
    private static final int BLOCK_BYTES = 512 << 10;
    /** With less free space than this, a failed write is attributed to a full share. */
    private static final long NEARLY_FULL = 1 << 20;

    private final TransferRequest request;
    private final SmbTree share;
    private final Bucket bucket;
    private final Throttle throttle;
    private final PutBack putBack;
    private final FetchBudget memory = new FetchBudget();
    /** A new folder takes no files until its draft is closed, and two workers would use the same draft. */
    private final ReadWriteLock folders = new ReentrantReadWriteLock();

    /** @param share is closed with this transfer */
    public SmbPutBack(TransferRequest request, SmbTree share, Bucket bucket, Throttle throttle, ShareLedger ledger,
            InstantSource clock) {
        this.request = request;
        this.share = share;
        this.bucket = bucket;
        this.throttle = throttle;
        putBack = new PutBack(ledger, share, clock);
    }

    @Override
    public List<Notice> check() throws TransferException, ObjectStoreException {
        boolean hasObjects = !new ExportListing(bucket, request, request.putBackPath().orElseThrow(), "").nextPage()
                .isEmpty();
        return List.of(putBack.check(request, hasObjects, throttle));
    }

    public long freeBytes() throws TransferException {
        try {
            return share.writer().readFreeBytes();
        } catch (IOException e) {
            throw new TransferException.Unreachable(SmbTree.describeFailure(share.address(), e));
        }
    }

    @Override
    public void prepare() {}

    @Override
    public Items items(String after, Excludes excludes) {
        FreedListing listing = putBack.list(request, after);
        Deque<Item> page = new ArrayDeque<>();
        return ItemBatch.group(() -> {
            while (page.isEmpty() && listing.hasNext()) {
                throttle.throwIfStopped();
                listing.nextPage().toItems(this::itemOf).filter(item -> !excludes.matches(item.name()))
                        .forEach(page::add);
            }
            return Optional.ofNullable(page.poll());
        }, BATCH_FILES, throttle, Batch::new);
    }

    private Item itemOf(ObjectStat version) {
        String name = putBack.ledger().nameOf(version);
        Optional<String> obstacle = ExportedFile.invalidPathReason(name, version.size());
        if (name.isEmpty() || Stream.of(name.split("/")).anyMatch(ShareNames.QUARANTINE::equalsIgnoreCase)) {
            obstacle = Optional.of("it would be inside a folder of the appliance");
        } else if (metadataOf(version).isLink() || version.attributes().system(ObjectFilters.MANIFEST).isPresent()) {
            obstacle = Optional
                    .of("links and Swift large objects cannot be written over SMB; use spillway bucket export");
        }
        return obstacle.<Item>map(why -> new Skipped(name, Kind.BAD_NAME, why))
                .orElseGet(() -> new ReturningFile(name, version));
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

    private Optional<FileStatus> find(String name) throws IOException {
        try {
            return Optional.of(share.stat(name));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Creates a missing folder, and those above it. Each has its owner and its ACL before it gets its name. */
    private void createFolders(String folder) throws IOException, ObjectStoreException {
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
                createFolders(folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1));
                Optional<ObjectKey> key = bucket.key(folder);
                Optional<ObjectStat> stored = key.isPresent() ? bucket.current(key.get()) : Optional.empty();
                try (SmbWriter.Draft draft = share.writer().begin(folder)) {
                    draft.publish(stored.map(SmbPutBack::attributesOf).orElse(Map.of()), putBack.now(), putBack.now());
                }
                putBack.recordCreated(folder);
            }
        } finally {
            folders.writeLock().unlock();
        }
    }

    /** Fails if the root is missing, or if something else has the folder's name. */
    private boolean hasFolder(String folder) throws IOException {
        Optional<FileStatus> existing = folder.isEmpty() ? Optional.of(share.stat("")) : find(folder);
        if (existing.filter(entry -> entry.type() != FileStatus.FOLDER).isPresent()) {
            throw new IOException(folder + " is a file or a link, not a folder");
        }
        return existing.isPresent();
    }

    @Override
    public void finishComparison(Tally compared) {}

    @Override
    public void close() {
        share.close();
    }

    /** One version that is to become a file or a folder. */
    private final class ReturningFile implements Item {
        private final String name;
        private final ObjectStat version;
        /** Whether this job has moved the file out of the quarantine, or has written it. */
        private boolean returned;
        private boolean fetched;
        /** Whether the comparison has found the file with all its attributes. */
        private boolean whole;

        ReturningFile(String name, ObjectStat version) {
            this.name = name;
            this.version = version;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long bytes() {
            return version.size();
        }

        private String folder() {
            return name.substring(0, name.lastIndexOf('/') + 1);
        }

        private boolean isFreed() {
            return ShareLedger.entryOf(version).isPresent();
        }

        @Override
        public void plan(Tally tally) throws TransferException {
            tally.add(Count.TOTAL, bytes());
            try {
                boolean missing = find(name).isEmpty();
                tally.add(missing ? Count.NEW : Count.UNCHANGED, bytes());
                if (missing && version.isArchived()) {
                    tally.report(Kind.ARCHIVED, name, "restore it with spillway object recall");
                }
            } catch (IOException e) {
                share.requireReachable();
                tally.report(Kind.UNWRITABLE, name, Posix.reason(e));
            }
        }

        /** Does all that needs no download, and returns whether the file is still missing. */
        private boolean needsContent() throws IOException, ObjectStoreException {
            if (returned || find(name).isPresent()) {
                return false;
            }
            createFolders(folder());
            returned = name.endsWith("/") || putBack.takeBack(name);
            if (returned) {
                share.writer().setTimes(name, Optional.of(putBack.now()), Optional.empty());
            }
            return !returned;
        }

        /** The file counts as just read, so that the next job does not remove it again. */
        private void write(ObjectContent content) throws IOException, ObjectStoreException {
            ByteBuffer block = ByteBuffer.allocate(Math.clamp(bytes(), 1, BLOCK_BYTES));
            try (SmbWriter.Draft draft = share.writer().begin(name)) {
                while (content.read(block.clear()) >= 0) {
                    throttle.throttleAndCount(block.position());
                    draft.append(block.array(), block.position());
                }
                draft.publish(attributesOf(version), putBack.now(), modifiedOf(version));
            }
            returned = true;
            fetched = true;
        }

        @Override
        public void copy(Tally tally) throws TransferException, ObjectStoreException {
            tally.add(Count.TOTAL, bytes());
            try {
                if (needsContent()) {
                    try (ObjectContent content = bucket.openVersion(version)) {
                        write(content);
                    }
                }
                tally.add(returned ? Count.COPIED : Count.UNCHANGED, bytes());
                if (returned) {
                    putBack.recordReturned(version);
                }
                if (fetched && isFreed()) {
                    tally.add(Count.FETCHED, bytes());
                }
            } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion _) {
                tally.report(Kind.VANISHED, name, "");
            } catch (ObjectStoreException.Archived _) {
                tally.report(Kind.ARCHIVED, name, "restore it with spillway object recall");
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Shredded | ObjectStoreException.KeyRefused e) {
                tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
            } catch (ObjectStoreException.Unavailable e) {
                if (!bucket.isLost(version)) {
                    throw e;
                }
                tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
            } catch (IOException e) {
                if (freeBytes() < bytes() + NEARLY_FULL) {
                    throw new TransferException.Unreachable(share.address() + " is full; make space there");
                }
                tally.report(Kind.UNWRITABLE, name, Posix.reason(e));
            }
        }

        @Override
        public void compare(Tally tally) throws TransferException {
            tally.add(Count.TOTAL, bytes());
            try {
                FileStatus file = share.stat(name);
                Optional<String> difference = findDifference(file);
                if (difference.isEmpty() && putBack.isOtherThanFreed(version, throttle)) {
                    difference = Optional.of("contents");
                }
                if (difference.isPresent()) {
                    tally.report(Kind.KEPT, name, difference.get() + (isFreed() ? PutBack.FREED_FILE_STAYS : ""));
                } else if (file.type() == FileStatus.FILE) {
                    compareAttributes(file, tally);
                } else if (putBack.hasCreated(name)) {
                    // Filling the folder has changed its time. The folders that the job found stay as they are.
                    share.writer().setTimes(name, Optional.empty(), Optional.of(modifiedOf(version)));
                    compareAttributes(file, tally);
                }
                tally.add(difference.isEmpty() ? Count.IDENTICAL : Count.DIFFERENT, bytes());
            } catch (IOException e) {
                share.requireReachable();
                tally.report(Kind.MISSING, name, e instanceof NoSuchFileException ? "" : Posix.reason(e));
                tally.add(Count.DIFFERENT, bytes());
            }
        }

        private Optional<String> findDifference(FileStatus file) {
            if (file.type() != (name.endsWith("/") ? FileStatus.FOLDER : FileStatus.FILE)) {
                return Optional.of("type");
            }
            if (file.length() != bytes()) {
                return Optional.of("size");
            }
            // The protocol has no times finer than 100 ns.
            return Optional.of("modification time").filter(_ -> file.type() == FileStatus.FILE
                    && !Duration.between(file.modified(), modifiedOf(version)).abs().minusNanos(100).isNegative());
        }

        private void compareAttributes(FileStatus file, Tally tally) throws IOException {
            Set<Loss> lost = SmbAttributes.findLosses(attributesOf(version), share.readAttributes(name, file));
            for (Loss loss : lost) {
                tally.report(switch (loss) {
                    case OWNER -> Kind.OWNER_NOT_SET;
                    case ACL -> Kind.ACL;
                    case CREATION_TIME, MODIFICATION_TIME, FLAGS, STREAMS -> Kind.EXTENDED_ATTRIBUTES;
                }, name, "the server has other " + loss.subject() + " than the copy");
            }
            if (FileAttributes.storedIn(version).filter(FileAttributes::omitsXattrs).isPresent()) {
                tally.report(Kind.EXTENDED_ATTRIBUTES, name, "those beyond 16 KiB, including streams");
            }
            whole = lost.isEmpty();
        }
    }

    /** Versions that share their requests to a target, and their changes of the ledger. */
    private final class Batch extends ItemBatch {
        private final List<ReturningFile> files = members(ReturningFile.class);

        Batch(List<Item> members) {
            super(members, throttle);
        }

        @Override
        protected void lookUp() {}

        @Override
        protected void copyTogether() throws ObjectStoreException {
            List<ReturningFile> wanted = new ArrayList<>();
            for (ReturningFile file : files) {
                try {
                    if (file.needsContent()) {
                        wanted.add(file);
                    }
                } catch (IOException _) {
                    // The file is retried individually, which reports the cause.
                }
            }
            try {
                memory.fetch(bucket, wanted.stream().map(file -> file.version).toList(), throttle,
                        (index, content) -> wanted.get(index).write(content));
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable _) {
                // The individual reads will identify the object that is damaged or lost, or wait for its target.
            }
        }

        /** An entry of the ledger is closed only once the name of its file is durable. */
        @Override
        public void compare(Tally tally) throws TransferException, ObjectStoreException {
            super.compare(tally);
            List<ReturningFile> back = files.stream()
                    .filter(file -> file.whole && !putBack.ledger().isLeaving(file.version)).toList();
            try {
                for (String folder : back.stream().map(ReturningFile::folder).distinct().toList()) {
                    share.writer().sync(folder);
                }
            } catch (IOException e) {
                throw new TransferException.Unreachable(SmbTree.describeFailure(share.address(), e));
            }
            putBack.removeOutdatedNotes(files.stream().map(ReturningFile::name).toList());
            share.requireReachable();
            putBack.ledger().close(back.stream().map(file -> file.version).toList());
        }
    }
}
