package io.spillway.tier.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.encryption.EncryptedSource;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/** The backups of one file in one target. */
record BackupFolder(Target target, String folder, Failpoints failpoints, LockedBackups locked,
        Instant retentionCutoff) {

    /** Fails if the file has had another owner since it was copied. */
    interface Fence {
        void check() throws ObjectStoreException;
    }

    /** The outcome of pruning older backups. */
    sealed interface PruneResult {
        record Nothing() implements PruneResult {}

        record Removed() implements PruneResult {}

        record Kept(CloudException why) implements PruneResult {}
    }

    /**
     * An uploaded backup.
     *
     * @param before the earlier backups, newest first, which saves a second listing
     */
    record UploadedBackup(RemoteObject remote, StoredBackups before) {}

    /**
     * Uploads and verifies a backup, after checking that we still own the target: a replaced node must not prune its
     * successor's backups.
     *
     * @param wanted the name; its term is raised if another node left backups that would sort as newer
     * @param encryption the key; empty for no encryption
     */
    UploadedBackup put(BackupName wanted, CloudSource clear, Optional<EncryptionKey> encryption, Step step, Instant now,
            Fence fence)
            throws CloudException, IOException, ObjectStoreException {
        StoredBackups copies;
        try (var listing = new BackgroundRequest<>(this::listBackups)) {
            target.ownership().verify();
            copies = listing.get();
        }
        return put(wanted, copies, clear, encryption, step, now, fence);
    }

    /** Uploads a backup that sorts after the given ones. The caller has verified the target's owner. */
    UploadedBackup put(BackupName wanted, StoredBackups copies, CloudSource clear, Optional<EncryptionKey> encryption,
            Step step, Instant now, Fence fence) throws CloudException, IOException, ObjectStoreException {
        BackupName inBranch = wanted
                .newerThan(new BackupName(Long.MAX_VALUE, target.ownership().lastAbandonedTerm(), 0));
        BackupName name = copies.newest().map(newest -> inBranch.newerThan(newest.name())).orElse(inBranch);
        if (name.parent().filter(parent -> copies.chain(parent).isEmpty()).isPresent()) {
            throw new IOException(
                    "a backup was removed from target " + target.name() + " meanwhile; the next one will be full");
        }
        // After the listing: a former leader must not name its stale copy above its successor's.
        fence.check();
        if (name.term() > BackupName.MAX_TERM) {
            throw new IOException(
                    "no backup can be newer than \"" + copies.newest().map(Object::toString).orElse("timeline/branch-*")
                            + "\" in target "
                            + target.name() + ", which Spillway has not made; move it out of the target");
        }
        CloudKey key = BackupKeys.key(folder, name);
        CloudSource source = encryption.isPresent()
                ? EncryptedSource.forWholeObject(key, clear, encryption.get())
                : clear;
        var upload = new InMemoryUploadJournal();
        failpoints.before(step);
        try {
            StoredObject stored = target.store().put(key, source, PutCondition.ALWAYS, upload);
            failpoints.after(step);
            RemoteObject remote = target.toRemoteObject(stored, source.length(), source.crc32c());
            RemoteVerifier.verify(target, remote, () -> source, now);
            return new UploadedBackup(remote, copies);
        } catch (CloudException | IOException e) {
            // Backup uploads are never resumed, so cancel this one.
            Optional<UploadId> begun = upload.find();
            if (begun.isPresent()) {
                target.store().cancel(begun.get());
            }
            throw e;
        }
    }

    /** Prunes right after an upload, reusing its listing. */
    PruneResult prune(UploadedBackup sent, Step step) throws CloudException {
        BackupName name = nameOf(sent.remote());
        // Only an earlier process can leave unfinished uploads, so only the first backup of a term lists them.
        boolean first = sent.before().newest().filter(newest -> newest.name().term() == name.term()).isEmpty();
        return prune(sent.before().replacedBy(name, retentionCutoff), first ? uploadsUpTo(name) : List.of(), step);
    }

    /**
     * Deletes the backups that this one replaces, and uploads left by a crash. See {@link StoredBackups#replacedBy}.
     *
     * @return {@link PruneResult.Kept} if the target refuses, because of a legal hold or missing permission
     */
    PruneResult prune(RemoteObject kept, Step step) throws CloudException {
        BackupName name = nameOf(kept);
        return prune(listBackups().replacedBy(name, retentionCutoff), uploadsUpTo(name), step);
    }

    private BackupName nameOf(RemoteObject copy) {
        return BackupName.of(target.exactRef(copy).key())
                .orElseThrow(() -> new IllegalArgumentException(copy.key() + " is not the key of a backup"));
    }

    private PruneResult prune(List<ExactRef> replaced, List<UploadId> left, Step step) throws CloudException {
        List<ExactRef> old = locked.filterUnlocked(replaced);
        if ((!old.isEmpty() || !left.isEmpty()) && !target.ownership().holdsDeletions()) {
            target.ownership().verify();
            failpoints.before(step);
            try {
                for (UploadId upload : left) {
                    target.store().cancel(upload);
                }
                remove(old);
            } catch (CloudException.AccessDenied | CloudException.Refused e) {
                return new PruneResult.Kept(e);
            }
            failpoints.after(step);
            return new PruneResult.Removed();
        }
        return new PruneResult.Nothing();
    }

    /** Whether a restore would take the recorded backup, and could decrypt it. */
    boolean isRestorable(RemoteObject recorded) throws CloudException, IOException {
        try (var decrypts = new BackgroundRequest<>(() -> target.reader().canDecrypt(target.exactRef(recorded)
                .ref()))) {
            return listBackups().isRestorable(nameOf(recorded)) && decrypts.get();
        }
    }

    /** Whether a restore would read the recorded backup, and find each file of its chain as it was stored. */
    boolean isIntact(RemoteObject recorded, StoredBackups stored) throws CloudException {
        BackupName name = nameOf(recorded);
        if (!stored.isRestorable(name) || stored.newest()
                .filter(entry -> entry.length() == recorded.length() && entry.ref().equals(target.exactRef(recorded)))
                .isEmpty()) {
            return false;
        }
        List<StoredBackups.Entry> chain = stored.chain(name);
        try {
            // A cloud would repeat what the listing has shown of the last file. A folder reads it again.
            for (StoredBackups.Entry link : target.store().identity().isFolder()
                    ? chain
                    : chain.subList(0, chain.size() - 1)) {
                if (!target.store().stat(link.ref().ref()).provesSameAs(target.store().recorded(link.ref().ref()))) {
                    return false;
                }
            }
            return true;
        } catch (CloudException.Corrupt | CloudException.NotFound | CloudException.PreconditionFailed _) {
            return false;
        }
    }

    StoredBackups listBackups() throws CloudException {
        return StoredBackups.list(target.store(), folder);
    }

    /**
     * Lists the unfinished uploads up to this completed backup. They are never resumed, since each backup has its own
     * key.
     */
    private List<UploadId> uploadsUpTo(BackupName name) throws CloudException {
        return target.openUploads(folder).stream().map(UploadListing.Open::upload)
                .filter(upload -> BackupName.of(upload.key()).filter(other -> other.compareTo(name) <= 0).isPresent())
                .toList();
    }

    void remove(List<ExactRef> copies) throws CloudException {
        for (int from = 0; from < copies.size(); from += CloudRemover.MAX_DELETES) {
            List<ExactRef> some = copies.subList(from, Math.min(copies.size(), from + CloudRemover.MAX_DELETES));
            for (Removal removal : target.store().delete(some)) {
                if (removal instanceof Removal.Failed failed && !locked.recordIfLocked(target, failed)) {
                    throw failed.reason();
                }
            }
        }
    }
}
