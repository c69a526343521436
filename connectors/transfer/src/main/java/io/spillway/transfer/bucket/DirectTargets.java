package io.spillway.transfer.bucket;

import java.util.Optional;

import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.transfer.Tally;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;

/** What an import needs from the tiering engine to write files straight into packs. */
public interface DirectTargets {
    /** Returns the size of a pack, or nothing if files for this rule must be stored locally first. */
    Optional<PackSize> packSize(TransferRequest request, PolicyVersion policy, Tally.Effect move);

    /** Begins a pack for at most this many stored bytes, unless the policy or the target forbids that by now. */
    Optional<DirectPack> open(TransferRequest request, PolicyVersion policy, Tally.Effect move, long bytes)
            throws TransferException, ObjectStoreException;

    /** Adds committed objects to the statistics of moves. */
    void count(Tally.Effect move, Tally.Amount committed);

    /** Returns when backups name all packs that this or an earlier import wrote straight to a target. */
    void backUp(ContainerName bucket) throws TransferException, ObjectStoreException;

    record PackSize(long bytes, int objects) {}
}
