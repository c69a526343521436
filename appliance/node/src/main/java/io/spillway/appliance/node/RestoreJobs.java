package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.rebuild.UnfinishedRestore;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;
import io.spillway.tier.restore.LateFetch;
import io.spillway.tier.restore.Restore;
import io.spillway.tier.restore.Restore.PlainBackups;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import io.spillway.tiering.status.LostObjectList;
import io.spillway.tiering.targets.PackCheck;

/**
 * Finishes a restore that has ended early: it fetches the remaining buckets, scans them, and compares their packs with
 * the targets. The node's other background work waits for it, so it can be neither paused nor cancelled.
 */
public final class RestoreJobs extends JobRunner<RestoreJob> {
    private static final RowCodec<RestoreJob> ROWS = RowLayout.RESTORE_JOB
            .of((_, row) -> Cbor.decodeBase64(row, RestoreJob.class), Cbor::encodeBase64);
    /** A scan is bound by the processor, and sorts in 8 MiB of memory. */
    private static final int CONCURRENT_SCANS = Math.min(4, Runtime.getRuntime().availableProcessors());

    private final Optional<UnfinishedRestore.Replica> replica;
    private final RemoteObjects packs;
    private final NodeIdentity identity;
    private final Targets targets;
    private final TargetRecords records;
    private final Graces graces;
    private final CompletableFuture<Void> writable = new CompletableFuture<>();

    public RestoreJobs(Optional<UnfinishedRestore.Replica> replica, RemoteObjects packs, NodeIdentity identity,
            Targets targets, TargetRecords records, Graces graces, Host host) {
        super("restore", ROWS, 1, host);
        this.replica = replica;
        this.packs = packs;
        this.identity = identity;
        this.targets = targets;
        this.records = records;
        this.graces = graces;
        if (countRemaining() == 0) {
            writable.complete(null);
        }
    }

    static void create(StateStore stateStore, RestoreJob job) throws ObjectStoreException {
        ROWS.in(stateStore).put(job.id(), job);
    }

    /** Returns how many buckets do not take writes yet. */
    public int countRemaining() {
        return replica.map(root -> root.files().unfinished().all().size())
                .orElse(0);
    }

    /** Completes once all buckets take writes, and never after this runner is closed. */
    public CompletableFuture<Void> writable() {
        return writable;
    }

    @Override
    public Optional<JobState> stateAfter(RestoreJob job, JobAction action) {
        return Optional.empty();
    }

    /** The job's files are on the restored node, which others may have joined while it checks the packs. */
    @Override
    protected boolean mayStart(RestoreJob job) {
        return replica.filter(UnfinishedRestore::isAt).isPresent();
    }

    @Override
    protected Optional<String> queuedReason() {
        return Optional.of("it continues when the restored node is the leader");
    }

    @Override
    protected boolean interruptsOnStop() {
        return true;
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<RestoreJob> run) {
        return () -> {
            var restore = new UnfinishedRestore(replica.orElseThrow(), graces, host().clock());
            if (countRemaining() > 0) {
                try (Work _ = TransferMeters.NODE.of(new TransferId(TransferId.Kind.RESTORE, run.job().from(),
                        RestoreJob.ID)).begin(Work.Point.DOWNLOAD)) {
                    finishBuckets(run, restore);
                }
                return;
            }
            synchronized (this) {
                run.throttle().throwIfStopped();
                writable.complete(null);
            }
            conclude(run, restore);
        };
    }

