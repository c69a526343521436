package io.spillway.cluster.api.view;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;

/** The cluster as its administrator sees it. Reading changes nothing, an object's last access included. */
public interface ClusterView {
    /**
     * Returns the cluster's status within seconds, whatever state its parts are in. A failed volume is reported, and
     * does not fail the call.
     */
    ClusterStatus status() throws ObjectStoreException;

    /** Returns the faults of this node's own metadata files and clock, which no other node can see. */
    default List<Alarm> nodeAlarms() {
        return List.of();
    }

    /**
     * Where the bytes of an object are, from the directory alone: no chunk is opened and no target is asked.
     *
     * @throws ObjectStoreException.NoSuchContainer if there is no such container
     * @throws ObjectStoreException.NoSuchKey if it has no such object
     * @throws ObjectStoreException.NoSuchVersion if the reference names a version that is not there
     */
    ObjectPlacement explain(RequestContext context, ObjectRef ref) throws ObjectStoreException;

    /**
     * A chunk volume at one moment.
     *
     * @param score of the conscience, 0 (nothing is placed here) to 100
     * @param isSetAside whether it has its score because an operator wants it so
     * @param state one sentence: {@code in service}, or what is wrong and what the operator can do
     */
    public record VolumeReport(NodeId node, VolumeId volume, int score, long capacityBytes, long freeBytes,
            boolean isSetAside, String state) {}

    /**
     * A node at one moment.
     *
     * @param writing its score for new bytes, 0 to 100
     * @param reading the same for reads; nobody is to be sent to one that has 0
     * @param isSilent whether it does not answer the others
     * @param troubles sentences about its configuration, each with what the operator can do
     */
    public record NodeReport(NodeId node, int writing, int reading, boolean isSilent, List<String> troubles) {
        public NodeReport {
            troubles = List.copyOf(troubles);
        }
    }

    /**
     * A cluster at one moment.
     *
     * @param accounts by name; as they were counted last
     * @param volumes by node, then by id
     * @param nodes all of them, by id
     * @param writable whether the directory takes writes now
     * @param damages that reads and writes have met in the directory's files since the start
     * @param tolerance empty on a single volume, while no object has chunk files, and until repair has counted
     */
    public record ClusterStatus(ClusterId cluster, StoragePolicyName defaultStoragePolicy, List<AccountUsage> accounts,
            List<VolumeReport> volumes, List<NodeReport> nodes, boolean writable, List<Alarm> damages,
            Optional<FaultTolerance> tolerance) {
        public ClusterStatus {
            accounts = List.copyOf(accounts);
            volumes = List.copyOf(volumes);
            nodes = List.copyOf(nodes);
            damages = List.copyOf(damages);
        }

        /** Whether the root group has no quorum, because members are down or are copying the metadata. */
        public boolean lacksQuorum() {
            return damages.stream().anyMatch(damage -> damage.kind() == AlarmKind.CLUSTER_QUORUM);
        }
    }

    /**
     * One version of an object and where its bytes are.
     *
     * @param account that owns the container
     * @param versions the latest ones of its key, at most {@value #MAX_VERSIONS}, and delete markers
     * @param metachunks in order; together they cover the object, and an empty object has none
     */
    public record ObjectPlacement(AccountName account, ObjectStat stat, List<VersionListing.Entry> versions,
            List<Metachunk> metachunks) {
        public static final int MAX_VERSIONS = 20;

        public ObjectPlacement {
            versions = List.copyOf(versions);
            metachunks = List.copyOf(metachunks);
        }

        /**
         * A slice of the object.
         *
         * @param offset of its first byte in the object
         * @param length in bytes of the object
         * @param lost whether the bytes are no longer there, nor anywhere else: they went with a lost node
         */
        public record Metachunk(long offset, long length, Location location, boolean lost) {}
    }
}
