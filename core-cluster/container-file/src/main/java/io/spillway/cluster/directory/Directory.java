package io.spillway.cluster.directory;

import java.time.Duration;

import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;

/**
 * The directory of a namespace. Every mutation goes through {@link #propose}; an outcome other than
 * {@link Outcome.Unknown} is durable on a majority of the group.
 *
 * <p>Calls block and run on virtual threads. Only this layer retries: a proposal with an unknown outcome is repeated
 * under its operation ID until the timeout, and is applied at most once.
 */
public interface Directory extends Proposer, ContainerEntries, ContainerRows {
    /** The timeout outlasts an election plus a slow disk, and few clients have a shorter one. */
    Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(20);

    /** Returns a bucket's capacity as its quota and its account's quota limit it, regardless of disks. */
    Containers.Capacity capacityByQuota(ContainerEntry container) throws ObjectStoreException;

    /**
     * Names one operation across its retries: 32 lower-case hex digits. A repeat within a day gets the first answer.
     */
    record OperationId(String value) {
        public OperationId {
            HexId.requireValid("operation id", value, 32);
        }

        @Override
        public String toString() {
            return value;
        }
    }
}
