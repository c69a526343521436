package io.spillway.cluster.directory.engine.adapter;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Finds chunks by their volume (OpenIO's rdir), in time that does not depend on what other volumes hold. */
public final class ReverseDirectory {
    private final DirectoryRouter router;

    public ReverseDirectory(DirectoryRouter router) {
        this.router = router;
    }

    /**
     * Returns a container's holdings, or empty if its index is incomplete, as it is for a while after
     * an upgrade or a restore.
     */
    public Optional<List<Holding>> holdings(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::holdings);
    }

    /**
     * The next metachunks of these holdings, in the order of {@link ChunkDirectory#copies}. Only an empty page is the
     * last.
     */
    public List<Copies> listMetachunksAfter(ContainerRef container, List<Holding> holdings, String owner, int index,
            int limit)
            throws ObjectStoreException {
        return holdings.isEmpty()
                ? List.of()
                : router.read(container, reads -> reads.held(holdings, owner, index, limit));
    }

    /**
     * The next metachunks with a file on one of the volumes. A container without an index returns its other metachunks
     * too.
     */
    public List<Copies> pageOnVolumes(Set<VolumeId> volumes, ContainerRef container, String owner, int index, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.holdings()
                .map(all -> reads.held(all.stream().filter(holding -> volumes.contains(holding.volume())).toList(),
                        owner, index, limit))
                .orElseGet(() -> reads.copies(owner, index, limit)));
    }

    /** Indexes one more page of a container. Returns false when it is complete, or cannot be indexed now. */
    public boolean indexNextPage(ContainerRef container) {
        return router.propose(new UpkeepCommand.IndexChunks(container)) instanceof Outcome.Moved moved
                && moved.versions() > 0;
    }
}
