package io.spillway.replication.site;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;

/** The targets of this site. What both sites can read goes from one to the other as a pointer. */
public interface LocalTargets {
    /** Whether the namespace has a target, shared or not. */
    default boolean hasAny() {
        return !fingerprints().isEmpty();
    }

    /** What each target is, by its name, except those that only came from the other site: sharing is the operator's choice. */
    Map<String, String> fingerprints();

    /** Names of those that are the other site's, and are only read from here. */
    List<String> readOnly();

    /** Finds out soon which targets are whose: the other site may have taken some over. */
    void lookAgain();

    /** Reads for the appliance's own work. */
    RemoteChunks chunks();

    /**
     * What these accounts' bytes in targets are encrypted with, and which keys were ever destroyed, of whatever account. It is secret, and
     * equal as long as nothing changes.
     */
    String keys(Set<AccountName> accounts) throws IOException;

    /** The accounts' keys for server-side encryption, in the form of {@link #keys}. The other site needs them even without a target. */
    String sseKeys(Set<AccountName> accounts);

    /** Whether an account key is missing here, although it was not shredded. */
    boolean lacksKey(String id);

    /**
     * Has the other site's {@link #keys} besides its own.
     *
     * @param shared accounts of which that site decides: what was destroyed of them there is destroyed here
     */
    void takeKeys(String keys, Predicate<AccountName> shared) throws IOException;

    /** Encrypts nothing new with the present keys, which the lost primary may have destroyed. */
    default void supersedeKeys() throws IOException {}

    default Set<String> destroyedKeys() {
        return Set.of();
    }

    /** Destroys the superseded keys among the former primary's {@link #destroyedKeys}. */
    default void completeShreds(Set<String> ids) throws IOException {}

    /** Names an object of the bucket whose chunks or pack this site could not read. */
    default Optional<String> findUnreadable(Candidates.ContainerEntry bucket) throws ObjectStoreException {
        return Optional.empty();
    }
}
