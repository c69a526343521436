package io.spillway.cluster.directory.engine.adapter;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.NoteProofs;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.maintenance.LockedWalk;
import io.spillway.cluster.directory.container.maintenance.MaintenanceReads;
import io.spillway.cluster.directory.container.maintenance.PackedWalk;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Stores remote objects and their verification results in the container files. */
public final class DirectoryRemoteObjects implements RemoteObjects {
    /** Keeps each command small enough for a log entry. */
    private static final int BATCH_SIZE = 500;

    private final DirectoryRouter router;

    public DirectoryRemoteObjects(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public List<Held> page(ContainerRef container, long after, int limit) throws ObjectStoreException {
        return router.read(container, reads -> reads.remoteObjects(after, limit));
    }

    @Override
    public List<Held> listFailedVerification(ContainerRef container, long after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.doubtful(after, limit));
    }

    @Override
    public Optional<Held> find(ContainerRef container, long id) throws ObjectStoreException {
        return router.read(container, reads -> reads.remoteObject(id));
    }

    @Override
    public Optional<Held> findByVersion(ContainerRef container, VersionId version) throws ObjectStoreException {
        return router.read(container, reads -> reads.remoteObject(version));
    }

    @Override
    public List<Packed> versionsIn(ContainerRef container, List<Held> objects) throws ObjectStoreException {
        long wanted = objects.stream().mapToLong(Held::versions).sum();
        // A version is older than its pack, give or take what the clocks of two nodes differ by.
        var walk = new PackedWalk(objects.stream().map(Held::id).collect(Collectors.toSet()), objects.stream()
                .map(held -> held.first().at()).max(Comparator.naturalOrder()).orElse(Instant.EPOCH)
                .plus(Duration.ofHours(1)));
        // A version that is overwritten during the scan may be seen twice.
        Map<VersionId, Packed> found = new LinkedHashMap<>();
        while (found.size() < wanted && !walk.isOver()) {
            router.read(container, reads -> reads.packed(walk))
                    .forEach(packed -> found.put(packed.version().generation().version(), packed));
        }
        return List.copyOf(found.values());
    }

    @Override
    public void saveVerifications(ContainerRef container, List<Note> notes) throws ObjectStoreException {
        for (int from = 0; from < notes.size(); from += BATCH_SIZE) {
            var some = notes.subList(from, Math.min(notes.size(), from + BATCH_SIZE));
            Outcome.Applied _ = router.propose(new NoteProofs(container, some)).applied();
        }
    }

    @Override
    public OptionalLong lastChangeIfLocking(ContainerRef container) throws ObjectStoreException {
        return router.readBucketSetting(container, ContainerSettings::locking).isPresent()
                ? OptionalLong.of(router.read(container, ContainerReads::lastChange))
                : OptionalLong.empty();
    }

    @Override
    public RetainedWalk scanRetained(ContainerRef container) {
        LockedWalk walk = new LockedWalk(router.time().now(), router.time().passed());
        return () -> walk.isOver()
                ? Optional.empty()
                : Optional.of(router.read(container, reads -> reads.retained(walk)).stream()
                        .collect(
                                Collectors.toMap(MaintenanceReads.Retained::object, MaintenanceReads.Retained::until)));
    }

    @Override
    public Optional<Instant> retainedUntil(ContainerRef container, List<Generation> versions)
            throws ObjectStoreException {
        LockedWalk walk = new LockedWalk(router.time().now(), router.time().passed());
        return router.read(container, reads -> reads.retainedUntil(walk, versions));
    }
}
