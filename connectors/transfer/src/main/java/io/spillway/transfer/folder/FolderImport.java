package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.object.Tags;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;
import io.spillway.policy.fact.Facts;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.DirectImport;
import io.spillway.transfer.bucket.DirectTargets;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.bucket.PacksAhead;
import io.spillway.transfer.folder.FolderWalk.Entry;

/** Copies a folder into a bucket. Each object gets its file's modification time as its last-modified time. */
public final class FolderImport implements Transfer {
    /** A file that changes during this many consecutive reads is reported as unstable. */
    private static final int MAX_READ_ATTEMPTS = 3;
    /**
     * Read and search for group and others. A folder that denies more of these than the root is kept, or an export
     * would open it.
     */
    private static final int GROUP_OTHER_READ_SEARCH = 0055;
    private static final int READ_BY_ALL = 0444;
    /** A worker reads a batch's files sequentially, so larger batches would not hide a share's latency. */
    private static final int BATCH_FILES = 128;

    private final TransferRequest request;
    private final Folder folder;
    private final AllowedFolders allowed;
    private final Bucket bucket;
    private final BucketWriter writer;
    private final Forecast forecast;
    private final Throttle throttle;
    private final DirectImport direct;
    private final boolean rulesReadMetadata;
    private volatile boolean sawReads;

    public FolderImport(TransferRequest request, Folder folder, AllowedFolders allowed, Bucket bucket,
            BucketWriter writer, Forecast forecast, Throttle throttle, DirectTargets targets) {
        this.direct = new DirectImport(request, forecast, writer, targets);
        this.request = request;
        this.folder = folder;
        this.allowed = allowed;
        this.bucket = bucket;
        this.writer = writer;
        this.forecast = forecast;
        this.throttle = throttle;
        rulesReadMetadata = !forecast.needsOnlyListing();
    }

    @Override
    public List<Notice> check() throws TransferException {
        List<Notice> notices = new ArrayList<>();
        try (Stream<Path> entries = Files.list(allowed.open(folder))) {
            if (entries.findAny().isEmpty()) {
                notices.add(new Notice(folder.path() + " is empty. Is the share mounted?", true));
            } else if (!request.has(Option.ALL_FOLDERS)) {
                notices.add(
                        new Notice("To keep the owners, modes and times of all folders, add --all-folders.", false));
            }
        } catch (IOException e) {
            throw new TransferException.Refused(unreadable(e));
        }
        return notices;
    }

    private String unreadable(IOException e) {
        return "the appliance cannot read the folder " + folder.path() + " (" + Posix.reason(e)
                + "); give the user of the service read access to it";
    }

    @Override
    public void prepare() throws ObjectStoreException {
        writer.createIfAbsent();
    }

    @Override
    public Items items(String after, Excludes excludes) throws TransferException {
        FolderWalk walk;
        int rootMode;
        try {
            rootMode = FileStatus.of(allowed.open(folder)).mode();
            walk = new FolderWalk(allowed.open(folder), after, excludes, allowed.ownFolders(),
                    FolderWalk.BATCH);
        } catch (IOException e) {
            throw new TransferException.Unreachable(unreadable(e));
        }
        Items entries = () -> {
            Optional<Entry> entry = walk.next();
            if (entry.isPresent()) {
                throttle.throwIfStopped();
                return Optional.of(item(entry.get(), rootMode));
            }
            requireMounted();
            return Optional.empty();
        };
        return ItemBatch.group(entries, BATCH_FILES, throttle, Batch::new);
    }

    @Override
    public Items itemsToCopy(String after, Excludes excludes, Tally plan) throws TransferException {
        Items batches = items(after, excludes);
        return direct.findMoves(plan).isEmpty() ? batches : new PacksAhead(batches, after, direct, plan);
    }

    @Override
    public List<Notice> describePlan(Tally plan) {
        return direct.describePlan(plan);
    }

    /** Fails the attempt if the share is unmounted, instead of reporting each file as a failure. */
    private void requireMounted() throws TransferException {
        Path _ = allowed.open(folder);
    }

