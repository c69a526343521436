package io.spillway.transfer.bucket;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;

/**
 * What an offload needs from the tiering engine. No file of an offload is stored locally, so {@link #open} throws where
 * an import would fall back to the disks.
 */
public interface OffloadTargets extends DirectTargets {
    /**
     * Returns what the operator should know about offloading under a policy.
     *
     * @throws TransferException.Refused if the policy or one of its targets needs local copies
     */
    List<Transfer.Notice> check(TransferRequest request, PolicyVersion policy) throws TransferException;

    /** Checks that uploads may start now, and records that the bucket holds only a part of the share's folders. */
    void prepare(TransferRequest request, PolicyVersion policy) throws TransferException, ObjectStoreException;

    DirectObject openObject(TransferRequest request, PolicyVersion policy, Tally.Effect move, long bytes)
            throws TransferException, ObjectStoreException;

    /**
     * Plans moves for those of these objects that are only local, as after an import. Holds and recalls win. The next
     * {@link #backUp} names the others.
     */
    void moveLocal(ContainerName bucket, Map<ObjectKey, Tally.Effect> moves)
            throws TransferException, ObjectStoreException;

    /**
     * Returns the objects that are in no target. The next {@link #backUp} names the others.
     *
     * @throws TransferException.Deferred while one of them is on its way
     */
    Set<ObjectKey> findLocal(ContainerName bucket, List<ObjectKey> keys) throws TransferException, ObjectStoreException;
}
