package io.spillway.cluster.directory.engine.adapter;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.OffloadedPrefixes;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand.NoteReview;
import io.spillway.cluster.directory.UpkeepCommand.IndexFileTimes;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.policy.CandidateWalk;
import io.spillway.cluster.directory.container.policy.ChangedWalk;
import io.spillway.cluster.directory.container.policy.PlacedVersions;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.engine.routing.MergedWork;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;
import org.jspecify.annotations.Nullable;

/** Supplies object versions to the policy evaluator. */
public final class DirectoryCandidates implements Candidates {
    private static final int CONTAINER_PAGE_SIZE = 1000;

    private final DirectoryRouter router;
    private final DirectoryFolders folders;

    public DirectoryCandidates(DirectoryRouter router) {
        this.router = router;
        this.folders = new DirectoryFolders(router);
    }

    @Override
    public List<ContainerEntry> containers(Optional<ContainerName> after, int limit) {
        return router.<ContainerEntry>readPageInScope(
                last -> router.namespace().listActiveContainers(last.map(ContainerEntry::name).or(() -> after), limit)
                        .stream()
                        .map(DirectoryCandidates::toContainerEntry).toList(),
                ContainerEntry::ref, limit);
    }

    @Override
    public Optional<ContainerEntry> container(ContainerRef ref) {
        return router.namespace().byRef(ref).filter(entry -> !entry.state().isCreating())
                .map(DirectoryCandidates::toContainerEntry);
    }

    private static ContainerEntry toContainerEntry(
            io.spillway.cluster.directory.ContainerEntries.ContainerEntry listed) {
        return new ContainerEntry(listed.ref(), listed.account(), listed.name());
    }

    @Override
    public List<Candidate> page(ContainerRef container, CandidateFilter filter, Optional<ObjectKey> after, int limit)
            throws ObjectStoreException {
        return switch (filter) {
            case CandidateFilter.All _ -> router.read(container, reads -> reads.candidates(after, limit));
            case CandidateFilter.Matching matching -> readPage(container,
                    new CandidateWalk(matching, after, router.read(container, ContainerReads::hasFileTimeIndex)),
                    limit);
        };
    }

    private List<Candidate> readPage(ContainerRef container, CandidateWalk walk, int limit)
            throws ObjectStoreException {
        List<Candidate> page = new ArrayList<>();
        while (page.size() < limit && !walk.isOver()) {
            int wanted = limit - page.size();
            page.addAll(router.read(container, reads -> reads.candidates(walk, wanted)));
        }
        return page;
    }

