package io.spillway.share.free;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.share.free.FreeProgress.Phase;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.smb.SmbAttributes;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.ChangeTimes;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;

/**
 * Decides which files of one pass are safe to remove.
 *
 * @param tree the root of the share, or the job's folder in the quarantine
 */
record SafetyCheck(FreeJob job, Share share, ShareFolder tree, BatchReads reads, OffsiteCopies offsite,
        InstantSource clock, Throttle throttle, Documents documents, CaseTwins twins) {
    /** An operator who frees a share does not expect a rule to delete the last copy this soon. */
    static final Duration EXPIRY_HORIZON = Duration.ofDays(90);

    /** Makes the checks that read no contents and call no target. */
    void checkMetadata(List<CheckedFile> files) throws ObjectStoreException {
        findObjects(CheckedFile.stillSafe(files));
        for (CheckedFile file : CheckedFile.stillSafe(files)) {
            documents.findDocumentOf(file.name()).ifPresent(what -> file.keepOnShare(Outcome.PART_OF_DOCUMENT, what));
            if (share.isOnSmb() && !isInQuarantine()) {
                checkName(file);
            }
        }
        boolean keepsArrivals = !isInQuarantine() && !job.request().idle().isZero() && offsite.selectsByTime();
        Workers.forEachFolder(files, (name, members) -> {
            try (ShareFolder folder = tree.openFolder(name)) {
                if (folder.status().device() != tree.status().device()) {
                    members.forEach(file -> file.keepOnShare(Outcome.OTHER_FILE_SYSTEM, ""));
                }
                Workers.forEachFile(share, members, file -> checkAttributes(file, folder));
                if (keepsArrivals) {
                    // A client can set every time that SMB shows of a file, but the file's arrival changes its folder.
                    Instant lastEntry = share.isOnSmb() ? folder.status().modified() : Instant.MIN;
                    CheckedFile.stillSafe(members).forEach(file -> checkArrival(file, folder, lastEntry));
                }
            } catch (IOException e) {
                members.forEach(file -> file.keepOnShare(e));
            }
        });
        checkRecords(files);
        for (CheckedFile file : CheckedFile.stillSafe(files)) {
            if (!isInQuarantine() && offsite.needsRestore(file.object())) {
                file.keepOnShare(Outcome.ARCHIVED, "");
            }
        }
    }

    /** Makes all checks, and returns the files that pass. The caller must still confirm that a file is unused right before it removes the file. */
    List<ProvenFile> checkAll(List<CheckedFile> files)
            throws TransferException, ObjectStoreException, InterruptedException {
        checkMetadata(files);
        for (String target : CheckedFile.stillSafe(files).stream().map(CheckedFile::target).distinct().toList()) {
            offsite.proveRecovery(target, job.begun(), throttle).ifPresent(gap -> files.stream()
                    .filter(file -> file.target().equals(target))
                    .forEach(file -> file.keepOnShare(Outcome.NOT_REHEARSED, gap)));
        }
        var contents = new ContentCheck(job.request().bucket(), tree, reads, throttle);
        if (isInQuarantine()) {
            contents.compareWithEtags(CheckedFile.stillSafe(files));
        } else {
            contents.compareWithTarget(CheckedFile.stillSafe(files));
        }
        List<ProvenFile> proven = offsite.checkTargets(CheckedFile.stillSafe(files));
        // Large files take hours, in which an object may be deleted or a key rotated.
        checkRecords(files);
        Set<CheckedFile> withProof = proven.stream().map(ProvenFile::file).collect(Collectors.toSet());
        files.stream().filter(file -> !withProof.contains(file))
                .forEach(file -> file.keepOnShare(Outcome.NOT_IN_TARGET, "its copy was not verified"));
        return proven.stream().filter(each -> each.file().isSafe()).toList();
    }

    private void checkName(CheckedFile file) {
        try {
            twins.findTwinIn(file.name()).ifPresent(twin -> file.keepOnShare(Outcome.AMBIGUOUS_NAME, twin));
        } catch (IOException e) {
            file.keepOnShare(e);
        }
    }

    private boolean isInQuarantine() {
        return job.progress().phase() == Phase.DELETE;
    }

    private void checkRecords(List<CheckedFile> files) throws ObjectStoreException {
        offsite.checkRecords(CheckedFile.stillSafe(files),
                clock.instant().plus(EXPIRY_HORIZON).plus(isInQuarantine() ? Duration.ZERO : job.request().grace()));
    }

    private void findObjects(List<CheckedFile> files) throws ObjectStoreException {
        Map<ObjectKey, CheckedFile> byKey = new HashMap<>();
        for (CheckedFile file : files) {
            try {
                byKey.put(new ObjectKey(job.request().prefix() + file.name()), file);
            } catch (IllegalArgumentException _) {
                file.keepOnShare(Outcome.NOT_OFFLOADED, "its path is too long for a key");
            }
        }
        Map<ObjectKey, BatchReads.Listed> found = new HashMap<>();
        try {
            found.putAll(reads.find(job.request().bucket(), byKey.keySet()));
        } catch (ObjectStoreException.NoSuchContainer _) {
            // The bucket was deleted during the job, so every file stays or returns.
        }
        byKey.forEach((key, file) -> {
            BatchReads.Listed listed = found.get(key);
            if (listed == null) {
                file.keepOnShare(Outcome.NOT_OFFLOADED, "");
            } else if (listed.stat().version().writtenAt().isAfter(job.begun())) {
                file.keepOnShare(Outcome.NOT_OFFLOADED, "its object is newer than the plan");
            } else {
                file.setObject(listed.stat());
            }
        });
    }

    private void checkAttributes(CheckedFile file, ShareFolder folder) {
        throttle.throwIfStopped();
        try {
            if (file.status().links() > 1) {
                file.keepOnShare(Outcome.HARD_LINK, "one of " + file.status().links() + " names");
            } else if (file.status().size() != file.object().size()) {
                file.keepOnShare(Outcome.CHANGED, "size");
            } else if (file.confirmUnused(folder, share)) {
                FileAttributes.findUnkept(folder.tree(), file.fileName(), file.status(), file.object())
                        .ifPresent(attribute -> file.keepOnShare(Outcome.CHANGED, attribute));
                if (SmbAttributes
                        .isEncrypted(FileAttributes.storedIn(file.object()).orElse(FileAttributes.PLAIN).xattrs())) {
                    file.keepOnShare(Outcome.FAILED, "the server encrypts it for its owner, which a put-back cannot");
                }
                share.localPrivileges().flatMap(service -> service.findUnrestorable(file.status().uid(),
                        FileAttributes.storedIn(file.object()).orElse(FileAttributes.PLAIN).xattrs().keySet()))
                        .ifPresent(why -> file.keepOnShare(Outcome.FAILED, why));
                if (!isInQuarantine() && wasReadRecently(file.status(), file.object())) {
                    file.keepOnShare(Outcome.RECENTLY_READ,
                            file.status().accessed().truncatedTo(ChronoUnit.SECONDS)
                                    + (share.mayRecordOwnReads(file.status()) && !share.isOnSmb()
                                            ? ", by a user or by an earlier free-source job"
                                            : ""));
                }
            }
        } catch (IOException e) {
            file.keepOnShare(e);
        }
    }

    /** An archive or a copy brings its own times of modification and access, but no program can set the change time. */
    private void checkArrival(CheckedFile file, ShareFolder folder, Instant lastEntry) {
        Instant copied = file.object().version().writtenAt();
        Instant arrived = file.status().changed();
        try {
            if (arrived.isAfter(copied)) {
                // A return from the quarantine changes it too.
                Instant born = folder.readBirthTime(file.fileName());
                arrived = born.isAfter(file.status().modified()) ? born : copied;
            }
            Instant settled = job.begun().minus(job.request().idle());
            if (arrived.isAfter(settled)) {
                file.keepOnShare(Outcome.RECENTLY_ARRIVED,
                        "arrived, moved or changed at " + arrived.truncatedTo(ChronoUnit.SECONDS));
            } else if (lastEntry.isAfter(settled) && copied.isAfter(settled)) {
                file.keepOnShare(Outcome.RECENTLY_ARRIVED,
                        "may have arrived when its folder changed, at " + lastEntry.truncatedTo(ChronoUnit.SECONDS));
            }
        } catch (IOException e) {
            file.keepOnShare(e);
        }
    }

    private boolean wasReadRecently(FileStatus file, ObjectStat object) {
        Instant read = ChangeTimes.beforeOwnRead(file, object).accessed();
        if (job.request().idle().isZero() || read.isBefore(job.begun().minus(job.request().idle()))
                || FileMetadata.time(object.attributes().metadata(), "atime").filter(read::isAfter).isEmpty()) {
            return false;
        }
        Instant copied = object.version().writtenAt();
        return !share.mayRecordOwnReads(file) || file.changed().isAfter(copied)
                || read.isAfter(copied.plus(Share.OWN_READ_WINDOW));
    }
}
