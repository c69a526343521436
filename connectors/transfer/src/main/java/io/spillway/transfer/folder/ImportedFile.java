package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.object.Tags;
import io.spillway.policy.fact.Facts;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.DirectImport;
import io.spillway.transfer.bucket.PacksAhead;
import io.spillway.transfer.folder.FolderWalk.Entry;

/** One file of a {@link FolderImport}. It plans, copies and compares itself against the object of its key. */
final class ImportedFile implements Transfer.Item, DirectImport.Source {
    /** A file that changes during this many consecutive reads is reported as unstable. */
    private static final int MAX_READ_ATTEMPTS = 3;
    private static final int READ_BY_ALL = 0444;

    private final FolderImport job;
    private final Entry.Found entry;
    private final ObjectKey key;
    private final Optional<Tally.Effect> offloadMove;
    private final FileComparison comparison;
    /** Whether the plan has found the file unchanged, with nothing to report. */
    private boolean matchedByPlan;
    /** Whether the batch has committed this file. */
    private boolean stored;
    private boolean storedInPack;
    private Optional<PacksAhead.Upload> upload = Optional.empty();

    ImportedFile(FolderImport job, Entry.Found entry, ObjectKey key, Optional<Tally.Effect> offloadMove) {
        this.offloadMove = offloadMove;
        this.job = job;
        this.entry = entry;
        this.key = key;
        this.comparison = new FileComparison(job, entry, key);
    }

    FileComparison comparison() {
        return comparison;
    }

    private Optional<ObjectStat> object() {
        return comparison.object();
    }

    @Override
    public String name() {
        return entry.name();
    }

    @Override
    public long bytes() {
        return entry.status().length();
    }

    /** Tells a walk what the later phases have to do for this file, after it was planned. */
    void addTo(KeptWalk.Part walk) {
        FileStatus file = entry.status();
        if (!matchedByPlan || comparison.isNewOrTouched() || job.writer.isWrittenByThisJob(object().orElseThrow())
                || findNewRead(file).isPresent()
                || (offloadMove.isPresent() && comparison.onlyTarget().filter(walk::hasSeenTarget).isEmpty())) {
            walk.keep(entry, offloadMove);
        } else {
            walk.settle(entry, offloadMove, object().orElseThrow(), job.bucket.readBack());
        }
    }

    @Override
    public Optional<Tally.Effect> offloadMove() {
        return offloadMove;
    }

    boolean isInPack() {
        return upload.isPresent();
    }

    boolean isStored() {
        return stored;
    }

    void setStored(boolean stored) {
        this.stored = stored;
    }

    @Override
    public void plan(Tally tally) throws ObjectStoreException {
        FileStatus file = entry.status();
        // The access check costs a round trip. If an ACL denies what the mode allows, the copy reports it.
        if (file.type() == FileStatus.FILE && (file.mode() & READ_BY_ALL) != READ_BY_ALL
                && !job.tree.mayRead(name())) {
            tally.report(Kind.UNREADABLE, name(), "Permission denied");
            return;
        }
        tally.add(Count.TOTAL, file.length());
        job.reads.add(file);
        int earlierFindings = tally.findings().size();
        reportFindings(tally);
        if (comparison.isUpToDate(file)) {
            matchedByPlan = tally.findings().size() == earlierFindings;
            tally.add(Count.UNCHANGED, file.length());
            if (comparison.isNewOrTouched()) {
                // The copy replaces the object if the contents differ.
                job.touched.increment();
                planReplacement(file, tally);
            }
        } else if (object().isPresent() && comparison.shouldKeepExisting(object().get(), file)) {
            reportKept(tally, object().get());
        } else {
            tally.add(object().isPresent() ? Count.CHANGED : Count.NEW, file.length());
            planReplacement(file, tally);
            offloadMove.ifPresent(move -> tally.add(move, new Tally.Amount(1, file.length())));
            if (job.forecast.hasPolicies() && job.request.offload().isEmpty()) {
                job.forecast.count(facts().withTags(tags(object()).pairs()), tally);
            }
        }
    }

