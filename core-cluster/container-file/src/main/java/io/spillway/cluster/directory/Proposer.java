package io.spillway.cluster.directory;

import java.time.Duration;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.directory.Directory.OperationId;

/** Changes the directory, with the guarantees that {@link Directory} states. */
public interface Proposer {
    /** Proposes under a new operation id. */
    default Outcome propose(Command command) {
        return propose(newOperation(), command, Directory.PROPOSAL_TIMEOUT);
    }

    /**
     * Proposes a command. A retry under the same ID, within a day of log time, returns the first outcome.
     *
     * @param origin the requester, as recorded in the change log
     * @return {@link Outcome.Unknown} after {@code timeout}, in which case the command may still be applied.
     *     {@link Refusal.Busy} describes only this call, not an earlier one with this ID
     */
    Outcome propose(OperationId operation, Origin origin, Command command, Duration timeout);

    /** Proposes a command on behalf of the appliance itself. */
    default Outcome propose(OperationId operation, Command command, Duration timeout) {
        return propose(operation, Origin.APPLIANCE, command, timeout);
    }

    /** An operation id that has not been used. */
    OperationId newOperation();

    /** The format level in force. */
    FormatLevels levels();

    /**
     * Returns a counter of changes to keys, targets, policies and other registry rows on any node. Caches reload when
     * it changes. It is constant on a single node.
     */
    long registryChanges();
}
