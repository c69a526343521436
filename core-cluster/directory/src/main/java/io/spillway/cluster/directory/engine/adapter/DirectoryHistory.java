package io.spillway.cluster.directory.engine.adapter;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.placement.ContainerCreation;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;

/** Implements bucket history and the protection queue on the container files. */
public final class DirectoryHistory implements History, ProtectionQueue, LaterWrites {

    private final DirectoryRouter router;
    private final ContainerCreation containers;

    public DirectoryHistory(DirectoryRouter router, ContainerCreation containers) {
        this.router = router;
        this.containers = containers;
    }

    private Outcome.Applied apply(HistoryCommand command) throws ObjectStoreException {
        Outcome outcome = router.propose(command);
        if (outcome instanceof Outcome.Refused(Refusal.QuotaExceeded exceeded)) {
            throw new ObjectStoreException.InsufficientStorage(exceeded.reason());
        }
        return outcome.applied();
    }

    @Override
    public long registryPosition() {
        return router.namespace().lastChange();
    }

    @Override
    public void configure(ContainerRef bucket, Duration keep, Optional<String> target) throws ObjectStoreException {
        apply(new HistoryCommand.ConfigureProtection(bucket, keep, target));
    }

    @Override
    public State state(ContainerRef bucket) throws ObjectStoreException {
        long passed = router.time().passed();
        return router.read(bucket, reads -> reads.historyState(passed));
    }

    @Override
    public Optional<Long> changeMark(ContainerRef bucket) {
        return router.changeMark(bucket);
    }

    @Override
    public Totals totals(ContainerRef bucket) throws ObjectStoreException {
        return router.scan(bucket, ContainerReads::historyTotals);
    }

    @Override
    public Steps differences(ContainerRef bucket, Instant moment, String prefix, Optional<ObjectKey> after)
            throws ObjectStoreException {
        return router.read(bucket,
                reads -> reads.differences(moment, prefix, after, router.time().commitTime(), router.time().passed()));
    }

    @Override
    public List<Step> rollBack(ContainerRef bucket, Instant moment, long position, List<ObjectKey> keys, String job)
            throws ObjectStoreException {
        return ((Outcome.RolledBack) apply(new HistoryCommand.RollBack(bucket, moment, position, keys.stream()
                .map(key -> new HistoryCommand.RollBack.Key(key,
                        VersionId.next(router.clock().millis(), ThreadLocalRandom.current())))
                .toList(), Optional.of(job)))).steps();
    }

    @Override
    public Changed changedBy(ContainerRef bucket, String job, long position) throws ObjectStoreException {
        return router.read(bucket, reads -> reads.changedByRollback(job, position));
    }

    @Override
    public void correctTimes(ContainerRef bucket) throws ObjectStoreException {
        if (router.read(bucket, reads -> reads.isHistoryAhead(router.time().commitTime()))) {
            apply(new HistoryCommand.CorrectHistoryTimes(bucket));
        }
    }

    @Override
    public Optional<UncertainPeriod> findUncertainPeriod(ContainerRef bucket, Instant moment)
            throws ObjectStoreException {
        List<ClockFault> faults = router.read(bucket, ContainerReads::clockFaults);
        return faults.stream().filter(fault -> fault.makesTimeAmbiguous(moment.toEpochMilli())).findFirst()
                .map(fault -> new UncertainPeriod(Instant.ofEpochMilli(fault.earliest() - 1),
                        Instant.ofEpochMilli(fault.latest())));
    }

    @Override
    public Waves waves(ContainerRef bucket) throws ObjectStoreException {
        return router.read(bucket, ContainerReads::waves);
    }

    @Override
    public void recordWave(ContainerRef bucket, OpenWave wave) throws ObjectStoreException {
        apply(new HistoryCommand.NoteWave(bucket, wave));
    }

    @Override
    public void dismissWave(ContainerRef bucket) throws ObjectStoreException {
        apply(new HistoryCommand.SettleWave(bucket));
    }

    @Override
    public Listing list(ContainerRef bucket, Instant moment, String folder, String after) throws ObjectStoreException {
        return router.read(bucket, reads -> reads.listAsOf(moment, folder, after, router.time().passed()));
    }