    /** Scans on threads of their own, so that no bucket's arrival waits for the scan of another. */
    private void finishBuckets(JobRun<RestoreJob> run, UnfinishedRestore restore) throws Exception {
        Queue<Future<?>> scans = new ConcurrentLinkedQueue<>();
        try (ExecutorService scanner = Executors.newFixedThreadPool(CONCURRENT_SCANS,
                Thread.ofPlatform().daemon().name("restore-scan-", 0).factory())) {
            Consumer<ContainerRef> queueScan = bucket -> scans.add(scanner.submit(() -> {
                run.throttle().throwIfStopped();
                scan(restore, bucket);
                return bucket;
            }));
            Set<ContainerRef> awaited = restore.awaited();
            restore.unscanned().forEach(queueScan);
            if (!awaited.isEmpty()) {
                LateFetch.run(openSources(run.job()), identity.cluster(), awaited, restore.rebuild(), restore.scratch(),
                        new Arrivals(run, restore, queueScan));
            }
            for (Future<?> scan : scans) {
                scan.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("a bucket could not be scanned: " + e.getCause(), e);
        }
    }

    private record Arrivals(JobRun<RestoreJob> run, UnfinishedRestore restore, Consumer<ContainerRef> queueScan)
            implements
                LateFetch.Listener {
        @Override
        public void onUnusable(UnusableBackup backup) {
            run.report(job -> job.withMore(List.of(backup), List.of(), List.of()));
        }

        @Override
        public void onFetched(ContainerRef bucket) throws IOException {
            // The backups that were passed over must be on record before an older one serves.
            checkpoint(List.of());
            if (restore.install(bucket)) {
                queueScan.accept(bucket);
            }
        }

        @Override
        public void onMissing(ContainerRef bucket) throws IOException {
            checkpoint(List.of(bucket));
            restore.giveUp(bucket);
        }

        private void checkpoint(List<ContainerRef> givenUp) throws IOException {
            run.throttle().throwIfStopped();
            try {
                if (!givenUp.isEmpty() || !run.job().unusable().isEmpty()) {
                    run.checkpoint(job -> job.withMore(List.of(), givenUp, List.of()));
                }
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    private static void scan(UnfinishedRestore restore, ContainerRef bucket) throws IOException {
        Path file = restore.lostListOf(bucket);
        Files.deleteIfExists(file);
        try (var lost = new LostObjectList(file)) {
            restore.scan(bucket, lost, () -> {
                lost.flush();
                lost.file().ifPresent(Database::sync);
            });
        }
    }

    private List<Restore.Source> openSources(RestoreJob job) throws IOException, CloudException {
        List<Restore.Source> sources = new ArrayList<>();
        for (Map.Entry<String, PlainBackups> listed : job.targets().entrySet()) {
            Target target = open(listed.getKey()).orElseThrow(() -> new IOException(
                    "target " + listed.getKey() + " cannot be opened; see: spillway target list"));
            sources.add(new Restore.Source(target, TargetOwnership.of(target.store()), listed.getValue(), false));
        }
        return sources;
    }

    private Optional<Target> open(String name) {
        return targets.find(name).or(() -> targets.findReadOnly(name));
    }

    private void conclude(JobRun<RestoreJob> run, UnfinishedRestore restore) throws IOException, ObjectStoreException {
        RestoreJob job = run.job();
        RebuildResult rebuilt = restore.conclude(host().stateStore());
        var report = new RestoreReport(identity.cluster(), job.owner(), Optional.of(job.namespace()), job.begun(),
                job.unusable(), job.withoutBackup(), rebuilt.targets(), rebuilt, new RestoreReport.TargetOutcomes(
                        Map.of(job.from(), job.owner()), Map.of(), Map.of(), List.of(), Optional.empty(), List.of()));
        Map<String, Target> open = new HashMap<>();
        records.list().forEach(record -> open(record.name()).ifPresent(target -> open.put(record.name(), target)));
        Path folder = replica.orElseThrow().directory();
        TargetFindings found = TargetFindings.check(host().stateStore(), packs, records, new PackCheck(open, folder),
                report, /* paired= */ false);
        if (!found.packs().unchecked().isEmpty()) {
            throw new IOException("not all packs could be checked: " + found.packs().unchecked());
        }
        var result = new NodeRestore.RestoreResult(identity, job.from(), report, found.missing(),
                Optional.of(folder.resolveSibling(LostObjectList.NAME)), found.doubtful(), found.packs(),
                false, Optional.empty(), "");
        List<String> problems = Stream.concat(RestoreProblems.of(result).stream(), found.packs().unread().values()
                .stream().distinct().map(target -> "any missing packs in target " + target + ", which was not read"))
                .map("not restored: "::concat).toList();
        List<String> findings = Stream.concat(problems.stream(), RestoreProblems.notes(result).stream()).toList();
        run.checkpoint(last -> last.withMore(List.of(), List.of(), findings).withState(
                problems.isEmpty() ? JobState.DONE : JobState.FAILED,
                Optional.of("it has found " + Plural.count(problems.size(), "problem") + "; all else is restored")
                        .filter(_ -> !problems.isEmpty())));
        restore.deleteNotes();
    }
}
