package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.PartsDigest;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Items;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.ForeignEntry;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.SourceFile;
import io.spillway.transfer.free.Quarantine;

/** Copies the current objects of a bucket into a folder, with their times, modes and owners. Deletes nothing there. */
public final class FolderExport implements Transfer {
    /** With less free space than this, a failed write is attributed to a full disk. */
    private static final long NEARLY_FULL = 1 << 20;
    private static final int BATCH_FILES = 256;

    private final TransferRequest request;
    private final Folder folder;
    private final AllowedFolders allowed;
    private final Bucket bucket;
    private final Throttle throttle;
    private final FormatLevel level;
    private final Optional<PutBack> putBack;
    /** The bytes that the batches of this job may hold. Ten batches, in a heap of 320 MiB, fill 1 Gbit/s at 60 ms. */
    private final Semaphore memory = new Semaphore(
            Math.clamp(Hardware.detect().heap() / 8, 2 * ItemBatch.MAX_BYTES, 64 * ItemBatch.MAX_BYTES), true);

    public FolderExport(TransferRequest request, Folder folder, AllowedFolders allowed, Bucket bucket,
            Throttle throttle, FormatLevel level, InstantSource clock) {
        putBack = request.putBackPath().map(_ -> new PutBack(FileNames.path(folder.path()), clock));
        this.level = level;
        this.request = request;
        this.folder = folder;
        this.allowed = allowed;
        this.bucket = bucket;
        this.throttle = throttle;
    }

    @Override
    public List<Notice> check() throws TransferException, ObjectStoreException {
        if (!Files.isWritable(allowed.open(folder))) {
            throw new TransferException.Refused("the appliance cannot write to " + folder.path()
                    + "; give the user of the service write access, and under systemd add the folder to"
                    + " ReadWritePaths");
        }
        boolean empty = new ExportListing(bucket, request, "").nextPage().isEmpty();
        if (putBack.isPresent()) {
putBack.get().requireNonEmptyShare();
if (empty) {
                throw new TransferException.Refused(request.source() + " is neither a file nor a folder in the bucket;"
                        + " give the path from the root of the share, as it was spelled at the offload,"
                        + " or look among the bucket's deleted objects");
            }
            return List.of(new Notice("Only missing files are put back; nothing is replaced. Those in the quarantine"
                    + " need neither a download nor free space.", false));
        }
        return empty
                ? List.of(new Notice(
                        request.source() + " has no objects. Check the name; a prefix names a folder, not an object.",
                        true))
                : List.of();
    }

