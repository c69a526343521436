package io.spillway.replication.site;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;

/** This site's targets. An object in a target that both sites can read is replicated as a pointer. */
public interface LocalTargets {
    /** Whether the namespace has a target, shared or not. */
    default boolean hasAny() {
        return !fingerprints().isEmpty();
    }

    /**
     * Returns each target's fingerprint by name. Targets that were only received from the peer are omitted, because
     * sharing is the operator's choice.
     */
    Map<String, String> fingerprints();

    /** Returns the names of the targets that the peer owns, which are read-only here. */
    List<String> readOnly();

    /** Schedules a check of target ownership, since the peer may have taken some over. */
    void refreshOwnership();

    /** Reads a bandwidth limit that is written like a target's, as the bytes per second at any time. */
    ToDoubleFunction<Instant> parseBandwidth(Map<String, String> settings);

    /** Returns the reader of remote chunks for background work. */
    RemoteChunks chunks();

    /**
     * Exports the keys that encrypt these accounts' data in targets, and the IDs of all destroyed keys. The text is
     * secret, and stays equal while nothing changes.
     */
    String keys(Set<AccountName> accounts) throws IOException;

    /**
     * The accounts' keys for server-side encryption, in the form of {@link #keys}. The other site needs them even
     * without a target.
     */
    String sseKeys(Set<AccountName> accounts);

    /** Whether an account key is missing here, although it was not shredded. */
    boolean lacksKey(String id);

    /**
     * Imports the peer's {@link #keys} in addition to the local ones.
     *
     * @param shared the accounts that the peer controls: keys that it destroyed are destroyed here too
     */
    void importKeys(String keys, Predicate<AccountName> shared) throws IOException;

    /** Encrypts nothing new with the present keys, which the lost primary may have destroyed. */
    default void supersedeKeys() throws IOException {}

    /** Undoes {@link #supersedeKeys} for an account, so that {@link #completeShreds} leaves its keys alone. */
    default void spareKeys(AccountName account) throws IOException {}

    default Set<String> destroyedKeys() {
        return Set.of();
    }

    /** Destroys all keys of an account, those that the primary never had too, and returns the IDs of its destroyed keys. */
    default Set<String> shred(AccountName account) throws IOException, ObjectStoreException {
        return Set.of();
    }

    /** Destroys the superseded keys among the former primary's {@link #destroyedKeys}. */
    default void completeShreds(Set<String> ids) throws IOException {}

    /** Returns whether the bucket's versions or garbage reference anything in a target. */
    default boolean hasPacks(ContainerRef bucket) throws ObjectStoreException {
        return false;
    }

    /** Like {@link #findUnreadable}, but only from what is known already: it calls no target. */
    default Optional<String> findLost(Candidates.ContainerEntry bucket) throws ObjectStoreException {
        return Optional.empty();
    }

    /** Names an object of the bucket whose chunks or pack this site could not read. */
    default Optional<String> findUnreadable(Candidates.ContainerEntry bucket) throws ObjectStoreException {
        return Optional.empty();
    }
}
