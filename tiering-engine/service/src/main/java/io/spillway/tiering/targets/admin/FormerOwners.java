package io.spillway.tiering.targets.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.restore.ClusterBackups;
import io.spillway.tier.targets.Target;
import io.spillway.tiering.keys.TargetKeys;

/** What earlier owners have left in a target that this cluster cannot replace. */
record FormerOwners(Target target, ClusterId cluster, Candidates buckets, DirectoryStream stream) {
    /** A sentence for each former owner with backups of buckets that are not here, or only in part or by name. */
    List<String> unknownBuckets() throws CloudException, ObjectStoreException {
        List<String> found = new ArrayList<>();
        for (ClusterId owner : ClusterFolders.listOtherClusters(cluster, target.store())) {
            long unknown = 0;
            Set<String> differing = new TreeSet<>();
            for (var backups : ClusterBackups.list(target.store(), owner).containers().entrySet()) {
                Optional<Candidates.ContainerEntry> here = buckets.container(backups.getKey());
                if (here.isEmpty()) {
                    unknown++;
                } else if (stream.replicationState(backups.getKey()).receivedFrom(owner) < backups.getValue().getFirst()
                        .name()
                        .sequence()) {
                    unknown++;
                    differing.add(here.get().name().value());
                }
            }
            if (unknown > 0) {
                found.add("it holds its former owner's backups of "
                        + Plural.count(unknown, "bucket")
                        + " that this site does not have"
                        + (differing.isEmpty()
                                ? ""
                                : " or has with other content (" + String.join(", ", differing) + ")")
                        + ", perhaps the only copy. To copy one here, run: spillway site catch-up BUCKET. To read them"
                        + " elsewhere, run spillway backup restore with the target's options, a new --data folder, and"
                        + " --former-owner " + owner);
            }
        }
        return found;
    }

    /** Returns warnings for the operator after a takeover. A failure here does not affect the takeover. */
    List<String> warnings(TargetKeys keys) {
        List<String> found = new ArrayList<>();
        try {
            found.addAll(unknownBuckets());
            for (ClusterId owner : ClusterFolders.listOtherClusters(cluster, target.store())) {
                if (keys.needsAnotherRecoveryKey(owner)) {
                    found.add("the former owner " + owner
                            + " had another recovery key than this site. Keep both, and test this site's: spillway"
                            + " key recovery check");
                }
            }
        } catch (CloudException | ObjectStoreException e) {
            found.add("the backups of former owners could not be listed: " + e.getMessage());
        }
        return found.stream().map(sentence -> "warning: " + sentence).toList();
    }
}