    @Override
    public List<Activity> activity(ContainerRef bucket, Instant from, Duration step) throws ObjectStoreException {
        return router.read(bucket, reads -> reads.activity(from, step));
    }

    @Override
    public void purge(ContainerRef bucket, Instant before) throws ObjectStoreException {
        long ended;
        do {
            ended = ((Outcome.Moved) apply(new HistoryCommand.PurgeHistory(bucket, before))).versions();
        } while (ended > 0);
    }

    @Override
    public List<Candidates.ContainerEntry> deletedBuckets() {
        return new DirectoryCandidates(router).deletedContainers();
    }

    @Override
    public void reopen(ContainerRef bucket) throws ObjectStoreException {
        Outcome.Applied _ = containers.begin(new NamespaceCommand.ReclaimName(bucket, false)).applied();
    }

    @Override
    public void queueExistingVersions(ContainerRef bucket) throws ObjectStoreException {
        apply(new HistoryCommand.SeedProtection(bucket));
    }

    @Override
    public List<Queued> listQueued(ContainerRef bucket, Standing standing, Instant from, Optional<VersionId> after,
            int limit)
            throws ObjectStoreException {
        return router.read(bucket, reads -> reads.unprotected(standing, from, after, limit));
    }

    @Override
    public void setStanding(ContainerRef bucket, List<VersionId> versions, Standing standing)
            throws ObjectStoreException {
        if (!versions.isEmpty()) {
            apply(new HistoryCommand.MarkUnprotected(bucket, versions, standing));
        }
    }

    @Override
    public void publishRecoveryPoint(ContainerRef bucket, Progress before, Instant time) throws ObjectStoreException {
        if (!before.seeding() && before.oldest().filter(Instant.EPOCH::equals).isEmpty()) {
            apply(new HistoryCommand.PublishRecoveryPoint(bucket,
                    before.oldest().map(oldest -> oldest.minusMillis(1)).filter(time::isAfter).orElse(time),
                    Optional.of(before.mark()).filter(_ -> before.oldest().isEmpty())));
        }
    }

    @Override
    public Optional<Batch> oldestUnreleasedBatch(ContainerRef bucket, Instant before) throws ObjectStoreException {
        return router.read(bucket, reads -> reads.unreleased(before));
    }

    @Override
    public void markReleased(ContainerRef bucket, long batch) throws ObjectStoreException {
        apply(new HistoryCommand.NoteReleased(bucket, batch));
    }

    @Override
    public void dropProtectionCopies(ContainerRef bucket, List<Generation> versions) throws ObjectStoreException {
        for (int from = 0; from < versions.size(); from += MAX_KEYS) {
            apply(new HistoryCommand.DropCopies(bucket,
                    versions.subList(from, Math.min(versions.size(), from + MAX_KEYS)),
                    router.settings().graces()));
        }
    }

    @Override
    public Set<VersionId> findBeyondRecoveryPoint(ContainerRef bucket, List<Generation> versions)
            throws ObjectStoreException {
        State state = state(bucket);
        if (state.target().isEmpty() || !state.writing()) {
            return Set.of();
        }
        Optional<Instant> published = state.progress().recoveryPoint();
        // The first recovery point will be no earlier than the oldest new write that still waits.
        Instant point = published.isPresent()
                ? published.get()
                : listQueued(bucket, Standing.WAITING, Instant.ofEpochMilli(1), Optional.empty(), 1).stream()
                        .findFirst().map(oldest -> oldest.time().minusMillis(1)).orElse(Instant.MAX);
        return point.equals(Instant.MAX)
                ? Set.of()
                : Set.copyOf(router.read(bucket, reads -> reads.changedAfter(point, versions)));
    }

    @Override
    public LaterWrites laterWrites() {
        return this;
    }

    @Override
    public long count(ContainerRef bucket) throws ObjectStoreException {
        return router.read(bucket, ContainerReads::countLaterWrites);
    }

    @Override
    public List<LaterWrite> list(ContainerRef bucket, long after, int limit) throws ObjectStoreException {
        return router.read(bucket, reads -> reads.laterWrites(after, limit));
    }

    @Override
    public void settle(ContainerRef bucket, List<Long> ids, Decision decision) throws ObjectStoreException {
        apply(new HistoryCommand.SettleLaterWrites(bucket, ids, decision, router.settings().graces()));
    }
}
