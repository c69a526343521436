package io.spillway.cluster.directory.engine.adapter;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Reads the metachunks of versions for the tiering engine. */
public final class DirectoryMetachunks implements Metachunks {
    /** Keeps each read transaction short. */
    private static final int PAGE_SIZE = 512;

    private final DirectoryRouter router;

    public DirectoryMetachunks(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public Optional<List<Metachunk>> of(ContainerRef container, Generation generation) throws ObjectStoreException {
        return router.read(container, reads -> reads.metachunks(generation))
                .map(metachunks -> metachunks.stream()
                        .map(stored -> new Metachunk(stored.length(), stored.blocks().digest(), stored.location()))
                        .toList());
    }

    @Override
    public Map<Generation, RemoteCopy> remoteCopies(ContainerRef container, List<Generation> versions)
            throws ObjectStoreException {
        Map<Generation, RemoteCopy> copies = new LinkedHashMap<>();
        for (List<Generation> page : versions.stream().gather(Gatherers.windowFixed(PAGE_SIZE)).toList()) {
            var rows = router.read(container, reads -> reads.only(page.stream().map(Generation::version).toList()))
                    .iterator();
            page.forEach(version -> rows.next().flatMap(row -> row.location().remoteCopy())
                    .ifPresent(copy -> copies.put(version, copy)));
        }
        return copies;
    }
}
