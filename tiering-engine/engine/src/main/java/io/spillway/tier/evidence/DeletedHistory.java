package io.spillway.tier.evidence;

import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.RemoteObjects;

/** Versions in a target that only the history of a deleted bucket keeps. They cannot move while it is deleted. */
public record DeletedHistory(ContainerName bucket, RemoteObjects.RemoteUsage amount) {

    public static List<DeletedHistory> findInTarget(String target, Candidates candidates, RemoteObjects objects)
            throws ObjectStoreException {
        List<DeletedHistory> found = new ArrayList<>();
        for (ContainerEntry bucket : candidates.deletedContainers()) {
            try {
                objects.usageByTarget(bucket.ref(), pack -> TargetRecords.members(pack.target()).contains(target))
                        .values()
                        .stream().reduce(RemoteObjects.RemoteUsage::plus)
                        .ifPresent(amount -> found.add(new DeletedHistory(bucket.name(), amount)));
            } catch (ObjectStoreException.Damaged _) {
                // Nothing can be rolled back from a damaged file.
            } catch (ObjectStoreException e) {
                // The file is dropped when its history has ended.
                if (candidates.container(bucket.ref()).isPresent()) {
                    throw e;
                }
            }
        }
        return found;
    }

    public String describe() {
        return ("the history of the deleted bucket %1$s has %2$s there (bring the bucket back, so that they can move:"
                + " spillway bucket rollback %1$s --to TIME; or give them up: spillway bucket history purge %1$s"
                + " --before 0s; or wait until that history ends)")
                .formatted(bucket.localName(), Plural.count(amount.objects(), "version"));
    }
}
