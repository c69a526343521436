package io.spillway.tier.backup;

import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StoredSource;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/** Tells whether a target has the files that a restore of a backup reads. A deep inspection also compares their checksums. */
record BackupInspector(BackupMaker maker, ClusterId cluster) {
    /** Returns true also if the bucket has no backup in this target. */
    boolean hasBackup(Target target, ContainerRef bucket, BackupListing listing, boolean deep)
            throws ObjectStoreException, CloudException {
        Optional<RemoteObject> recorded = recordedBackup(target, bucket);
        // The shared listing may be older than the record, so a fresh listing must confirm the damage.
        return recorded.isEmpty()
                || isIntact(target, findBackupChain(target, recorded.get(), listing.advanceTo(bucket)), deep)
                || hasBackup(target, bucket, deep);
    }

    /** A restored bucket may still name the backup of a former owner, which is in another folder. */
    private Optional<RemoteObject> recordedBackup(Target target, ContainerRef bucket) throws ObjectStoreException {
        return maker.recordedBackup(bucket, target).map(ContainerBackups.Recorded::object);
    }

    boolean hasBackup(Target target, ContainerRef bucket, boolean deep)
            throws ObjectStoreException, CloudException {
        // A round may replace and prune the recorded backup during a listing, so a miss is checked twice.
        for (int attempt = 0; attempt < 2; attempt++) {
            Optional<RemoteObject> recorded = recordedBackup(target, bucket);
            Optional<String> folder = recorded.flatMap(found -> BackupKeys.folderOf(target.exactRef(found).key(),
                    bucket));
            if (folder.isEmpty() || isIntact(target,
                    findBackupChain(target, recorded.orElseThrow(), StoredBackups.list(target.store(), folder.get())),
                    deep)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the latest namespace backup is intact. The directory has no record of that backup, so this checks
     * the newer of the last backup that the target lists and the last backup that this node uploaded.
     */
    boolean hasNamespace(Target target, boolean deep) throws CloudException {
        Optional<RemoteObject> own = maker.lastNamespaceBackup(target);
        StoredBackups stored = StoredBackups.list(target.store(), BackupKeys.namespaceFolder(cluster));
        Optional<StoredBackups.Entry> newest = stored.newest();
        return newest.isPresent() && isIntact(target,
                own.filter(made -> nameOf(made).compareTo(newest.get().name()) >= 0)
                        .map(made -> findBackupChain(target, made, stored)).orElse(List.of(newest.get())),
                deep);
    }

    /** The files that a restore of the backup reads; none if one is missing, or the backup was overwritten. */
    private static List<StoredBackups.Entry> findBackupChain(Target target, RemoteObject backup, StoredBackups stored) {
        List<StoredBackups.Entry> chain = stored.chain(nameOf(backup));
        return !chain.isEmpty() && chain.getLast().length() == backup.length() && stored.all().stream()
                .anyMatch(entry -> entry.ref().equals(target.exactRef(backup))) ? chain : List.of();
    }

    private static BackupName nameOf(RemoteObject backup) {
        return BackupName.of(new CloudKey(backup.key())).orElseThrow();
    }

    private static boolean isIntact(Target target, List<StoredBackups.Entry> chain, boolean deep)
            throws CloudException {
        try {
            for (StoredBackups.Entry file : deep ? chain : List.<StoredBackups.Entry>of()) {
                if (!isUnchanged(target, file)) {
                    return false;
                }
            }
            return !chain.isEmpty() && chain.stream().noneMatch(StoredBackups.Entry::archived);
        } catch (CloudException.Corrupt | CloudException.NotFound | CloudException.PreconditionFailed
                | CloudException.Archived _) {
            return false;
        }
    }

    /**
     * A folder reads the file for a stat. A cloud only repeats the checksum of the upload, so the file is downloaded.
     */
    private static boolean isUnchanged(Target target, StoredBackups.Entry file) throws CloudException {
        CloudRef ref = file.ref().ref();
        StoredObject recorded = target.store().recorded(ref);
        if (target.store().identity().isFolder() || recorded.evidence().isEmpty()) {
            return target.store().stat(ref).provesSameAs(recorded);
        }
        RemoteVerifier.verifyAllBytes(recorded, new StoredSource(target.store(), ref, file.length(), ""));
        return true;
    }
}
