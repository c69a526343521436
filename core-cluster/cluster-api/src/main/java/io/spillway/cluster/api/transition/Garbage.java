package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * The garbage collector's queue of garbage notes. A note is removed once its data is deleted, or if other versions
 * still need that data.
 */
public interface Garbage {
    /**
     * Containers behind {@code after}, by reference, draining ones among them, with a note due at {@code now}, from the
     * work index; at most {@code limit}.
     */
    List<ContainerRef> containersWithGarbage(Instant now, Optional<ContainerRef> after, int limit)
            throws ObjectStoreException;

    /** Returns up to {@code limit} notes due at {@code now}, after {@code after}, ordered by due time and ID. */
    List<GarbageNote> dueNotes(ContainerRef container, Instant now, Optional<GarbageNote> after, int limit)
            throws ObjectStoreException;

    /** Works like {@link #dueNotes}, but returns only notes about remote data. */
    List<GarbageNote> dueRemoteNotes(ContainerRef container, Instant now, Optional<GarbageNote> after, int limit)
            throws ObjectStoreException;

    /** Returns false while a restored site is still paired: it does not know which packs its peer points to. */
    boolean mayDeleteRemotely(ContainerRef container) throws ObjectStoreException;

    /**
     * Removes the notes about packs that other versions still use, and returns the rest. The caller deletes their data,
     * and then removes those notes.
     *
     * @param deadUntil when the {@link GarbageNote.DeadBytes} of a pack still in use becomes due
     */
    Set<Long> releasePackReferences(ContainerRef container, Collection<Long> notes, Instant deadUntil)
            throws ObjectStoreException;

    /**
     * Returns the live share of a pack with dead bytes. It is empty if none are dead, and while objects are leaving the
     * pack, because the rest may follow.
     */
    Optional<Worn> packUtilisation(ContainerRef container, RemoteObject pack) throws ObjectStoreException;

    /**
     * A pack with dead bytes.
     *
     * @param note sets the deadline for compaction
     * @param alive the live fraction, from 0 to 1
     * @param stored when the pack was uploaded
     */
    record Worn(GarbageNote.DeadBytes note, double alive, Instant stored) {}

    /** Removes the versions of a {@link GarbageNote.ExpiredVersions}, and settles it; their bytes become garbage. */
    void removeExpired(ContainerRef container, long note) throws ObjectStoreException;

    /** Forgets notes whose bytes are gone. Settling a note twice has no effect. */
    void removeNotes(ContainerRef container, Collection<Long> notes) throws ObjectStoreException;

    /** Writes back a note with a later due time and what was learnt: a refusal, or a first sight of absence. */
    void defer(ContainerRef container, GarbageNote note) throws ObjectStoreException;
}