    /** Announces the lock of a new version, and the expiry of the one that it replaces. */
    private void planReplacement(FileStatus file, Tally tally) throws ObjectStoreException {
        Instant modified = FileComparison.lastModified(file);
        job.forecast.locks().planNew(ObjectLock.NONE, modified);
        if (job.forecast.hasPolicies() && object().isPresent()) {
            comparison.reloadObject();
            if (object().isPresent()) {
                job.bucket.factsWhenNoncurrent(object().get(), modified, job.forecast.clock().instant())
                        .filter(job.forecast::expires).ifPresent(facts -> job.forecast.count(facts, tally));
            }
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
        // Tagged objects are left to the per-file copy, which checks whether a hold rule applies to them.
        addTo(batch, 0, /* takesTags= */ false);
    }

    void awaitPack(Tally tally) throws TransferException, ObjectStoreException {
        Optional<Tally.Effect> move = upload.isPresent() ? upload.get().awaitCommit(key) : Optional.empty();
        move.ifPresent(done -> tally.add(done, new Tally.Amount(1, bytes())));
        storedInPack = move.isPresent();
        stored = storedInPack;
    }

    void addTo(ObjectImports.Batch batch, long localBytes, boolean takesTags)
            throws TransferException.NoSpace, ObjectStoreException {
        FileStatus file = entry.status();
        if (comparison.isUpToDate(file) || !mayWrite(file) || !(takesTags || tags(object()).pairs().isEmpty())) {
            return;
        }
        try (BucketWriter.Write write = job.writer.begin(file.length(), localBytes);
                SourceFile source = job.tree.open(name(), file)) {
            write.add(batch, putRequest(file, source), history(file), source);
        } catch (IOException | ObjectStoreException.PreconditionFailed | ObjectStoreException.NoSuchKey
                | ObjectStoreException.RetentionTooLong _) {
            // The file is retried individually, which reports the cause.
        }
    }

    /** Reads the object that the file would replace, with its tags. False if that object has to be kept. */
    private boolean mayWrite(FileStatus file) throws ObjectStoreException {
        if (object().isPresent()) {
            comparison.reloadObject();
        }
        return object().isEmpty() || !comparison.shouldKeepExisting(object().get(), file);
    }

    private PutRequest putRequest(FileStatus file, SourceFile source) throws IOException {
        WriteCondition unchanged = object().<WriteCondition>map(stat -> new WriteCondition.IfMatch(stat.etag()))
                .orElse(WriteCondition.IF_ABSENT);
        return new PutRequest(job.writer.name(), key, attributes(file, source), tags(object()), Set.of(),
                Optional.empty(), unchanged,
                job.forecast.locks().of(ObjectLock.NONE, FileComparison.lastModified(file)));
    }

    private SourceHistory history(FileStatus file) {
        return SourceHistory.of(file.modified()).withLastRead(lastRead(file));
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        tally.add(Count.TOTAL, bytes());
        if (stored) {
            tally.add(Count.COPIED, bytes());
            if (storedInPack) {
                // The pack's upload has counted the file as ahead.
                tally.add(Count.AHEAD, new Tally.Amount(-1, -bytes()));
            }
            reportFindings(tally);
            return;
        }
        for (int attempt = 0; attempt < MAX_READ_ATTEMPTS; attempt++) {
            try {
                FileStatus file = attempt == 0 ? entry.status() : job.tree.stat(name());
                if (file.type() != entry.status().type()) {
                    break;
                }
                copy(file, tally);
                return;
            } catch (SourceFile.Changed | DirectObject.ChangedException | ObjectStoreException.PreconditionFailed
                    | ObjectStoreException.NoSuchKey _) {
                // The file or the object has changed since it was looked at.
                job.throttle.throwIfStopped();
                comparison.forgetWalk();
                comparison.reloadObject();
            } catch (FileTree.InUseException e) {
                tally.report(Kind.UNSTABLE, name(), FileErrors.reason(e));
                return;
            } catch (DirectObject.TooLargeException e) {
                tally.report(Kind.TOO_LARGE, name(), String.valueOf(e.getMessage()));
                return;
            } catch (ObjectStoreException.RetentionTooLong e) {
                tally.report(Kind.UNWRITABLE, name(), String.valueOf(e.getMessage()));
                return;
            } catch (IOException e) {
                job.requireMounted();
                tally.report(e instanceof NoSuchFileException ? Kind.VANISHED : Kind.UNREADABLE, name(),
                        FileErrors.reason(e));
                return;
            }
        }
        tally.report(Kind.UNSTABLE, name(), "");
    }

    private void copy(FileStatus file, Tally tally) throws IOException, TransferException, ObjectStoreException {
        if (comparison.isUpToDate(file) && comparison.contentsMatch(object().get(), file)
                && comparison.isReadable(object().get(), file, tally)) {
            if (ChangeTimes.hasMoved(file, object().get())) {
                job.writer.noteChangeTime(object().get(),
                        ChangeTimes.format(ChangeTimes.beforeOwnRead(file, object().get()), job.tree.stat(name())));
            }
            Optional<Instant> read = findNewRead(file);
            if (read.isPresent() && !isOwnRead(file, object().get())) {
                job.writer.noteRead(object().get(), read.get());
            }
            tally.add(job.writer.isWrittenByThisJob(object().get()) ? Count.COPIED : Count.UNCHANGED, file.length());
        } else if (offloadMove.isPresent() && file.length() > 0 && mayWrite(file)) {
            if (!tags(object()).pairs().isEmpty() && job.forecast.holds(facts().withTags(tags(object()).pairs()))) {
                tally.report(Kind.UNWRITABLE, name(), "a rule holds its object on the premises");
                return;
            }
            try (BucketWriter.Write write = job.writer.begin(file.length(), 0);
                    SourceFile source = job.tree.open(name(), file)) {
                job.direct.uploadAlone(offloadMove.get(), write, putRequest(file, source), history(file), source,
                        new FileContent(job.tree, name(), file, job.throttle));
            }
            tally.add(Count.COPIED, file.length());
            tally.add(offloadMove.get(), new Tally.Amount(1, file.length()));
        } else if (mayWrite(file)) {
            try (BucketWriter.Write write = job.writer.begin(file.length());
                    SourceFile source = job.tree.open(name(), file)) {
                tally.add(Count.COPIED, write.put(putRequest(file, source), history(file), source).size());
            }
        } else {
            reportKept(tally, object().orElseThrow());
            return;
        }
        reportFindings(tally);
    }

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        FileStatus file = entry.status();
        tally.add(Count.TOTAL, file.length());
        if (object().isEmpty()) {
            boolean expired = offloadMove.isEmpty() && job.forecast.surelyExpires(facts());
            tally.add(expired ? Count.EXPIRED : Count.DIFFERENT, file.length());
            if (!expired) {
                tally.report(Kind.MISSING, name(), "");
            }
            return;
        }
        tally.add(Count.SHARED, object().get().size());
        Optional<String> difference = comparison.difference(object().get(), file);
        try {
            if (difference.isEmpty() && !comparison.contentsMatch(object().get(), file)) {
                difference = Optional.of("contents");
            }
        } catch (IOException e) {
            job.requireMounted();
            difference = Optional.of("contents cannot be compared: " + FileErrors.reason(e));
        }
        tally.add(difference.isEmpty() ? Count.IDENTICAL : Count.DIFFERENT, file.length());
        if (difference.isPresent()) {
            tally.report(Kind.DIFFERENT, name(), difference.get());
        }
    }

