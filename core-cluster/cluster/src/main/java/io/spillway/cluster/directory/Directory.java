package io.spillway.cluster.directory;

import java.time.Duration;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;

/**
 * The directory of a namespace. {@link #propose} carries every mutation; an answer other than
 * {@link Outcome.Unknown} is durable on a majority of the group when it returns.
 *
 * <p>Calls block and are made on virtual threads. Retries live here and nowhere else: a proposal whose fate is unclear
 * is proposed again under its operation id until its patience is over, and is applied at most once.
 */
public interface Directory extends ContainerEntries, ContainerRows {
    /** Longer than an election and a slow disk together; a client's own time-out is rarely below it. */
    Duration PATIENCE = Duration.ofSeconds(20);

    /** Proposes under a new operation id. */
    default Outcome propose(Command command) {
        return propose(newOperation(), command, PATIENCE);
    }

    /**
     * Proposes a command. Proposing again under the same id, within a day of the log's time, answers what the first
     * one did.
     *
     * @param origin who asked for it, for those who follow the changes
     * @return {@link Refusal.Busy} speaks of this call alone, not of an earlier one with this id. Never a guess: after {@code patience} without an answer it is {@link Outcome.Unknown}, and the command may
     *         still be applied later
     */
    Outcome propose(OperationId operation, Origin origin, Command command, Duration patience);

    /** The same for the appliance itself. */
    default Outcome propose(OperationId operation, Command command, Duration patience) {
        return propose(operation, Origin.APPLIANCE, command, patience);
    }

    /**
     * How often keys, targets, policies and the like have changed, by other nodes too. Whoever keeps them in memory reads them again when
     * this has changed; on a node that is alone it never does.
     */
    default long registryChanges() {
        return 0;
    }

    /** Returns a bucket's capacity as its quota and its account's quota limit it, regardless of disks. */
    Containers.Capacity capacityByQuota(ContainerEntry container) throws ObjectStoreException;

    /** The format level in force. */
    FormatLevels levels();

    /** Whether an operator has added a webhook of this name for the account, or for all. */
    boolean hasWebhook(AccountName account, String name);

    /** An operation id that has not been used. */
    OperationId newOperation();

    /** Names one operation across its retries: 32 lower-case hex digits. A repeat within a day gets the first answer. */
    record OperationId(String value) {
        public OperationId {
            HexId.require("operation id", value, 32);
        }

        @Override
        public String toString() {
            return value;
        }
    }
}
