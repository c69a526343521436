package io.spillway.cluster.directory.engine.routing;

import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.group.WorkQueries;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;

/**
 * The work of several groups as one index. A group that does not answer counts with all its buckets: callers then meet
 * its failure bucket by bucket, and never conclude that it has nothing to do.
 */
public final class MergedWork implements WorkQueries {
    private final DirectoryRouter router;

    public MergedWork(DirectoryRouter router) {
        this.router = router;
    }

    @Override
    public List<ContainerRef> withOpenIntents(Optional<ContainerRef> after, int limit) {
        return readMergedPage((index, from) -> index.withOpenIntents(from, limit), after, limit);
    }

    @Override
    public List<ContainerRef> withOpenUploads(Optional<ContainerRef> after, int limit) {
        return readMergedPage((index, from) -> index.withOpenUploads(from, limit), after, limit);
    }

    @Override
    public List<ContainerRef> withGarbageDue(long now, Optional<ContainerRef> after, int limit) {
        return readMergedPage((index, from) -> index.withGarbageDue(now, from, limit), after, limit);
    }

    @Override
    public List<ContainerRef> withUnreadChanges(Optional<ContainerRef> after, int limit) {
        return readMergedPage((index, from) -> index.withUnreadChanges(from, limit), after, limit);
    }

    @Override
    public List<ContainerRef> withLifecycle(Optional<ContainerRef> after, int limit) {
        return readMergedPage((index, from) -> index.withLifecycle(from, limit), after, limit);
    }

    @Override
    public List<ContainerRef> uncounted(Optional<ContainerRef> after, int limit) {
        return readMergedPage((index, from) -> index.uncounted(from, limit), after, limit);
    }

    @Override
    public boolean isDrained(ContainerRef ref) {
        BucketHome home = router.root().bucketHomeOf(ref);
        return home.phase() == BucketHome.Phase.SETTLED
                && queryGroup(home.group(), index -> index.isDrained(ref)).orElse(false);
    }

    /** Only groups that answer count: a run for the others could do nothing but raise a false alarm. */
    public boolean anyLifecycle() {
        return router.root().map().groups().stream().map(Group::id).filter(router::isInScope)
                .anyMatch(group -> queryGroup(group, index -> !index.withLifecycle(Optional.empty(), 1).isEmpty())
                        .orElse(false));
    }

    private List<ContainerRef> readMergedPage(BiFunction<WorkQueries, Optional<ContainerRef>, List<ContainerRef>> query,
            Optional<ContainerRef> after, int limit) {
        return router.readPageInScope(last -> {
            Optional<ContainerRef> from = last.or(() -> after);
            return router.root().map().groups().stream().map(Group::id).filter(router::isInScope)
                    .gather(Gatherers.mapConcurrent(GroupMap.MAX_NODES,
                            group -> queryGroup(group, index -> query.apply(index, from))
                                    .orElseGet(
                                            () -> router.namespace().groups().listBucketsOfGroup(group, from, limit))))
                    .flatMap(List::stream).distinct().sorted(Comparator.comparing(ContainerRef::value)).limit(limit)
                    .toList();
        }, Function.identity(), limit);
    }

    private <T> Optional<T> queryGroup(int group, Function<WorkQueries, T> query) {
        try {
            return Optional
                    .of(query.apply(router.hosted().localReplica(group).<WorkQueries>map(local -> local.files().index())
                            .orElseGet(() -> RemoteCalls.createProxy(WorkQueries.class,
                                    request -> router.root().remoteGroup(group).call(DirectoryProtocol.WORK_PATH,
                                            request,
                                            RemoteGroup.TIMEOUT)))));
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }
}
