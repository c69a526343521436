package io.spillway.cluster.directory.container.maintenance;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;

/**
 * The queries on garbage, chunk files, remote objects and the locks that keep them. Method names, parameter types and
 * record components are the protocol between nodes.
 */
public interface MaintenanceReads {
    /** @param passed the time that has certainly passed: a clock that is ahead must remove nothing */
    List<GarbageNote> garbage(long now, long passed, Optional<GarbageNote> after, int limit);

    List<GarbageNote> remoteGarbage(long now, long passed, Optional<GarbageNote> after, int limit);

    /** The keys of versions, current or not, by their ids. It reads all versions. */
    Map<String, ObjectKey> keysOf(Set<String> versions);

    Optional<List<Holding>> holdings();

    List<Copies> held(List<Holding> holdings, String owner, int index, int limit);

    List<Copies> copies(String owner, int index, int limit);

    Optional<Garbage.Worn> worn(RemoteObject pack);

    List<RemoteObjects.Packed> packed(PackedWalk walk);

    List<Held> remoteObjects(long after, int limit);

    List<Held> doubtful(long after, int limit);

    Optional<Held> remoteObject(long id);

    Optional<Held> remoteObject(VersionId version);

    /** Advances a search for locked versions by one step. */
    Optional<ObjectKey> locked(LockedWalk walk);

    /** Advances a scan of the remote objects under compliance retention by one step. */
    List<Retained> retained(LockedWalk walk);

    record Retained(RemoteObject object, Instant until) {}

    Optional<Instant> retainedUntil(LockedWalk walk, List<Generation> versions);
}