    /** A file has no tags, and a hold rule may depend on those of the object that it replaces. */
    private static Tags tags(Optional<ObjectStat> replaced) {
        return replaced.map(ObjectStat::tags).orElse(Tags.NONE);
    }

    private void reportKept(Tally tally, ObjectStat object) {
        tally.report(Kind.NEWER, name(), "the object was written " + object.modified());
    }

    private void reportFindings(Tally tally) {
        reportOmissions(tally);
        if (entry.status().type() == FileStatus.LINK) {
            tally.report(Kind.SYMBOLIC_LINK, name(), "");
        } else if (entry.emptyFolder()) {
            tally.report(Kind.EMPTY_FOLDER, name(), "");
        }
        if (FileNames.isEscaped(name())) {
            tally.report(Kind.ESCAPED_NAME, name(), "");
        }
    }

    private void reportOmissions(Tally tally) {
        try {
            if (comparison.readAttributes().omitsAcls()) {
                tally.report(Kind.ACL, name(), "it exceeds 16 KiB");
            }
            if (comparison.readAttributes().omitsXattrs()) {
                tally.report(Kind.EXTENDED_ATTRIBUTES, name(), "those beyond 16 KiB, including streams");
            }
        } catch (NoSuchFileException _) {
            // The file was deleted, so there is nothing to report.
        } catch (IOException e) {
            tally.report(Kind.UNREADABLE, name(), "ACL and extended attributes: " + FileErrors.reason(e));
        }
    }

