package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Looks up, creates and deletes containers. Creation and deletion take several commits, and resume at startup after a
 * crash.
 */
public interface ContainerEntries {
    /**
     * Waits until this node can read every write that any node acknowledged before this call.
     *
     * @throws ObjectStoreException.Unavailable if this node cannot reach the others
     */
    void awaitCurrent() throws ObjectStoreException.Unavailable;

    /** Like {@link #awaitCurrent}, but does not wait for newly written objects and parts. */
    void awaitCurrentSettings() throws ObjectStoreException.Unavailable;

    /** The container that holds this name, active or closing; one that is still being created is not there yet. */
    Optional<ContainerEntry> findContainer(ContainerName name);

    /**
     * Finds a container for a request, whose later reads of it include everything that was acknowledged before this
     * call.
     */
    Optional<ContainerEntry> findCurrent(ContainerName name) throws ObjectStoreException;

    /** Like {@link #findCurrent}, but later reads may lack newly written objects and parts. */
    Optional<ContainerEntry> findForWrite(ContainerName name) throws ObjectStoreException;

    /** A container of any state by its reference. */
    Optional<ContainerEntry> findContainer(ContainerRef ref);

    /** Active and closing containers of an account, by name. */
    List<ContainerEntry> containersOf(AccountName account);

    boolean hasAccount(AccountName account);

    /** Returns all accounts, sorted by name. */
    List<AccountName> accounts();

    /** Whether an operator has added a webhook of this name for the account, or for all. */
    boolean hasWebhook(AccountName account, String name);

    /**
     * Reserves the name and creates the container's file.
     *
     * @return {@link Outcome.Created}, or {@link Refusal.NameTaken}, or unknown
     */
    default Outcome createContainer(AccountName account, ContainerName name,
            Optional<StoragePolicyName> storagePolicy) {
        return createContainer(account, name, storagePolicy, /* locking= */ false);
    }

    /**
     * Creates a container.
     *
     * @param locking whether versioning and Object Lock are enabled from the start
     */
    Outcome createContainer(AccountName account, ContainerName name, Optional<StoragePolicyName> storagePolicy,
            boolean locking);

    /**
     * Creates a site replica of another site's container.
     *
     * @return {@link Outcome.Created}, or {@link Refusal.NameTaken}, or unknown
     */
    Outcome adoptContainer(ContainerEntry container);

    /**
     * Closes an empty container and frees its name.
     *
     * @return {@link Outcome.Done}, or {@link Refusal.ContainerNotEmpty}, {@link Refusal.NoSuchContainer}, or unknown
     */
    Outcome deleteContainer(ContainerRef ref);

    /** Removes a container whose file is lost on every member, without regard to its data. */
    Outcome discardContainer(ContainerRef ref);

    /**
     * A container as the namespace's tables (meta1) list it.
     *
     * @param incarnation from 1; how often the name has been given
     */
    record ContainerEntry(ContainerRef ref, AccountName account, ContainerName name, long incarnation,
            Instant created, Optional<StoragePolicyName> storagePolicy, State state) {
        /** The progress of a container's creation or deletion, from which it resumes after a crash. */
        public enum State {
            /** The name is taken; the file may not be there yet. */
            CREATING,
            /** The container is being created with Object Lock enabled. */
            CREATING_LOCKING,
            /** The container is being created as a site replica. */
            CREATING_FOLLOWING,
            ACTIVE,
            /** Removal has been asked for; the file decides whether it is empty. */
            CLOSING,
            /** The name is free; the file stays until its garbage and cursors are done. */
            DRAINING;

            public boolean isCreating() {
                return this == CREATING || this == CREATING_LOCKING || this == CREATING_FOLLOWING;
            }
        }
    }

    Namespaces namespaces();
}
