package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** The remote objects of a container, packs and single ones, each with its last proof. */
public interface RemoteObjects {
    /** Of a read, which is short. */
    int PAGE = 1000;

    /** By id, behind {@code after}, at most {@code limit}. Ids are above 0. */
    List<Held> page(ContainerRef container, long after, int limit) throws ObjectStoreException;

    /** What targets hold of the container, by the target's name; what only waits there for its removal is not counted. */
    default Map<String, Amount> byTarget(ContainerRef container) throws ObjectStoreException {
        return byTarget(container, _ -> true);
    }

    /** The same of some remote objects. */
    default Map<String, Amount> byTarget(ContainerRef container, Predicate<RemoteObject> counted)
            throws ObjectStoreException {
        Map<String, Amount> amounts = new HashMap<>();
        List<Held> page = page(container, 0, PAGE);
        while (!page.isEmpty()) {
            page.stream().filter(held -> held.versions() > 0 && counted.test(held.object()))
                    .forEach(held -> amounts.merge(held.object().target(),
                            new Amount(held.versions(), 1, held.object().length()), Amount::plus));
            page = page(container, page.getLast().id(), PAGE);
        }
        return amounts;
    }

    /**
     * Versions that are read from a target.
     *
     * @param objects how many
     * @param remoteObjects that they share
     * @param bytes of those, dead ones between the others too
     */
    record Amount(long objects, long remoteObjects, long bytes) {
        public static final Amount NOTHING = new Amount(0, 0, 0);

        public Amount plus(Amount other) {
            return new Amount(objects + other.objects, remoteObjects + other.remoteObjects, bytes + other.bytes);
        }
    }

    /** The same of those alone whose last proof failed. */
    List<Held> doubtful(ContainerRef container, long after, int limit) throws ObjectStoreException;

    Optional<Held> find(ContainerRef container, long id) throws ObjectStoreException;

    /** The one that holds the bytes of a version; empty if none does. */
    Optional<Held> holding(ContainerRef container, VersionId version) throws ObjectStoreException;

    /**
     * The versions that are read from these remote objects, expired ones too. It reads the container from its newest version backwards,
     * in short reads, until it has as many as the objects count.
     */
    List<Packed> versionsIn(ContainerRef container, List<Held> objects) throws ObjectStoreException;

    /** @param object the id of a remote object */
    record Packed(long object, Candidates.Candidate version) {}

    /** The sequence of the container's last change, if the container has object lock. */
    OptionalLong lastChangeIfLocking(ContainerRef container) throws ObjectStoreException;

    /** Goes through all versions of the container, for the remote objects of those under compliance retention. */
    RetainedWalk retained(ContainerRef container);

    /** The latest end of a compliance retention that is in force among these versions. */
    Optional<Instant> retainedUntil(ContainerRef container, List<Generation> versions) throws ObjectStoreException;

    /** For one thread. */
    interface RetainedWalk {
        /** What one short read finds, each with the latest retention among the versions of that read; empty at the end. */
        Optional<Map<RemoteObject, Instant>> next() throws ObjectStoreException;
    }

    /** Keeps what became of proofs. A note of an object that is gone changes nothing. */
    void note(ContainerRef container, List<Note> notes) throws ObjectStoreException;

    /**
     * One that versions point to, or that a note of garbage keeps.
     *
     * @param versions that point there; 0 if it is garbage
     * @param dead bytes in it that no version needs
     * @param first what proved it when it was committed
     */
    record Held(long id, RemoteObject object, long versions, long dead, Evidence first, Proof proof) {}

    /**
     * The last proof that an object passed, and whether it has failed one since.
     *
     * @param at when it passed
     */
    record Proof(Grade grade, Instant at, Optional<Doubt> doubt) {}

    /** How much a proof looked at; each is worth more than those before it. */
    enum Grade {
        /** The target's own digest of the whole is the one that it answered at first. */
        DIGEST,
        /** Besides, some of the bytes were fetched and decrypted. */
        SAMPLE,
        /** Every byte was read again. */
        WHOLE
    }

    /** A proof that failed. */
    record Doubt(Cause cause, Instant since) {}

    /** What a failed proof has found. */
    enum Cause {
        /** There is no such object. */
        MISSING,
        /** Another object stands there, or it has other bytes. */
        ALTERED,
        /** It was moved to a class from which it has to be restored first. */
        ARCHIVED
    }

    /**
     * What became of a proof.
     *
     * @param key of the remote object, in case that the id is another's by now
     */
    record Note(long id, String key, Proof proof) {}

    /** A page of versions that cannot be read, for which only nodes of format 25 ask. */
    record Unreadable(List<Version> versions, Optional<ObjectKey> next) {
        public Unreadable {
            versions = List.copyOf(versions);
        }
    }

    /** One of them. */
    record Version(ObjectKey key, VersionId version, long size, String target, Doubt doubt) {}
}
