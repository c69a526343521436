package io.spillway.tier.restore;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.tier.backup.BackupName;

/**
 * The result of a restore.
 *
 * @param owner the target's new owner, whose epoch fences the lost node
 * @param namespace the namespace backup used; without one, containers are listed from their own files, and access keys
 *     and storage policies are lost
 * @param newest the time of the newest backup used; later changes are unknown
 * @param unusable damaged backups, each skipped for an older one
 * @param notBrought containers whose backups were all damaged
 * @param others other targets that hold these containers' data or garbage
 */
public record RestoreReport(ClusterId cluster, Owner owner, Optional<String> namespace, Instant newest,
        List<UnusableBackup> unusable, List<ContainerRef> notBrought, List<RebuildResult.Target> others,
        RebuildResult rebuilt,
        TargetOutcomes reach) {
    public RestoreReport {
        unusable = List.copyOf(unusable);
        notBrought = List.copyOf(notBrought);
        others = List.copyOf(others);
    }

    /** A backup from which nothing could be restored. */
    public record UnusableBackup(String target, String key, String reason, boolean shredded) {}

    /**
     * What became of the lost node's targets, by name.
     *
     * @param fenced with the new owner; after a rehearsal, with the present one
     * @param unread with the reason; they are not fenced either
     * @param lost those that another cluster has taken over, unknown to the lost node
     * @param formerOwners other clusters that have left backups
     * @param plainSettings the unencrypted target that the namespace came from, although the named one is encrypted
    * @param emptied those that hold objects, but no backup
     */
    public record TargetOutcomes(Map<String, Owner> fenced, Map<String, String> unread, Map<String, ClusterId> lost,
            List<ClusterId> formerOwners, Optional<String> plainSettings, List<String> emptied) {}

    /** Returns when the namespace backup was made. */
    public Optional<Instant> settingsAsOf() {
        return namespace.map(CloudKey::new).flatMap(BackupName::of).map(BackupName::createdAt);
    }
}