    private Item item(Entry entry, int rootMode) throws TransferException {
        return switch (entry) {
            case Entry.LeftOut(String name, Kind kind, String detail) -> {
                requireMounted();
                yield new Skipped(name, kind, detail);
            }
            case Entry.Found found when found.status().type() == FileStatus.FOLDER && !found.emptyFolder()
                    && !request.has(Option.ALL_FOLDERS) && (rootMode & ~found.status()
                            .mode() & GROUP_OTHER_READ_SEARCH) == 0 ->
                new FileOmissions(found);
            case Entry.Found found -> bucket.key(found.name())
                    .<Item>map(key -> writer.tooLargeReason(found.status().length())
                            .<Item>map(why -> new Skipped(found.name(), Kind.TOO_LARGE, why))
                            .orElseGet(() -> new File(found, key)))
                    .orElseGet(() -> new Skipped(found.name(), Kind.BAD_NAME,
                            "a key has at most " + ObjectKey.MAX_BYTES + " bytes"));
        };
    }

    @Override
    public List<Notice> planNotices() {
        List<Notice> notices = new ArrayList<>(forecast.notices());
        if (!sawReads) {
            notices.add(
                    new Notice(
                            "No file has an access time after its last change, so object.idle counts from that change."
                                    + " If the share does not record reads (noatime), files in use will look idle.",
                            false));
        }
        return notices;
    }

    @Override
    public boolean plansInOnePass() {
        return forecast.plansInOnePass();
    }

    @Override
    public void finishComparison(Tally compared) throws ObjectStoreException {
        bucket.countExtra(compared);
    }

