package io.spillway.transfer.folder;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.folder.FolderWalk.Entry;
import org.jspecify.annotations.Nullable;

/** Compares one file of a {@link FolderImport} with the current object of its key. For one thread at a time. */
final class FileComparison {
    private final FolderImport job;
    private final Entry.Found entry;
    private final ObjectKey key;
    /** The current object. It has its tags only after {@link #reloadObject}. */
    private Optional<ObjectStat> object = Optional.empty();
    private boolean lost;
    /** The result of {@link #isUntouchedAndPlain} for the current object. */
    private boolean untouched;
    /** The version whose bytes were found damaged when they were read back. */
    private Optional<VersionId> damaged = Optional.empty();
    /** Whether the batch has read the object back. */
    private boolean intact;
    /** The attributes that were last read from the file. */
    private @Nullable FileAttributes attributes;
    /** False once the file has changed since the walk, whose status and attributes then prove nothing. */
    private boolean trustsWalk = true;
    private Instant knownRead = Instant.EPOCH;
    private Optional<String> onlyTarget = Optional.empty();

    FileComparison(FolderImport job, Entry.Found entry, ObjectKey key) {
        this.job = job;
        this.entry = entry;
        this.key = key;
    }

    Optional<ObjectStat> object() {
        return object;
    }

    Instant knownRead() {
        return knownRead;
    }

    Optional<String> onlyTarget() {
        return onlyTarget;
    }

    /** Returns whether the comparison needs nothing from the share beyond the file's status. */
    boolean isUntouched() {
        return untouched;
    }

    void forgetWalk() {
        trustsWalk = false;
        untouched = false;
        attributes = null;
    }

    void setAttributes(FileAttributes read) {
        attributes = read;
    }

    /** Records the object that the bucket already has under this file's key. */
    void setExisting(BatchReads.Listed listed, boolean isLost) {
        object = Optional.of(listed.stat());
        lost = isLost;
        knownRead = listed.lastRead().orElse(Instant.EPOCH);
        onlyTarget = listed.onlyTarget();
        untouched = isUntouchedAndPlain(listed.stat());
    }

    void setAbsent() {
        object = Optional.empty();
        lost = false;
        untouched = false;
    }

    void reloadObject() throws ObjectStoreException {
        object = job.bucket.current(key);
        untouched = object.filter(this::isUntouchedAndPlain).isPresent();
        lost = object.isPresent()
                && (damaged.equals(object.map(ObjectStat::version)) || job.bucket.isLost(object.get()));
    }

    /** Returns whether the file has no object, or a newer change time than its object. It does no I/O. */
    boolean isNewOrTouched() {
        return !untouched && object.filter(stat -> !ChangeTimes.hasMoved(entry.status(), stat)).isEmpty();
    }

    /**
     * Returns whether the file had no further attributes when an earlier job read it under this top folder, and its change
     * time shows that it has got none since. A job checks its own objects in full, as the clock of a file system is coarse.
     */
    private boolean isUntouchedAndPlain(ObjectStat stat) {
        return trustsWalk && job.hasChangeTimes() && ChangeTimes.isRecorded(entry.status(), stat)
                && job.isPlain(stat) && !job.writer.isWrittenByThisJob(stat);
    }

    FileAttributes readAttributes() throws IOException {
        if (attributes == null && untouched) {
            attributes = FileAttributes.PLAIN;
        } else if (attributes == null) {
            attributes = FileAttributes.of(entry.status(), trustsWalk && entry.attributes().isPresent()
                    ? entry.attributes().get()
                    : job.tree.readAttributes(entry.name(), entry.status()), key);
        }
        return attributes;
    }

    /** Returns whether the file has an ACL or extended attributes, or its object still holds some. */
    boolean hasOrHadXattrs() {
        try {
            FileAttributes now = readAttributes();
            return !FileAcls.select(now.xattrs()).isEmpty() || !now.withoutAcls().isEmpty() || now.omitsAcls()
                    || now.omitsXattrs()
                    || object.flatMap(FileAttributes::storedIn).flatMap(FileAttributes::mode).isPresent();
        } catch (IOException _) {
            // The copy reports the cause.
            return true;
        }
    }

    boolean isUpToDate(FileStatus file) {
        return object.isPresent() && difference(object.get(), file).isEmpty();
    }

    /** Returns the object if the file seems to be unchanged. */
    Optional<ObjectStat> unchangedObject() {
        return object.filter(_ -> isUpToDate(entry.status()));
    }

    /** An object that another tool uploaded differs in its age, even if all else is the same. */
    Optional<String> difference(ObjectStat object, FileStatus file) {
        if (lost) {
            return Optional.of("its bytes are lost; run the import again");
        }
        if (file.type() != FileStatus.LINK && object.size() != file.length()) {
            return Optional.of("size");
        }
        // Most files of a repeated job end here, without any text being parsed.
        if (untouched && !object.modified().isAfter(lastModified(file))
                && FileMetadata.matchesFile(object.attributes().metadata(), file)) {
            return Optional.empty();
        }
        if (!job.isPlain(object) && FileAttributes.storedIn(object).flatMap(FileAttributes::topFolder)
                .filter(top -> top.depth() == job.topFolder().depth() && top.isOutdatedBy(job.topFolder()))
                .isPresent()) {
            return Optional.of("permissions of the top folder");
        }
        Optional<String> attribute;
        try {
            attribute = readAttributes().findDifference(file, object);
        } catch (IOException e) {
            return Optional.of("its ACL and extended attributes cannot be read: " + FileErrors.reason(e));
        }
        return attribute.or(() -> object.modified().isAfter(lastModified(file))
                ? Optional.of("last-modified time")
                : Optional.empty());
    }

    boolean contentsMatch(ObjectStat object, FileStatus file) throws IOException {
        if (!job.request.has(Option.CHECKSUM) && !ChangeTimes.hasMoved(file, object)) {
            return true;
        }
        try (SourceFile source = job.tree.open(entry.name(), file)) {
            return source.computeEtag(object.partSizes(), job.throttle).equals(object.etag());
        }
    }

    void markIntact(Set<VersionId> versions) {
        intact = object.filter(stat -> versions.contains(stat.version())).isPresent();
    }

    boolean isReadable(ObjectStat stat, FileStatus file, Tally tally) {
        if (job.writer.isWrittenByThisJob(stat)) {
            return true;
        }
        if (intact) {
            tally.add(Count.READ_BACK, file.length());
        } else if (job.bucket.readBack().isDamaged(stat, file.length(), tally)) {
            damaged = Optional.of(stat.version());
            return false;
        }
        return true;
    }

    /** Whether the object is newer than the file, so that replacing it could lose data. */
    boolean shouldKeepExisting(ObjectStat object, FileStatus file) {
        Optional<Instant> recorded = metadata(object).modified();
        boolean sameFile = object.size() == file.length()
                && recorded.filter(time -> time.getEpochSecond() == file.modified().getEpochSecond()).isPresent();
        return !job.request.has(Option.OVERWRITE) && object.modified().isAfter(file.modified()) && !sameFile;
    }

    private FileMetadata metadata(ObjectStat object) {
        return FileMetadata.read(object.attributes().metadata(), entry.name().endsWith("/"));
    }

    /** The store has no time before 1970, and none in the future. The metadata keeps the true one. */
    static Instant lastModified(FileStatus file) {
        return file.modified().isBefore(Instant.EPOCH) ? Instant.EPOCH : file.modified().truncatedTo(ChronoUnit.MILLIS);
    }
}
