package io.spillway.share.putback;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.share.free.Quarantine;
import io.spillway.share.free.ShareLedger;
import io.spillway.share.server.Share;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.Transfer.Skipped;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.export.ExportedFile;
import io.spillway.transfer.export.TreeWriter;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.SourceFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Plans, returns and compares one version that is to become a file or a folder of a share. */
final class ReturningFile implements Item {
    private static final Logger LOG = LoggerFactory.getLogger(ReturningFile.class);
    /** With less free space than this, a failed write is attributed to a full share. */
    private static final long NEARLY_FULL = 1 << 20;
    /** A returned file that is forgotten is read again before its entry is closed. */
    private static final int MAX_REMEMBERED = 100_000;

    private final Context job;
    private final String name;
    private final ObjectStat version;
    private final TreeWriter.Entry entry;
    private final boolean segmented;
    /** Whether this job has moved the file out of the quarantine, or has written it. */
    private boolean returned;
    /** The job from whose quarantine the file was taken. */
    private Optional<String> takenFrom = Optional.empty();
    private boolean fetched;
    private boolean whole;

    /** @param returned by each version whose file this attempt has returned, whether it was downloaded */
    record Context(Share share, QuarantineLookup quarantine, TreeWriter writer, Bucket bucket, ShareLedger ledger,
            Throttle throttle,
            Map<VersionId, Boolean> returned) {}

    private ReturningFile(Context job, String name, ObjectStat version, TreeWriter.Entry entry, boolean segmented) {
        this.segmented = segmented;
        this.job = job;
        this.name = name;
        this.version = version;
        this.entry = entry;
    }

    /** Returns the item of a version, which only reports it if it cannot become a file. */
    static Item of(Context job, ObjectStat listed) throws TransferException, ObjectStoreException {
        String name = job.ledger.nameOf(listed);
        Optional<String> invalid = ExportedFile.invalidPathReason(name, listed.size());
        if (invalid.isPresent()) {
            return new Skipped(name, Kind.BAD_NAME, invalid.get());
        }
        ObjectStat version = listed;
        if (isManifest(listed)) {
            // A Swift large object has the size of its segments.
            try (ObjectContent content = job.bucket.openVersion(listed)) {
                version = content.stat();
            } catch (ObjectStoreException.InvalidPart | ObjectStoreException.NoSuchKey e) {
                return new Skipped(name, Kind.UNREADABLE, "its Swift segments cannot be read: " + e.getMessage());
            }
        }
        var file = new ReturningFile(job, name, version, job.writer.entryOf(name, version), isManifest(listed));
        return file.entry.findObstacle().<Item>map(why -> new Skipped(name, Kind.UNWRITABLE, why)).orElse(file);
    }

    private static boolean isManifest(ObjectStat object) {
        return object.attributes().system(ObjectFilters.MANIFEST).isPresent();
    }

    @Override
    public String name() {
        return name;
    }

    /** Segments cannot be fetched with other objects, so their file is a batch of its own. */
    @Override
    public long bytes() {
        return segmented ? Long.MAX_VALUE : version.size();
    }

    ObjectStat version() {
        return version;
    }

    TreeWriter.Entry entry() {
        return entry;
    }

    /** Returns whether the comparison has found the file with all its attributes. */
    boolean isWhole() {
        return whole;
    }

    /** Returns whether the file counts as freed space. An interrupted attempt may have put it back. */
    boolean wasDeleted() {
        Boolean downloaded = job.returned.get(version.version());
        return job.ledger.isFromHere(version) && (downloaded == null ? !job.ledger.hasOpenJob(version) : downloaded);
    }

    private boolean isFreed() {
        return ShareLedger.entryOf(version).isPresent();
    }

    @Override
    public void plan(Tally tally) throws TransferException {
        tally.add(Count.TOTAL, version.size());
        try {
            boolean missing = entry.find().isEmpty();
            tally.add(missing ? Count.NEW : Count.UNCHANGED, version.size());
            if (missing && !job.quarantine.seemsToHold(folder(), name)) {
                tally.add(Count.FETCHED, version.size());
                if (version.isArchived()) {
                    reportArchived(tally);
                }
            }
            entry.findUnknownAcl().ifPresent(detail -> tally.report(Kind.ACL_UNKNOWN, name, detail));
        } catch (IOException e) {
            job.share.tree().requireReachable();
            tally.report(Kind.UNWRITABLE, name, FileErrors.reason(e));
        }
    }

    private void reportArchived(Tally tally) {
        tally.report(Kind.ARCHIVED, name, "restore it with spillway object recall");
    }

