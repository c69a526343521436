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
import io.spillway.cluster.directory.container.change.PeerProgressTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.ReverseDirectoryTable;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;

/** Answers the {@link MaintenanceReads} from a container's file. */
public interface FileMaintenanceReads extends MaintenanceReads {
    Database file();

    LoggedFile logged();

    @Override
    default List<GarbageNote> garbage(long now, long passed, Optional<GarbageNote> after, int limit) {
        return GarbageTable.listDue(file(), now, passed, after, limit);
    }

    @Override
    default List<GarbageNote> remoteGarbage(long now, long passed, Optional<GarbageNote> after, int limit) {
        return PeerProgressTable.listCollectableRemote(file(), now, passed, after, limit);
    }

    @Override
    default Map<String, ObjectKey> keysOf(Set<String> versions) {
        return VersionTable.findKeys(logged(), file(), versions);
    }

    @Override
    default Optional<List<Holding>> holdings() {
        return ReverseDirectoryTable.holdings(file());
    }

    @Override
    default List<Copies> held(List<Holding> holdings, String owner, int index, int limit) {
        return ReverseDirectoryTable.listMetachunksAfter(file(), holdings, owner, index, limit);
    }

    @Override
    default List<Copies> copies(String owner, int index, int limit) {
        return MetachunkTable.listReplicas(file(), owner, index, limit);
    }

    @Override
    default Optional<Garbage.Worn> worn(RemoteObject pack) {
        return PackTable.findCompactionCandidate(file(), pack);
    }

    @Override
    default List<RemoteObjects.Packed> packed(PackedWalk walk) {
        return walk.nextPage(file());
    }

    @Override
    default List<Held> remoteObjects(long after, int limit) {
        return VerificationTable.listAfter(file(), after, limit);
    }

    @Override
    default List<Held> doubtful(long after, int limit) {
        return VerificationTable.listSuspect(file(), after, limit);
    }

    @Override
    default Optional<Held> remoteObject(long id) {
        return VerificationTable.find(file(), id);
    }

    @Override
    default Optional<Held> remoteObject(VersionId version) {
        return VerificationTable.findByVersion(file(), Ids.toBytes(version));
    }

    @Override
    default Optional<ObjectKey> locked(LockedWalk walk) {
        return walk.findLockedInNextPage(file());
    }

    @Override
    default List<Retained> retained(LockedWalk walk) {
        return walk.retainedPacksInNextPage(file()).entrySet().stream()
                .map(each -> new Retained(each.getKey(), each.getValue()))
                .toList();
    }

    @Override
    default Optional<Instant> retainedUntil(LockedWalk walk, List<Generation> versions) {
        return walk.retainedUntil(file(), versions);
    }
}