    /** The store has no time before 1970, and none in the future. The metadata keeps the true one. */
    private static Instant lastModified(FileStatus file) {
        return file.modified().isBefore(Instant.EPOCH) ? Instant.EPOCH : file.modified().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Returns a file's last read time. Folders and links have none, because every walk reads them. */
    private Optional<Instant> lastRead(FileStatus file) {
        Instant now = forecast.clock().instant();
        Instant read = file.accessed().isAfter(now) ? now : file.accessed();
        return file.type() == FileStatus.FILE && read.isAfter(file.modified()) ? Optional.of(read) : Optional.empty();
    }

    /**
     * Whether the access time stems from the import that wrote the object. Only root and the owner read without a
     * trace.
     */
    private static boolean isOwnRead(FileStatus file, ObjectStat object) throws IOException {
        return Duration.between(object.version().writtenAt(), file.accessed()).abs().toMinutes() == 0
                && !List.of(0, file.uid()).contains(FileStatus.read(Path.of("/proc/self")).uid());
    }

    /** Files that share one page of the bucket, their syncs and one log command. */
    private final class Batch extends ItemBatch implements PacksAhead.Packable {
        private List<File> files = members(File.class);

        Batch(List<Item> members) {
            super(members, throttle);
        }

        @Override
        public List<File> findNewFiles() throws ObjectStoreException {
            Set<ObjectKey> existing = bucket.findAll(files.stream().map(File::key).toList()).keySet();
            return files.stream().filter(file -> !existing.contains(file.key)).toList();
        }

        /** Files in packs count toward their upload's weight instead. */
        @Override
        public int weight() {
            return Math.max(1, super.weight() - (int) files.stream().filter(file -> file.upload.isPresent()).count());
        }

        @Override
        public void copy(Tally tally) throws TransferException, ObjectStoreException {
            for (File file : files) {
                file.awaitPack(tally);
            }
            files = files.stream().filter(file -> !file.stored).toList();
            super.copy(tally);
        }

        @Override
        protected void lookUp() throws ObjectStoreException {
            Map<ObjectKey, BatchReads.Listed> found = bucket.findAll(files.stream().map(File::key).toList());
            Set<VersionId> lost = bucket.findLost(found.values().stream().map(BatchReads.Listed::stat).toList());
            for (File file : files) {
                BatchReads.Listed listed = found.get(file.key);
                if (listed != null) {
                    file.object = Optional.of(listed.stat());
                    file.lost = lost.contains(listed.stat().version());
                    file.knownRead = listed.lastRead().orElse(Instant.EPOCH);
                }
            }
        }

        @Override
        protected void copyTogether() throws ObjectStoreException {
            try (ObjectImports.Batch batch = writer.beginBatch()) {
                try {
                    for (File file : files) {
                        file.addTo(batch, file.bytes());
                    }
                } catch (TransferException.NoSpace | ObjectStoreException.InsufficientStorage _) {
                    // What has fitted is committed, so that a policy can move it.
                }
                try (var _ = Work.waitFor(Wait.DISK)) {
                    Set<ObjectKey> stored = batch.commit();
                    files.forEach(file -> file.stored = stored.contains(file.key));
                }
            }
        }
    }

    private final class File implements Item, DirectImport.Source {
        private final Entry.Found entry;
        private final ObjectKey key;
        /** The current object. It has its tags only after {@link #reloadObject}. */
        private Optional<ObjectStat> object = Optional.empty();
        private boolean lost;
        private Instant knownRead = Instant.EPOCH;
        /** Whether the batch has committed this file. */
        private boolean stored;
        private Optional<PacksAhead.Upload> upload = Optional.empty();

        File(Entry.Found entry, ObjectKey key) {
            this.entry = entry;
            this.key = key;
        }

        @Override
        public String name() {
            return entry.name();
        }

        @Override
        public long bytes() {
            return entry.status().length();
        }

        private void reloadObject() throws ObjectStoreException {
            object = bucket.current(key);
            lost = object.isPresent() && bucket.isLost(object.get());
        }

        private boolean isUpToDate(FileStatus file) {
            return object.isPresent() && difference(object.get(), file).isEmpty();
        }

        @Override
        public void plan(Tally tally) throws ObjectStoreException {
            FileStatus file = entry.status();
            // The access check costs a round trip. If an ACL denies what the mode allows, the copy reports it.
            if (file.type() == FileStatus.FILE && (file.mode() & READ_BY_ALL) != READ_BY_ALL
                    && !Files.isReadable(entry.path())) {
                tally.report(Kind.UNREADABLE, name(), "Permission denied");
                return;
            }
            tally.add(Count.TOTAL, file.length());
            if (lastRead(file).isPresent()) {
                sawReads = true;
            }
            reportFindings(tally);
            if (isUpToDate(file)) {
                tally.add(Count.UNCHANGED, file.length());
            } else if (object.isPresent() && shouldKeepExisting(object.get(), file)) {
                reportKept(tally, object.get());
            } else {
                tally.add(object.isPresent() ? Count.CHANGED : Count.NEW, file.length());
                forecast.locks().planNew(ObjectLock.NONE, lastModified(file));
                if (forecast.hasPolicies()) {
                    previewRules(file, tally);
                }
            }
        }

        private void previewRules(FileStatus file, Tally tally) throws ObjectStoreException {
            if (object.isPresent()) {
                reloadObject();
            }
            forecast.count(facts().withTags(tags(object).pairs()), tally);
            if (object.isPresent()) {
                bucket.factsWhenNoncurrent(object.get(), lastModified(file), forecast.clock().instant())
                        .filter(forecast::expires).ifPresent(facts -> forecast.count(facts, tally));
            }
        }

        @Override
        public ObjectKey key() {
            return key;
        }

        @Override
        public Instant modified() {
            return entry.status().modified();
        }

        @Override
        public void assignTo(PacksAhead.Upload pack) {
            upload = Optional.of(pack);
        }

        @Override
        public void addToPack(ObjectImports.Batch batch) throws TransferException.NoSpace, ObjectStoreException {
            addTo(batch, 0);
        }

        void awaitPack(Tally tally) throws TransferException, ObjectStoreException {
            Optional<Tally.Effect> move = upload.isPresent() ? upload.get().awaitCommit(key) : Optional.empty();
            move.ifPresent(done -> tally.add(done, new Tally.Amount(1, bytes())));
            stored = move.isPresent();
        }

        void addTo(ObjectImports.Batch batch, long localBytes) throws TransferException.NoSpace, ObjectStoreException {
            FileStatus file = entry.status();
            if (isUpToDate(file) || !mayWrite(file)) {
                return;
            }
            try (BucketWriter.Write write = writer.begin(file.length(), localBytes);
                    SourceFile source = SourceFile.open(entry.path(), file)) {
                write.add(batch, putRequest(file, source), history(file), source);
            } catch (IOException | ObjectStoreException.PreconditionFailed | ObjectStoreException.NoSuchKey
                    | ObjectStoreException.RetentionTooLong _) {
                // The file is retried individually, which reports the cause.
            }
        }

        /** Reads the object that the file would replace, with its tags. False if that object has to be kept. */
        private boolean mayWrite(FileStatus file) throws ObjectStoreException {
            if (object.isPresent()) {
                reloadObject();
            }
            return object.isEmpty() || !shouldKeepExisting(object.get(), file);
        }

        private PutRequest putRequest(FileStatus file, SourceFile source) {
            WriteCondition unchanged = object.<WriteCondition>map(stat -> new WriteCondition.IfMatch(stat.etag()))
                    .orElse(WriteCondition.IF_ABSENT);
            return new PutRequest(writer.name(), key, attributes(file, source), tags(object), Set.of(),
                    Optional.empty(), unchanged, forecast.locks().of(ObjectLock.NONE, lastModified(file)));
        }

        private SourceHistory history(FileStatus file) {
            return SourceHistory.of(file.modified()).withLastRead(lastRead(file));
        }

        @Override
        public void copy(Tally tally) throws TransferException, ObjectStoreException {
            tally.add(Count.TOTAL, bytes());
            if (stored) {
                tally.add(Count.COPIED, bytes());
                reportFindings(tally);
                return;
            }
            for (int attempt = 0; attempt < MAX_READ_ATTEMPTS; attempt++) {
                try {
                    FileStatus file = attempt == 0 ? entry.status() : FileStatus.of(entry.path());
                    if (file.type() != entry.status().type()) {
                        break;
                    }
                    copy(file, tally);
                    return;
                } catch (SourceFile.Changed | ObjectStoreException.PreconditionFailed
                        | ObjectStoreException.NoSuchKey _) {
                    // The file or the object has changed since it was looked at.
                    throttle.throwIfStopped();
                    reloadObject();
                } catch (ObjectStoreException.RetentionTooLong e) {
                    tally.report(Kind.UNWRITABLE, name(), String.valueOf(e.getMessage()));
                    return;
                } catch (IOException e) {
                    requireMounted();
                    tally.report(e instanceof NoSuchFileException ? Kind.VANISHED : Kind.UNREADABLE, name(),
                            Posix.reason(e));
                    return;
                }
            }
            tally.report(Kind.UNSTABLE, name(), "");
        }

        private void copy(FileStatus file, Tally tally) throws IOException, TransferException, ObjectStoreException {
            if (isUpToDate(file) && contentsMatch(object.get(), file)) {
                Optional<Instant> read = lastRead(file).filter(knownRead.plus(ObjectImports.READ_STEP)::isBefore);
                if (read.isPresent() && !isOwnRead(file, object.get())) {
                    writer.noteRead(object.get(), read.get());
                }
                tally.add(writer.isWrittenByThisJob(object.get()) ? Count.COPIED : Count.UNCHANGED, file.length());
            } else if (mayWrite(file)) {
                try (BucketWriter.Write write = writer.begin(file.length());
                        SourceFile source = SourceFile.open(entry.path(), file)) {
                    tally.add(Count.COPIED, write.put(putRequest(file, source), history(file), source).size());
                }
            } else {
                reportKept(tally, object.orElseThrow());
                return;
            }
            reportFindings(tally);
        }

        @Override
        public void compare(Tally tally) throws TransferException, ObjectStoreException {
            FileStatus file = entry.status();
            tally.add(Count.TOTAL, file.length());
            if (object.isEmpty()) {
                boolean expired = forecast.surelyExpires(facts());
                tally.add(expired ? Count.EXPIRED : Count.DIFFERENT, file.length());
                if (!expired) {
                    tally.report(Kind.MISSING, name(), "");
                }
                return;
            }
            tally.add(Count.SHARED, object.get().size());
            Optional<String> difference = difference(object.get(), file);
            try {
                if (difference.isEmpty() && !contentsMatch(object.get(), file)) {
                    difference = Optional.of("contents");
                }
            } catch (IOException e) {
                requireMounted();
                difference = Optional.of("contents cannot be compared: " + Posix.reason(e));
            }
            tally.add(difference.isEmpty() ? Count.IDENTICAL : Count.DIFFERENT, file.length());
            if (difference.isPresent()) {
                tally.report(Kind.DIFFERENT, name(), difference.get());
            }
        }

        /** An object that another tool uploaded differs in its age, even if all else is the same. */
        private Optional<String> difference(ObjectStat object, FileStatus file) {
            if (lost) {
                return Optional.of("its bytes are lost; run the import again");
            }
            if (file.type() != FileStatus.LINK && object.size() != file.length()) {
                return Optional.of("size");
            }
            Optional<String> attribute = FileMetadata.matchesFile(object.attributes().metadata(), file)
                    ? Optional.empty()
                    : metadata(object).difference(file);
            return attribute.or(() -> object.modified().isAfter(lastModified(file))
                    ? Optional.of("last-modified time")
                    : Optional.empty());
        }

        private boolean contentsMatch(ObjectStat object, FileStatus file) throws IOException {
            return !request.has(Option.CHECKSUM)
                    || SourceFile.etag(entry.path(), file, object.partSizes(), throttle).equals(object.etag());
        }

        /** Whether the object is newer than the file, so that replacing it could lose data. */
        private boolean shouldKeepExisting(ObjectStat object, FileStatus file) {
            Optional<Instant> recorded = metadata(object).modified();
            boolean sameFile = object.size() == file.length()
                    && recorded.filter(time -> time.getEpochSecond() == file.modified().getEpochSecond()).isPresent();
            return !request.has(Option.OVERWRITE) && object.modified().isAfter(file.modified()) && !sameFile;
        }

        /** A file has no tags, and a hold rule may depend on those of the object that it replaces. */
        private static Tags tags(Optional<ObjectStat> replaced) {
            return replaced.map(ObjectStat::tags).orElse(Tags.NONE);
        }

        private FileMetadata metadata(ObjectStat object) {
            return FileMetadata.read(object.attributes().metadata(), name().endsWith("/"));
        }

        private void reportKept(Tally tally, ObjectStat object) {
            tally.report(Kind.NEWER, name(), "the object was written " + object.modified());
        }

        private void reportFindings(Tally tally) {
            new FileOmissions(entry).plan(tally);
            if (entry.status().type() == FileStatus.LINK) {
                tally.report(Kind.SYMBOLIC_LINK, name(), "");
            } else if (entry.emptyFolder()) {
                tally.report(Kind.EMPTY_FOLDER, name(), "");
            }
            if (FileNames.isEscaped(name())) {
                tally.report(Kind.ESCAPED_NAME, name(), "");
            }
        }

        private ObjectAttributes attributes(FileStatus file, SourceFile source) {
            Map<String, String> metadata = FileMetadata.write(file);
            if (!source.metadata().isEmpty()) {
                metadata = new HashMap<>(metadata);
                metadata.putAll(source.metadata());
            }
            return new ObjectAttributes(Map.of("content-type", FileMetadata.contentType(name(), file)), metadata);
        }

        @Override
        public Facts facts() {
            FileStatus file = entry.status();
            return bucket.facts(key, rulesReadMetadata ? FileMetadata.write(file) : Map.of()).withSize(file.length())
                    .withCreated(lastModified(file))
                    .withTags(Map.of())
                    .withLastRead(lastRead(file).orElse(lastModified(file)))
                    .withLockedUntil(forecast.locks().expected(ObjectLock.NONE, lastModified(file)).until());
        }
    }
}
