package io.spillway.tier.restore;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.Rebuilt;
import io.spillway.tier.backup.BackupName;

/**
 * What a restore has brought, and what it could not bring.
 *
 * @param cluster that the restored node is of
 * @param owner of the target from now on; its epoch shuts the lost node out
 * @param namespace the copy of the namespace that was taken; without one, containers are listed by what their own files
 *        say, and access keys and storage policies of containers are lost
 * @param newest when the newest of the copies that were taken was made; what came later is not known here
 * @param unusable copies that were damaged, each passed over for the next older one
 * @param notBrought containers of which every copy was damaged
 * @param others targets that hold bytes or garbage of these containers, besides this one
 */
public record RestoreReport(ClusterId cluster, Owner owner, Optional<String> namespace, Instant newest,
        List<UnusableCopy> unusable, List<ContainerRef> notBrought, List<Rebuilt.Target> others, Rebuilt rebuilt,
        Reach reach) {
    public RestoreReport {
        unusable = List.copyOf(unusable);
        notBrought = List.copyOf(notBrought);
        others = List.copyOf(others);
    }

    /** A copy from which nothing could be restored. */
    public record UnusableCopy(String target, String key, String reason, boolean shredded) {}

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
    public record Reach(Map<String, Owner> fenced, Map<String, String> unread, Map<String, ClusterId> lost,
            List<ClusterId> formerOwners, Optional<String> plainSettings, List<String> emptied) {}

    /** When the copy of the namespace was made. */
    public Optional<Instant> settingsAsOf() {
        return namespace.map(CloudKey::new).flatMap(BackupName::of).map(BackupName::made);
    }
}