    String folder() {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /**
     * Does all that needs no download, and returns whether the file is still missing.
     *
     * @param prepared the folders that this batch has created or found, each with the jobs whose quarantines have it
     */
    boolean needsContent(Map<String, List<String>> prepared) throws IOException, ObjectStoreException {
        if (returned || entry.find().isPresent()) {
            return false;
        }
        if (entry.type() != FileStatus.FILE) {
            entry.createFolders();
            return true;
        }
        Optional<Quarantine> quarantine = job.quarantine.find();
        List<String> jobs = prepared.get(folder());
        if (jobs == null) {
            entry.createFolders();
            jobs = quarantine.isPresent() ? quarantine.get().listJobsWith(folder()) : List.of();
            prepared.put(folder(), jobs);
        }
        returned = quarantine.isPresent() && takeBack(quarantine.get(), jobs);
        return !returned;
    }

    private boolean takeBack(Quarantine quarantine, List<String> jobs) throws IOException {
        try {
            takenFrom = quarantine.takeBack(name, jobs);
            if (takenFrom.isEmpty()) {
                return false;
            }
        } catch (NoSuchFileException _) {
            // Its grace period has just ended.
            return false;
        }
        try {
            entry.markRead();
        } catch (IOException e) {
            LOG.warn("{} is back, but does not count as read: {}", Shell.quote(name), FileErrors.reason(e));
        }
        return true;
    }

    Optional<String> takenFrom() {
        return takenFrom;
    }

    void recordFetched() {
        returned = true;
        fetched = true;
    }

    private void returnAlone() throws IOException, TransferException, ObjectStoreException {
        if (!needsContent(new HashMap<>())) {
            return;
        }
        try (ObjectContent content = job.bucket.openVersion(version); TreeWriter.Batch batch = job.writer.begin(1)) {
            batch.write(entry, content);
            batch.publish();
        }
        recordFetched();
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        tally.add(Count.TOTAL, version.size());
        try {
            returnAlone();
            count(tally);
        } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion _) {
            tally.report(Kind.VANISHED, name, "");
        } catch (ObjectStoreException.Archived _) {
            reportArchived(tally);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Shredded | ObjectStoreException.KeyRefused
                | ObjectStoreException.InvalidPart e) {
            tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException.Unavailable e) {
            if (!job.bucket.isLost(version)) {
                throw e;
            }
            tally.report(Kind.UNREADABLE, name, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            if (job.writer.readFreeBytes() < version.size() + NEARLY_FULL) {
                throw new TransferException.Unreachable(job.share.address() + " is full; make space there");
            }
            tally.report(Kind.UNWRITABLE, name, FileErrors.reason(e));
        }
    }

    private void count(Tally tally) {
        tally.add(returned ? Count.COPIED : Count.UNCHANGED, version.size());
        if (returned && job.returned.size() < MAX_REMEMBERED) {
            job.returned.put(version.version(), fetched);
        }
        if (fetched && entry.type() == FileStatus.FILE && !job.ledger.isKept()) {
            tally.add(Count.FETCHED, entry.occupiedBytes());
        }
        if (fetched && entry.type() == FileStatus.LINK) {
            tally.report(Kind.SYMBOLIC_LINK, name, "");
        }
    }

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        tally.add(Count.TOTAL, version.size());
        boolean identical = false;
        try {
            job.writer.finishWriting();
            Optional<FileStatus> existing = entry.find();
            if (existing.isEmpty()) {
                tally.report(Kind.MISSING, name, "");
            } else if (existing.get().type() == FileStatus.FOLDER && entry.type() == FileStatus.FOLDER) {
                completeFolder(tally);
                identical = true;
            } else {
                identical = compareFile(existing.get(), tally);
            }
        } catch (IOException e) {
            job.share.tree().requireReachable();
            tally.report(Kind.MISSING, name, FileErrors.reason(e));
        }
        tally.add(identical ? Count.IDENTICAL : Count.DIFFERENT, version.size());
    }

    /** The folders that the job has found stay as they are. */
    private void completeFolder(Tally tally) throws IOException, ObjectStoreException {
        if (job.writer.hasCreated(name)) {
            entry.completeFolder();
            entry.findOmissions(stat()).forEach((kind, detail) -> tally.report(kind, name, detail));
        }
    }

    private FileStatus stat() throws IOException {
        return entry.find().orElseThrow(() -> new NoSuchFileException(name));
    }

    private boolean compareFile(FileStatus file, Tally tally) throws IOException {
        boolean isOwn = job.returned.containsKey(version.version());
        Optional<String> difference = entry.findDifference(file);
        // Size and time are no reason to give up the only copy, so a file that this job has not returned is read.
        if (difference.isEmpty() && isFreed() && !isOwn && !hasContents(file)) {
            difference = Optional.of("contents");
        }
        if (difference.isPresent()) {
            // A file with the freed contents has lost an attribute on its way, unless it only left the quarantine.
            boolean isLoss = !difference.get().equals("contents")
                    && job.returned.getOrDefault(version.version(), isFreed())
                    && file.type() == FileStatus.FILE && file.length() == version.size() && hasContents(file);
            Kind left = isFreed() && !isOwn ? Kind.NAME_TAKEN : Kind.KEPT;
            tally.report(isLoss ? Kind.DIFFERENT : left, name, difference.get()
                    + (isFreed() ? "; to get the freed file, rename this one and repeat the put-back" : ""));
            return false;
        }
        Map<Kind, String> omissions = entry.findOmissions(file);
        if (omissions.containsKey(Kind.OWNER_NOT_SET) && isFreed() && !isOwn) {
            // An earlier put-back may have lacked a permission that the service has now.
            entry.repair(file);
            omissions = entry.findOmissions(stat());
        }
        omissions.forEach((kind, detail) -> {
            if (kind != Kind.OWNER_NOT_SET || isOwn || isFreed()) {
                tally.report(kind, name, detail);
            }
        });
        entry.findUnknownAcl().ifPresent(detail -> tally.report(Kind.ACL_UNKNOWN, name, detail));
        whole = omissions.isEmpty();
        return true;
    }

    private boolean hasContents(FileStatus file) throws IOException {
        try (SourceFile source = job.share.tree().open(name, file)) {
            return version.etag().equals(source.computeEtag(version.partSizes(), job.throttle));
        }
    }
}