    @Override
    public List<Outlines> outlines(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::outlines).stream()
                .<Outlines>map(part -> () -> router.read(container, reads -> reads.outlines(part))).toList();
    }

    @Override
    public List<Outlines> outlinesWithMetadata(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::outlines).stream()
                .<Outlines>map(part -> () -> router.read(container, reads -> reads.outlinesWithMetadata(part)))
                .toList();
    }

    @Override
    public OffloadedPrefixes offloadedPrefixes(ContainerRef container) throws ObjectStoreException {
        return OffloadedPrefixes.in(router.read(container, ContainerReads::documents));
    }

    @Override
    public List<Folder> folders(ContainerRef container, List<String> prefixes, Folder.Query query)
            throws ObjectStoreException {
        return folders.sumFolders(container, prefixes, query);
    }

    @Override
    public List<String> folderPrefixes(ContainerRef container, int depth, Optional<String> after)
            throws ObjectStoreException {
        return folders.listPrefixes(container, depth, after);
    }

    @Override
    public Standing scanState(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::standing);
    }

    @Override
    public List<ContainerEntry> withLifecycle() {
        List<ContainerEntry> found = new ArrayList<>();
        List<ContainerRef> page = router.index().withLifecycle(Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(ref -> container(ref).ifPresent(found::add));
            page = router.index().withLifecycle(Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
        found.sort(Comparator.comparing(container -> container.name().value()));
        return found;
    }

    @Override
    public boolean hasObjectLock(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::settings).locking().isPresent();
    }

    @Override
    public Versioning versioning(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::versioning);
    }

    @Override
    public boolean anyLifecycle() {
        return router.soleGroup().map(only -> !only.files().index().withLifecycle(Optional.empty(), 1).isEmpty())
                .orElseGet(new MergedWork(router)::anyLifecycle);
    }

    @Override
    public Optional<StoredLifecycle> lifecycle(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::lifecycle);
    }

    @Override
    public VersionCursor scanChanged(ContainerRef container, IncrementalScan changed) {
        boolean byFileAge = changed.timed().stream().anyMatch(time -> time.fact() == ElapsedFact.FILE_AGE);
        return new VersionCursor() {
            private @Nullable ChangedWalk walk;

            @Override
            public Optional<List<Candidate>> next(int limit) throws ObjectStoreException {
                if (walk == null) {
                    boolean indexed = byFileAge && router.read(container, ContainerReads::hasFileTimeIndex);
                    // The first policy that needs the index has it filled, a page for each step. A refusal only costs
                    // time.
                    if (byFileAge && !indexed
                            && router.propose(new IndexFileTimes(container)) instanceof Outcome.Done) {
                        return Optional.of(List.of());
                    }
                    walk = new ChangedWalk(changed, indexed);
                }
                ChangedWalk begun = walk;
                return begun.isOver()
                        ? Optional.empty()
                        : Optional.of(router.read(container, reads -> reads.candidates(begun, limit)));
            }
        };
    }

    @Override
    public NoncurrentCursor scanNoncurrent(ContainerRef container) {
        PlacedVersions walk = new PlacedVersions();
        return limit -> walk.isOver()
                ? Optional.empty()
                : Optional.of(router.read(container, reads -> reads.placed(walk, limit)));
    }

    @Override
    public Optional<Rank> versionPosition(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.place(key, version));
    }

    @Override
    public void saveReview(ContainerRef container, Review review) throws ObjectStoreException {
        Outcome outcome = router.propose(new NoteReview(container, review));
        if (!(outcome instanceof Outcome.Done || outcome instanceof Outcome.Refused(Refusal.NoSuchContainer _))) {
            throw new IllegalStateException("the directory answered " + outcome.applied());
        }
    }

    @Override
    public Optional<Candidate> current(ContainerRef container, ObjectKey key) throws ObjectStoreException {
        return router.read(container, reads -> reads.candidate(key));
    }

    @Override
    public List<Optional<Candidate>> current(ContainerRef container, List<ObjectKey> keys)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.candidates(keys));
    }

    @Override
    public Optional<Candidate> findVersion(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.candidate(key, version));
    }

    @Override
    public List<Candidate> noncurrentVersions(ContainerRef container, Optional<VersionId> after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.former(after, limit));
    }

    @Override
    public List<ContainerEntry> deletedContainers() {
        return Stream.iterate(router.namespace().listInactiveContainers(Optional.empty(), CONTAINER_PAGE_SIZE),
                page -> !page.isEmpty(),
                page -> router.namespace().listInactiveContainers(Optional.of(page.getLast().ref()),
                        CONTAINER_PAGE_SIZE))
                .flatMap(List::stream).filter(entry -> entry.state() == ContainerEntries.ContainerEntry.State.DRAINING)
                .sorted(Comparator.comparing(ContainerEntries.ContainerEntry::created).reversed())
                .map(DirectoryCandidates::toContainerEntry).toList();
    }

    @Override
    public Optional<ObjectStat> stat(ContainerEntry container, Generation version) throws ObjectStoreException {
        return router.read(container.ref(), reads -> reads.kept(version.key(), version.version()))
                .map(found -> found.stat(container.name()));
    }

    @Override
    public List<Candidate> manifests(ContainerRef container, String prefix, Optional<ObjectKey> after,
            Optional<Instant> changedSince) throws ObjectStoreException {
        return router.scan(container, reads -> reads.manifests(prefix, after, changedSince));
    }
}
