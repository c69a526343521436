package io.spillway.tiering.target.admin;

import java.util.ArrayList;
import java.util.List;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.restore.Copies;
import io.spillway.tier.target.Target;
import io.spillway.tiering.keys.TargetKeys;

/** What earlier owners have left in a target that this cluster cannot replace. */
record FormerOwners(Target target, ClusterId cluster, Candidates buckets) {
    /** A sentence for each former owner with backups of buckets that are not here. */
    List<String> unknownBuckets() throws CloudException, ObjectStoreException {
        List<String> found = new ArrayList<>();
        for (ClusterId owner : ClusterFolders.besides(cluster, target.store())) {
            long unknown = 0;
            for (ContainerRef bucket : Copies.in(target.store(), owner).containers().keySet()) {
                unknown += buckets.container(bucket).isEmpty() ? 1 : 0;
            }
            if (unknown > 0) {
                found.add("target " + target.name() + " holds its former owner's backups of "
                        + Plural.count(unknown, "bucket")
                        + " that this site does not have, perhaps the only copy. To read them: spillway restore --from "
                        + target.name() + " --former-owner " + owner);
            }
        }
        return found;
    }

    /** What an operator should know after a takeover, which has succeeded whatever happens here. */
    List<String> warnings(TargetKeys keys) {
        List<String> found = new ArrayList<>();
        try {
            found.addAll(unknownBuckets());
            for (ClusterId owner : ClusterFolders.besides(cluster, target.store())) {
                if (keys.needsAnotherRecoveryKey(owner)) {
                    found.add("the former owner " + owner
                            + " had another recovery key than this site. Keep both, and test this site's: spillway recovery check");
                }
            }
        } catch (CloudException | ObjectStoreException e) {
            found.add("the backups of former owners could not be listed: " + e.getMessage());
        }
        return found.stream().map(sentence -> "warning: " + sentence).toList();
    }
}
