package io.spillway.tier.timeline;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.backup.BackupKeys;

/**
 * Lets only the copy that holds the {@link Timeline} change a target. It also leaves the backups of abandoned branches
 * out of listings, so that nothing prunes them or builds on them.
 */
public final class FencedCloudStore extends ForwardingCloudStore {
    private final Timeline timeline;
    private final String backupsPrefix;
    private final String keysPrefix;

    public FencedCloudStore(CloudStore store, ClusterId cluster, Timeline timeline) {
        super(store);
        this.timeline = timeline;
        this.backupsPrefix = BackupKeys.clusterPrefix(cluster);
        this.keysPrefix = cluster + "/keys/";
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, CloudStore.PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        // A restore trusts backups and keys, and ignores a pack that no backup names. A backup's content was read
        // before this advance, so a snapshot that remembers the new head has all of it.
        if (isBackup(key) || isEncryptionKey(key)) {
            timeline.advance();
        } else {
            timeline.renewLease();
        }
        return super.put(key, source, condition, journal);
    }

    @Override
    public List<CloudRemover.Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.stream().map(ExactRef::key).anyMatch(this::isEncryptionKey)) {
            timeline.advance();
        } else {
            timeline.tryToRenewLease();
        }
        if (refs.stream().map(ExactRef::key).allMatch(this::isBackup)) {
            // Pruning removes only what is older than a backup of this copy, whose upload advanced the timeline.
            timeline.checkUnlessRecent();
        } else {
            // A lease is not enough, because a machine that resumes from a memory image believes that it has one.
            timeline.check();
        }
        Optional<String> hold = timeline.deletionHold();
        return hold.isEmpty()
                ? super.delete(refs)
                : refs.stream().<CloudRemover.Removal>map(ref -> new CloudRemover.Removal.Failed(ref,
                        new CloudException.Refused("deleting " + ref.key(), hold.get()))).toList();
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        timeline.check();
        super.cancel(upload);
    }

    @Override
    public Listing list(String prefix, Listing.ListCursor after, int limit) throws CloudException {
        Listing page = super.list(prefix, after, limit);
        if (page.items().stream().map(Listing.Item::key).noneMatch(this::isBackup)) {
            return page;
        }
        long abandoned = timeline.lastAbandonedTerm();
        return BackupBranches.filter(page, backupsPrefix, backup -> backup.term() > abandoned);
    }

    private boolean isBackup(CloudKey key) {
        return key.value().startsWith(backupsPrefix);
    }

    private boolean isEncryptionKey(CloudKey key) {
        return key.value().startsWith(keysPrefix);
    }
}