    private ObjectAttributes attributes(FileStatus file, SourceFile source) throws IOException {
        FileAttributes kept = FileAttributes.of(file, source.readAttributes(), key);
        comparison.setAttributes(kept);
        Map<String, String> metadata = FileMetadata.write(kept.narrow(file));
        if (!source.metadata().isEmpty()) {
            metadata = new HashMap<>(metadata);
            metadata.putAll(source.metadata());
        }
        return new ObjectAttributes(Map.of("content-type", FileMetadata.contentType(name(), file)), metadata)
                .withSystem(ImportedAttributes.NAME,
                        Optional.of(kept.encode(job.request.prefix(), job.topFolder(), source.isSparse())))
                .withSystem(ImportedAttributes.CHANGE_TIME,
                        Optional.of(file).filter(ChangeTimes::appliesTo).map(ChangeTimes::format));
    }

    @Override
    public Facts facts() {
        FileStatus file = entry.status();
        return job.bucket.facts(key, job.rulesReadMetadata ? FileMetadata.write(file) : Map.of())
                .withSize(file.length())
                .withCreated(FileComparison.lastModified(file))
                .withTags(Map.of())
                .withLastRead(lastRead(file).orElse(FileComparison.lastModified(file)))
                .withLockedUntil(
                        job.forecast.locks().expected(ObjectLock.NONE, FileComparison.lastModified(file)).until());
    }

    /** Returns a file's last read time. Folders and links have none, because every walk reads them. */
    private Optional<Instant> lastRead(FileStatus file) {
        Instant now = job.forecast.clock().instant();
        Instant read = file.accessed().isAfter(now) ? now : file.accessed();
        return file.type() == FileStatus.FILE && read.isAfter(file.modified()) ? Optional.of(read) : Optional.empty();
    }

    private Optional<Instant> findNewRead(FileStatus file) {
        return lastRead(ChangeTimes.beforeOwnRead(file, object().orElseThrow()))
                .filter(comparison.knownRead().plus(ObjectImports.READ_STEP)::isBefore);
    }

    /**
     * Whether the access time stems from the import that wrote the object. Only root and the owner read without a
     * trace.
     */
    private static boolean isOwnRead(FileStatus file, ObjectStat object) throws IOException {
        return Duration.between(object.version().writtenAt(), file.accessed()).abs().toMinutes() == 0
                && !List.of(0, file.uid()).contains(FileStatus.read(Path.of("/proc/self")).uid());
    }
}
