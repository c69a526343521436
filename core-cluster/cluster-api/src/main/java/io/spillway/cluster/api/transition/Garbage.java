package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Garbage notes as the collector works them off. A note goes when its bytes are gone, or when others need them still. */
public interface Garbage {
    /**
     * Containers behind {@code after}, by reference, draining ones among them, with a note due at {@code now}, from the
     * work index; at most {@code limit}.
     */
    List<ContainerRef> containersWithGarbage(Instant now, Optional<ContainerRef> after, int limit)
            throws ObjectStoreException;

    /** Notes due at {@code now}, by due time, then id, behind {@code after}, at most {@code limit}. */
    List<GarbageNote> due(ContainerRef container, Instant now, Optional<GarbageNote> after, int limit)
            throws ObjectStoreException;

    /** The same of remote bytes alone. */
    List<GarbageNote> remoteDue(ContainerRef container, Instant now, Optional<GarbageNote> after, int limit)
            throws ObjectStoreException;

    /**
     * Settles notes of bytes in packs that others need still, and answers the rest: nobody does, so those bytes are to be
     * removed, and then the notes settled.
     *
     * @param deadUntil when a {@link GarbageNote.DeadBytes} of such a pack becomes due
     */
    Set<Long> giveUpShares(ContainerRef container, Collection<Long> notes, Instant deadUntil)
            throws ObjectStoreException;

    /**
     * How much of a pack is alive beside dead bytes. Empty if nothing is dead, and while objects are leaving it: the rest may
     * follow them.
     */
    Optional<Worn> worn(ContainerRef container, RemoteObject pack) throws ObjectStoreException;

    /**
     * A pack with dead bytes.
     *
     * @param note by which they go at the latest
     * @param alive which part of its bytes is, from 0 to 1
     * @param stored when it came to its target
     */
    record Worn(GarbageNote.DeadBytes note, double alive, Instant stored) {}

    /** Removes the versions of a {@link GarbageNote.ExpiredVersions}, and settles it; their bytes become garbage. */
    void removeExpired(ContainerRef container, long note) throws ObjectStoreException;

    /** Forgets notes whose bytes are gone. Settling a note twice has no effect. */
    void settle(ContainerRef container, Collection<Long> notes) throws ObjectStoreException;

    /** Writes back a note with a later due time and what was learnt: a refusal, or a first sight of absence. */
    void defer(ContainerRef container, GarbageNote note) throws ObjectStoreException;
}
