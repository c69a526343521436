package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** A container's remote objects, packed or single, each with its last verification. */
public interface RemoteObjects {
    /** The page size keeps each read short. */
    int PAGE_SIZE = 1000;

    /** Returns up to {@code limit} remote objects with IDs above {@code after}, in order. IDs are positive. */
    List<Held> page(ContainerRef container, long after, int limit) throws ObjectStoreException;

    /** Returns the container's usage by target name, excluding garbage. */
    default Map<String, RemoteUsage> usageByTarget(ContainerRef container) throws ObjectStoreException {
        return usageByTarget(container, _ -> true);
    }

    /** Returns the usage by target name of the remote objects that match the predicate. */
    default Map<String, RemoteUsage> usageByTarget(ContainerRef container, Predicate<RemoteObject> counted)
            throws ObjectStoreException {
        Map<String, RemoteUsage> amounts = new HashMap<>();
        List<Held> page = page(container, 0, PAGE_SIZE);
        while (!page.isEmpty()) {
            page.stream().filter(held -> held.versions() > 0 && counted.test(held.object()))
                    .forEach(held -> amounts.merge(held.object().target(),
                            new RemoteUsage(held.versions(), 1, held.object().length()), RemoteUsage::plus));
            page = page(container, page.getLast().id(), PAGE_SIZE);
        }
        return amounts;
    }

    /**
     * A container's usage of a target.
     *
     * @param objects the number of versions
     * @param remoteObjects the number of remote objects that hold them
     * @param bytes the size of those remote objects, including dead bytes
     */
    record RemoteUsage(long objects, long remoteObjects, long bytes) {
        public static final RemoteUsage NOTHING = new RemoteUsage(0, 0, 0);

        public RemoteUsage plus(RemoteUsage other) {
            return new RemoteUsage(objects + other.objects, remoteObjects + other.remoteObjects, bytes + other.bytes);
        }
    }

    /** Returns a page of the remote objects whose last verification failed. */
    List<Held> listFailedVerification(ContainerRef container, long after, int limit) throws ObjectStoreException;

    Optional<Held> find(ContainerRef container, long id) throws ObjectStoreException;

    /** Returns the remote object that holds the version's data, if any. */
    Optional<Held> findByVersion(ContainerRef container, VersionId version) throws ObjectStoreException;

    /**
     * The versions that are read from these remote objects, expired ones too. It reads the container from its newest
     * version backwards, in short reads, until it has as many as the objects count.
     */
    List<Packed> versionsIn(ContainerRef container, List<Held> objects) throws ObjectStoreException;

    /** @param object the id of a remote object */
    record Packed(long object, Candidates.Candidate version) {}

    /** The sequence of the container's last change, if the container has object lock. */
    OptionalLong lastChangeIfLocking(ContainerRef container) throws ObjectStoreException;

    /** Goes through all versions of the container, for the remote objects of those under compliance retention. */
    RetainedWalk scanRetained(ContainerRef container);

    /** The latest end of a compliance retention that is in force among these versions. */
    Optional<Instant> retainedUntil(ContainerRef container, List<Generation> versions) throws ObjectStoreException;

    /** A cursor over remote objects under retention. Not thread-safe. */
    interface RetainedWalk {
        /**
         * Returns the next batch of remote objects, each with the latest retention among that batch's versions, or
         * empty at the end.
         */
        Optional<Map<RemoteObject, Instant>> next() throws ObjectStoreException;
    }

    /** Saves verification results, ignoring those of objects that no longer exist. */
    void saveVerifications(ContainerRef container, List<Note> notes) throws ObjectStoreException;

    /**
     * A remote object that versions or a garbage note refer to.
     *
     * @param versions the number of versions in it; 0 for garbage
     * @param dead the bytes that no version needs
     * @param first the evidence that verified it at commit
     */
    record Held(long id, RemoteObject object, long versions, long dead, Evidence first, Proof proof) {}

    /**
     * An object's last successful verification, and any failure since.
     *
     * @param at when it succeeded
     */
    record Proof(Grade grade, Instant at, Optional<Doubt> doubt) {}

    /** The depth of a verification, from weakest to strongest. */
    enum Grade {
        /** The target still reports the object's original digest. */
        DIGEST,
        /** The digest matches, and a sample of the data was fetched and decrypted. */
        SAMPLE,
        /** Every byte was read again. */
        WHOLE
    }

    /** A failed verification. */
    record Doubt(Cause cause, Instant since) {}

    /** Why a verification failed. */
    enum Cause {
        /** There is no such object. */
        MISSING,
        /** The object was replaced, or its content has changed. */
        ALTERED,
        /** The remote object was moved to an archive class, and must be restored before it can be read. */
        ARCHIVED
    }

    /**
     * A verification result to save.
     *
     * @param key the remote object's key, in case its ID has been reused
     */
    record Note(long id, String key, Proof proof) {}

}