    /** The free space of the destination. */
    public long freeBytes() throws TransferException {
        try {
            return Files.getFileStore(allowed.open(folder)).getUsableSpace();
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    private TransferException unreachable(IOException e) {
        return new TransferException.Unreachable("the folder " + folder.path() + " fails: " + Posix.reason(e));
    }

    @Override
    public void prepare() {}

    /** A put-back cannot replace a file by a link, so it indexes the names that exist before it writes the others. */
    @Override
    public Items itemsToCopy(String after, Excludes excludes, Tally plan)
            throws TransferException, ObjectStoreException {
        if (putBack.isPresent()) {
            Items batches = items(after, excludes);
            for (Optional<Item> next = batches.next(); next.isPresent(); next = batches.next()) {
                throttle.throwIfStopped();
                for (ExportItem object : ((Batch) next.get()).objects) {
                    object.indexExistingLink();
                }
            }
        }
        return items(after, excludes);
    }

    @Override
    public Items items(String after, Excludes excludes) throws TransferException {
        Path root = allowed.open(folder);
        Destination destination;
        try {
            destination = new Destination(root, allowed.ownFolders(), request.source(), this::find, putBack);
        } catch (IOException e) {
            throw unreachable(e);
        }
        Items objects = new Items() {
            private final Deque<Item> page = new ArrayDeque<>();
            private final ExportListing listing = new ExportListing(bucket, request, after);

            @Override
            public Optional<Item> next() throws TransferException, ObjectStoreException {
                while (page.isEmpty() && listing.hasNext()) {
                    // An unmounted share must not be replaced by files in its mount point.
                    Path _ = allowed.open(folder);
                    for (ObjectStat object : listing.nextPage()) {
                        String name = object.ref().key().value().substring(request.prefix().length());
                        if (!excludes.matches(name)) {
                            page.add(ExportedFile.invalidPathReason(name, object.size())
                                    .<Item>map(why -> new Skipped(name, Kind.BAD_NAME, why))
                                    .orElseGet(() -> new ExportItem(name, object, destination)));
                        }
                    }
                }
                return Optional.ofNullable(page.poll());
            }
        };
        return ItemBatch.group(objects, BATCH_FILES, throttle, members -> new Batch(members, destination));
    }

    private Optional<ObjectStat> find(String relative) throws ObjectStoreException {
        Optional<ObjectKey> other = bucket.key(relative);
        return other.isPresent() ? bucket.current(other.get()) : Optional.empty();
    }

    @Override
    public void finishComparison(Tally compared) throws TransferException, ObjectStoreException {
        if (putBack.isEmpty()) {
            return;
        }
        Path root = allowed.open(folder);
        try (Quarantine quarantine = Quarantine.find(root).orElse(null)) {
            if (quarantine != null) {
                new NoteComparison(bucket, quarantine, new Excludes(request.excludes()), compared)
                        .compare(root, request.putBackPath().orElseThrow(), allowed.ownFolders(), throttle);
            }
        } catch (IOException e) {
            compared.report(Kind.NOTE_UNREAD, ShareNames.NOTE, Posix.reason(e));
        }
    }

    /** Objects that share their requests to a target, and their syncs. */
    private final class Batch extends ItemBatch {
        private final List<ExportItem> objects = members(ExportItem.class);
        private final Destination destination;

        Batch(List<Item> members, Destination destination) {
            super(members, throttle);
            this.destination = destination;
        }

        @Override
        protected void lookUp() {
            Map<Path, Boolean> realFolders = new HashMap<>();
            objects.forEach(object -> object.realFolders = realFolders);
        }

        @Override
        public void compare(Tally tally) throws TransferException, ObjectStoreException {
            putBack.ifPresent(job -> job.removeOutdatedNotes(objects.stream().map(ExportItem::name).toList()));
            super.compare(tally);
        }

        @Override
        protected void copyTogether() throws ObjectStoreException {
            Map<ExportItem, ExportedFile> wanted = new LinkedHashMap<>();
            for (ExportItem object : objects) {
                object.fileToWrite().ifPresent(file -> wanted.put(object, file));
            }
            if (wanted.isEmpty()) {
                lookUp();
                return;
            }
            try (ExportWriter writer = new ExportWriter(destination, wanted.size())) {
                Map<ExportItem, Boolean> owned = fetchAndWrite(wanted, writer);
                writer.publish(!request.has(Option.OVERWRITE));
                wanted.forEach((object, file) -> object.written = Optional.ofNullable(owned.get(object))
                        .map(hasOwner -> new WriteResult(file.type(), object.bytes(), hasOwner)));
            } catch (IOException _) {
                // A file may be renamed but not durable, so each is rewritten individually.
                wanted.keySet().forEach(object -> object.inDoubt = true);
            } catch (ObjectStoreException.Damaged _) {
                // The individual reads will identify the object with the damaged row.
            }
            lookUp();
        }

        /** Returns, for each object that was written, whether its owner could be set. */
        private Map<ExportItem, Boolean> fetchAndWrite(Map<ExportItem, ExportedFile> wanted, ExportWriter writer)
                throws ObjectStoreException {
            int bytes = Math.toIntExact(wanted.keySet().stream().mapToLong(ExportItem::bytes).sum());
            try (var _ = Work.waitFor(Wait.QUEUE)) {
                memory.acquireUninterruptibly(bytes);
            }
            try {
                throttle.throwIfStopped();
                var contents = bucket.fetch(wanted.keySet().stream().map(object -> object.listed).toList()).iterator();
                Map<ExportItem, Boolean> owned = new HashMap<>();
                wanted.forEach((object, file) -> contents.next().ifPresent(content -> {
                    try (content) {
                        owned.put(object, writer.write(file, content, throttle));
                    } catch (IOException | ObjectStoreException _) {
                        // The object is retried individually, which reports the cause.
                    }
                }));
                return owned;
            } finally {
                memory.release(bytes);
            }
        }
    }

    private record WriteResult(int type, long size, boolean hasOwner) {}

    private final class ExportItem implements Item {
        private final String name;
        private final ObjectKey key;
        private final ObjectStat listed;
        private final boolean manifest;
        private final Destination destination;
        /** Shared by the members of a batch. */
        private Map<Path, Boolean> realFolders = Map.of();
        /** The result, if the batch has already written this file. */
        private Optional<WriteResult> written = Optional.empty();
        private boolean inDoubt;
        private boolean takenBack;

        ExportItem(String name, ObjectStat listed, Destination destination) {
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

        /** Returns the file to export, or empty if it is unchanged, was in the quarantine or has a problem. */
        Optional<ExportedFile> fileToWrite() throws ObjectStoreException {
            ExportedFile file = file(listed);
            try {
                boolean needed = examine(listed, file, new Tally()).filter(work -> work != Count.UNCHANGED).isPresent();
                takenBack = needed && takeBack(file);
                return needed && !takenBack ? Optional.of(file) : Optional.empty();
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        @Override
        public String name() {
            return name;
        }

        /** Other tools' folders and links get their own names, unless another object has that name. */
        private ExportedFile file(ObjectStat object) throws ObjectStoreException {
            Optional<ForeignEntry> foreign = ExportedFile.foreign(name, object);
            String plain = foreign.map(ForeignEntry::name).orElse(name);
            Optional<ObjectStat> rival = plain.equals(name) ? Optional.empty() : find(plain);
            if (foreign.filter(entry -> !entry.isFolder()).isPresent()) {
                return file(rival.isPresent() || bucket.hasFolder(plain) ? name : plain, object);
            }
            if (!isFolder(name, object) || (rival.isPresent() && !isFolder(plain, rival.get()))) {
                return file(name, object);
            }
            // All markers of one folder must agree on its attributes.
            return file(plain + "/", find(plain + "/").or(() -> rival).orElse(object));
        }

        private ExportedFile file(String path, ObjectStat object) {
            return destination.resolve(path, object);
        }

        /** As in the mount, any empty object yields to a folder of its name. */
        private boolean isFolder(String relative, ObjectStat object) throws ObjectStoreException {
            return object.size() == 0 && !relative.endsWith("/")
                    && (ExportedFile.foreign(relative, object).isPresent() || bucket.hasFolder(relative));
        }

        private boolean takeBack(ExportedFile file) throws IOException, ObjectStoreException {
            if (putBack.isEmpty() || file.type() != FileStatus.FILE) {
                return false;
            }
            destination.createFolders(file.folder(), file);
            return putBack.get().takeBack(name, file);
        }

        /** A put-back leaves the attributes of the folders that it finds alone. */
        private boolean isKeptFolder(ExportedFile file, FileStatus existing) {
            return file.type() == FileStatus.FOLDER && existing.type() == FileStatus.FOLDER
                    && putBack.filter(job -> !job.hasCreated(file.path())).isPresent();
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
            Optional<FileStatus> existing = file.existing(realFolders);
            if (existing.isEmpty()) {
                return Optional.of(Count.NEW);
            }
            if (putBack.isPresent()) {
                // The comparison reports a file that differs.
                return Optional.of(Count.UNCHANGED);
            }
            if (file.difference(existing.get(), object.size()).isEmpty()) {
                // The destination may be unable to hold what is missing, so only --overwrite tries again.
                boolean retry = request.has(Option.OVERWRITE)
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
            Optional<ObjectStat> stored = manifest ? bucket.current(key) : Optional.of(listed);
            if (!manifest || stored.filter(ExportItem::isManifest).isEmpty()) {
                return stored;
            }
            try (ObjectContent content = bucket.open(key)) {
                return Optional.of(content.stat());
            } catch (ObjectStoreException e) {
                reportUnreadable(e, tally);
                return Optional.empty();
            }
        }

        private void reportUnreadable(ObjectStoreException failure, Tally tally) throws ObjectStoreException {
            if (failure instanceof ObjectStoreException.Unavailable) {
                throw failure;
            }
            tally.report(Kind.UNREADABLE, name,
                    "its content or its Swift segments cannot be read: " + failure.getMessage());
        }

        private boolean shouldKeepExisting(ExportedFile file, FileStatus existing) {
            return !request.has(Option.OVERWRITE) && file.isOlderThan(existing);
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
                    tally.report(Kind.UNWRITABLE, name, Posix.reason(e));
                }
            }
        }

        private void warnOfUnknownAcl(ExportedFile file, Tally tally) {
            if (file.attributes().mayGrantMore()) {
                tally.report(level.isAtLeast(FormatLevel.V26) ? Kind.ACL_UNKNOWN : Kind.ACL, name,
                        "an earlier release imported it; if it had an ACL, check who can read the copy");
            }
        }

        private void reportArchived(Tally tally) {
            tally.report(Kind.ARCHIVED, name, "restore it with spillway object recall");
        }

        @Override
        public void copy(Tally tally) throws TransferException, ObjectStoreException {
            if (takenBack) {
                tally.add(Count.TOTAL, listed.size());
                tally.add(Count.COPIED, listed.size());
                return;
            }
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
                    if (putBack.isEmpty()) {
                        relink(file);
                    }
                    tally.add(Count.UNCHANGED, object.get().size());
                } else if (work.equals(Optional.of(Count.UNCHANGED)) && putBack.isPresent()) {
                    // The failed batch may have given the file its name, which is then not durable yet.
                    FileTrees.sync(file.folder());
                    tally.add(Count.UNCHANGED, object.get().size());
                } else if (work.isPresent() && takeBack(file)) {
                    tally.add(Count.COPIED, object.get().size());
                } else if (work.isPresent()) {
                    write(tally);
                }
            } catch (ObjectStoreException.NoSuchKey _) {
                tally.report(Kind.VANISHED, name, "");
            } catch (ObjectStoreException.InvalidPart e) {
                reportUnreadable(e, tally);
            } catch (ObjectStoreException.Archived _) {
                reportArchived(tally);
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Shredded | ObjectStoreException.KeyRefused e) {
                tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
            } catch (IOException e) {
                if (freeBytes() < object.get().size() + NEARLY_FULL) {
                    throw new TransferException.Unreachable(
                            "the disk of " + folder.path() + " is full; make space there");
                }
                tally.report(Kind.UNWRITABLE, name, Posix.reason(e));
            }
        }

        void indexExistingLink() {
            ExportedFile file = file(name, listed);
            try {
                Optional<FileStatus> existing = file.linkIdentity().isEmpty() || isForbidden(file)
                        ? Optional.empty()
                        : file.existing(new HashMap<>());
                if (existing.isPresent() && file.difference(existing.get(), listed.size()).isEmpty()) {
                    relink(file);
                }
            } catch (IOException _) {
                // The comparison reports the names that stay separate.
            }
        }

        private void relink(ExportedFile file) throws IOException {
            if (file.linkIdentity().isPresent()) {
                try (ExportWriter writer = new ExportWriter(destination, 1)) {
                    if (writer.relink(file, throttle) && putBack.isEmpty()) {
                        writer.publish(!request.has(Option.OVERWRITE));
                    }
                }
            }
        }

        private void write(Tally tally) throws IOException, ObjectStoreException {
            // A client may have replaced the object since it was examined.
            try (ObjectContent content = bucket.open(key); ExportWriter writer = new ExportWriter(destination, 1)) {
                ExportedFile file = file(content.stat());
                boolean owned = writer.write(file, content, throttle);
                writer.publish(!request.has(Option.OVERWRITE));
                count(new WriteResult(file.type(), content.stat().size(), owned), tally);
            }
        }

        private void count(WriteResult file, Tally tally) {
            if (!file.hasOwner()) {
                tally.report(Kind.OWNER_NOT_SET, name, "");
            }
            tally.add(Count.COPIED, file.size());
            if (putBack.isPresent() && file.type() == FileStatus.FILE) {
                tally.add(Count.FETCHED, file.size());
            }
            if (file.type() == FileStatus.LINK) {
                tally.report(Kind.SYMBOLIC_LINK, name, "");
            }
        }

        /** An imported ETag need not be an MD5, so only the object's bytes can show a difference. */
        private boolean contentsMatch(ExportedFile file, ObjectStat object) throws IOException, ObjectStoreException {
            if (!request.has(Option.CHECKSUM)) {
                return true;
            }
            String etag = SourceFile.etag(file.path(), FileStatus.of(file.path()), object.partSizes(), throttle);
            return (!isManifest(object) && etag.equals(object.etag())) || etag.equals(computeEtag(object.partSizes()));
        }

        private String computeEtag(List<Long> partSizes) throws IOException, ObjectStoreException {
            PartsDigest digest = new PartsDigest(ChecksumAlgorithm.MD5, partSizes);
            ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
            try (ObjectContent content = bucket.open(key)) {
                while (content.read(buffer.clear()) >= 0) {
                    throttle.throttleAndCount(buffer.position());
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
                Optional<FileStatus> existing = isForbidden(file) ? Optional.empty() : finalizeAndStat(file, tally);
                Optional<String> difference = existing.isEmpty()
                        ? Optional.empty()
                        : file.difference(existing.get(), object.size());
                if (existing.isEmpty()) {
                    tally.report(Kind.MISSING, name, "");
                } else if (isKeptFolder(file, existing.get())) {
                    tally.add(Count.IDENTICAL, object.size());
                    return;
                } else if (difference.isEmpty() && contentsMatch(file, object)) {
                    file.attributes().findOmissions(file.path(), existing.get())
                            .forEach((kind, detail) -> tally.report(kind, name, detail));
                    warnOfUnknownAcl(file, tally);
                    tally.add(Count.IDENTICAL, object.size());
                    return;
                } else {
                    tally.report(putBack.isPresent() ? Kind.KEPT : Kind.DIFFERENT, name, difference.orElse("contents"));
                }
            } catch (IOException e) {
                tally.report(Kind.MISSING, name, Posix.reason(e));
            } catch (ObjectStoreException e) {
                reportUnreadable(e, tally);
            }
            tally.add(Count.DIFFERENT, object.size());
        }

        /**
         * Sets a folder's time and mode after the copy, because writing into it changes the time and the mode may
         * forbid writing.
         */
        private Optional<FileStatus> finalizeAndStat(ExportedFile file, Tally tally) throws IOException {
            Optional<FileStatus> existing = file.existing(realFolders);
            if (file.type() != FileStatus.FOLDER
                    || existing.filter(it -> it.type() == FileStatus.FOLDER && !isKeptFolder(file, it)).isEmpty()) {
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
}
