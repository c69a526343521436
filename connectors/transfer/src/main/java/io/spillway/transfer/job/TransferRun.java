package io.spillway.transfer.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeter;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.FreeSpace;
import io.spillway.transfer.folder.KeptWalk;
import io.spillway.transfer.job.TransferJob.Phase;
import io.spillway.transfer.job.TransferJob.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes one import or export through its plan, or through its copy and comparison. */
final class TransferRun {
    /** Bounds the work that a restart repeats, apart from files in flight. */
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration PUBLISH_INTERVAL = Duration.ofMillis(200);
    private static final Duration SPACE_POLL = Duration.ofSeconds(1);
    /** Every run is kept in its policy's history, which a waiting import must not flood. */
    private static final Duration POLICY_RERUN_INTERVAL = Duration.ofMinutes(10);
    /** Moves take their time; only a wait without any released bytes deserves an alarm. */
    private static final Duration ALARM_AFTER = Duration.ofMinutes(5);
    /** While no object of the bucket moves, waiting does not help. A policy run plans its first moves sooner. */
    private static final Duration IDLE_ALARM_AFTER = Duration.ofSeconds(15);
    private static final Logger LOG = LoggerFactory.getLogger(TransferRun.class);

    private final TransferJob job;
    private final JobRun<TransferJob> run;
    private final Ticker ticker;
    private final Consumer<Tally.Amount> copied;
    private final JobStore store;
    private final Transfers transfers;
    private final OffloadedShares shares;
    private final Excludes excludes;
    private final Throttle throttle;
    /** Findings that no checkpoint counts yet. */
    private final List<Finding> unsaved = new ArrayList<>();
    private final EarlyRuns earlyRuns;
    private final ShareTransfers.Opener shareOpener;
    private final KeptWalk walk;
    private final long attemptBegun;
    /** What has reached the destination, in any order, and also by items that were stopped halfway. */
    private final AtomicReference<Tally.Amount> arrived = new AtomicReference<>(Tally.Amount.NONE);
    private Progress progress;

    TransferRun(JobRun<TransferJob> run, JobStore store, Transfers transfers, OffloadedShares shares, Ticker ticker,
            KeptWalk walk, Consumer<Tally.Amount> copied) {
        this.walk = walk;
        this.run = run;
        this.job = run.job();
        this.throttle = run.throttle();
        this.store = store;
        this.transfers = transfers;
        this.shares = shares;
        this.shareOpener = transfers.shares().newOpener(walk);
        this.ticker = ticker;
        this.copied = copied;
        this.progress = job.progress();
        this.excludes = job.request().newExcludes();
        this.earlyRuns = new EarlyRuns(job.request().offload().isPresent() ? new Tally() : progress.of(Phase.PLAN),
                this::runEarly);
        this.attemptBegun = ticker.nanos();
    }

    /** @param idle called when the attempt stops copying to wait for space */
    void attempt(Runnable idle) throws TransferException, ObjectStoreException, InterruptedException {
        // A job that was planned on nearly full disks leaves clients more as space is freed.
        progress = progress.with(progress.survey().withMinHeadroom(FreeSpace.headroom(transfers.tiering().capacity())));
        FreeSpace space = new FreeSpace(transfers.tiering(), progress.survey().headroom());
        boolean plans = progress.phase() == Phase.PLAN;
        try (Transfer transfer = transfers.open(job, store.credentials(job.id()), space, throttle, shareOpener, walk)) {
            advance(transfer);
        } catch (TransferException.NoSpace e) {
            idle.run();
            awaitSpace(space, e.bytes());
        } catch (TransferException.Deferred e) {
            idle.run();
            run.reportWait(String.valueOf(e.getMessage()), false);
            throttle.sleep(e.pause());
        } catch (ObjectStoreException.InsufficientStorage e) {
            // One volume, or the directory's disk, can be full while the sum of the volumes is not.
            new SpaceRequest().requestSpace();
            throw e;
        } finally {
            if (!plans) {
                // The next attempt follows a failure or a wait, during which either side may have changed.
                walk.discard();
            }
        }
    }

    private void advance(Transfer transfer) throws TransferException, ObjectStoreException, InterruptedException {
        if (progress.phase() == Phase.PLAN) {
            if (transfer.plansInOnePass()) {
                progress = Progress.NONE;
            }
            boolean seesAll = progress.cursor().isEmpty();
            progress = progress.with(transfers.survey(transfer));
            runPhase(transfer, Item::plan);
            if (seesAll) {
                progress = progress.with(progress.survey().withNotices(excludes.unmatched())
                        .withNotices(transfer.planNotices()));
            }
            progress = progress.with(progress.survey().withNotices(transfer.describePlan(progress.of(Phase.PLAN))));
            boolean scheduled = job.request().offload().filter(TransferRequest.Offload::scheduled).isPresent();
            run.checkpoint(now -> now.with(progress.begin(Phase.COPY))
                    .withState(scheduled ? JobState.RUNNING : JobState.READY));
            return;
        }
        boolean copies = progress.phase() == Phase.COPY;
        if (copies) {
            failIfShareWasFreed();
            transfer.prepare();
            if (job.estimate().compareTo(KeptWalk.MAX_AGE) > 0) {
                // The plan's verdicts would be stale by the turn of the last files.
                walk.discard();
            }
            meter(job).setRemainingBytes(job.toCopy().bytes() - progress.of(Phase.COPY).get(Tally.Count.COPIED)
                    .bytes());
            arrived.set(progress.of(Phase.COPY).get(Tally.Count.COPIED));
            runPhase(transfer, this::copy);
            earlyRuns.finish(progress.of(Phase.COPY));
            meter(job).setRemainingBytes(0);
            progress = progress.begin(Phase.COMPARE);
            checkpoint();
        }
        // An offload that waits for moves repeats its comparison, and must not repeat the backup with it.
        Tally compared = compareAndBackUp(transfer,
                !job.request().isExport() && (copies || job.request().offload().isEmpty()));
        transfer.complete(progress.of(Phase.COPY));
        run.checkpoint(now -> {
            store.append(job.id(), Phase.COMPARE, JobStore.listed(progress.of(Phase.COMPARE)), compared.findings());
            return now.with(progress.at(progress.cursor(), compared, Duration.ZERO, 0)).withState(JobState.DONE);
        });
        LOG.info("transfer {} from {} to {} is {}", job.id(), job.request().source(), job.request().destination(),
                run.job().state().label());
    }

    /** Ends an import that could replace the objects of a share that was freed after the import began. */
    private void failIfShareWasFreed() throws ObjectStoreException {
        if (progress.phase() != Phase.COPY || job.request().offload().isPresent()) {
            return;
        }
        try {
            shares.requireNoConflict(job.request());
        } catch (JobRefusedException e) {
            LOG.warn("transfer {} failed: {}", job.id(), e.getMessage());
            // The change of state also stops the files in flight, which an exception would let finish.
            run.checkpoint(now -> now.withState(JobState.FAILED, Optional.ofNullable(e.getMessage())));
            throttle.throwIfStopped();
        }
    }

    /** Objects that went straight into packs survive the loss of this site only once a backup names them. */
    private Tally compareAndBackUp(Transfer transfer, boolean backsUp)
            throws TransferException, ObjectStoreException, InterruptedException {
        try (var thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("import-backup")
                .factory())) {
            Future<?> backup = thread.submit(() -> {
                if (backsUp) {
                    transfers.tiering().directTargets().backUp(job.request().bucket());
                }
                return null;
            });
            runPhase(transfer, Item::compare);
            Tally compared = new Tally().addAll(progress.of(Phase.COMPARE));
            transfer.finishComparison(compared);
            backup.get();
            return compared;
        } catch (ExecutionException e) {
            throw OrderedPool.rethrow(e, "the backup");
        }
    }

    private void runEarly(String policy) {
        try {
            transfers.tiering().governingPolicies(job.request().account(), job.request().bucket()).stream()
                    .filter(version -> version.policy().name().equals(policy)
                            && EarlyRuns.canRunEarly(version.policy()))
                    .filter(transfers.tiering()::isScheduled).forEach(transfers.tiering()::requestRun);
        } catch (ObjectStoreException e) {
            LOG.warn("transfer {} leaves its objects to the next run of policy {}: {}", job.id(), policy,
                    e.getMessage());
        }
    }

    /** Copies an item. Its time is attributed to the external side, except while the bucket is read or written. */
    private void copy(Item item, Tally tally) throws TransferException, ObjectStoreException {
        try (var _ = meter(job).begin(Work.Point.COPY); var _ = Work.waitFor(job.request().externalWait())) {
            item.copy(tally);
            Tally.Amount copied = tally.get(Tally.Count.COPIED);
            Work.recordCompleted(copied.objects(), copied.bytes());
        } finally {
            arrived.accumulateAndGet(tally.arrived(), Tally.Amount::plus);
        }
    }

    static TransferMeter meter(TransferJob job) {
        return TransferMeters.NODE
                .of(new TransferId(job.request().isExport() ? TransferId.Kind.EXPORT : TransferId.Kind.IMPORT,
                        job.request().bucket().value(), job.id()));
    }

    /** Processes the current phase's items from the cursor to the end. */
    private void runPhase(Transfer transfer, OrderedPool.Step step)
            throws TransferException, ObjectStoreException, InterruptedException {
        Transfer.Items items = switch (progress.phase()) {
            case PLAN -> transfer.itemsToPlan(progress.cursor(), excludes);
            case COPY -> transfer.itemsToCopy(progress.cursor(), excludes, progress.of(Phase.PLAN));
            case COMPARE -> transfer.itemsToCompare(progress.cursor(), excludes, progress.of(Phase.COPY));
        };
        Pass pass = new Pass();
        try (OrderedPool pool = new OrderedPool(transfers.threads(transfer), transfers.sizer(transfer, items),
                (item, tally) -> {
                    throttle.throwIfStopped();
                    step.apply(item, tally);
                })) {
            pool.processAll(items, PUBLISH_INTERVAL, pass::add, pass::tick);
            pass.finished = true;
        } finally {
            pass.publish();
            checkpoint();
        }
    }

    /** The sums of a phase while it runs. */
    private final class Pass {
        private final Tally tally = new Tally().addAll(progress.of(progress.phase()));
        private final Tally.Amount reachedEarlier = tally.get(Tally.Count.TOTAL).plus(tally.get(Tally.Count.AHEAD));
        private boolean finished;
        private String cursor = progress.cursor();
        private long published = ticker.nanos();
        private long saved = ticker.nanos();
        private long passed = throttle.bytesTransferred();
        /** The part of the throttle's bytes that finished items account for. */
        private long counted = passed;

        void add(OrderedPool.Result result) {
            Map<Finding.Kind, Long> before = result.tally().findings().isEmpty()
                    ? Map.of()
                    : new HashMap<>(tally.found());
            for (Finding finding : result.tally().findings()) {
                if (before.merge(finding.kind(), 1L, Long::sum) <= JobStore.MAX_LISTED) {
                    unsaved.add(finding);
                } else if (finding.kind().isProblem()) {
                    LOG.warn("transfer {}: {} {} {}", job.id(), finding.kind(), finding.name(), finding.detail());
                }
            }
            tally.addAll(result.tally());
            cursor = result.cursor();
            if (progress.phase() == Phase.COPY) {
                counted += result.tally().get(Tally.Count.COPIED).bytes();
                copied.accept(result.tally().get(Tally.Count.COPIED));
                earlyRuns.add(result.tally().copiedLocally(), Duration.ofNanos(ticker.nanos() - attemptBegun));
            }
        }

        void tick() throws ObjectStoreException {
            long now = ticker.nanos();
            if (now - published >= PUBLISH_INTERVAL.toNanos()) {
                publish();
            }
            if (now - saved >= CHECKPOINT_INTERVAL.toNanos()) {
                publish();
                checkpoint();
                failIfShareWasFreed();
                saved = now;
            }
        }

        /** A file that is read twice passes the throttle twice, but progress must not exceed the plan. */
        private long bytesInFlight() {
            long left = progress.of(Phase.PLAN).get(Tally.Count.TOTAL).bytes() - tally.get(Tally.Count.TOTAL).bytes();
            return Math.max(0, Math.min(left, throttle.bytesTransferred() - counted));
        }

        /** What an earlier attempt has left ahead of the checkpoint counts until this one has found it again. */
        private Tally.Amount ahead() {
            Tally.Amount now = Objects.requireNonNull(arrived.get()).minus(tally.get(Tally.Count.COPIED));
            Tally.Amount earlier = reachedEarlier.minus(tally.get(Tally.Count.TOTAL));
            return earlier.objects() > now.objects() ? earlier : now;
        }

        void publish() {
            long now = ticker.nanos();
            boolean advanced = !cursor.equals(progress.cursor());
            if (advanced || throttle.bytesTransferred() != passed) {
                run.clearWait(advanced);
            }
            if (progress.phase() == Phase.COPY) {
                tally.set(Tally.Count.AHEAD, finished ? Tally.Amount.NONE : ahead());
            }
            progress = progress.at(cursor, tally, Duration.ofNanos(now - published),
                    progress.phase() == Phase.COPY ? bytesInFlight() : 0);
            passed = throttle.bytesTransferred();
            published = now;
            run.report(shown -> shown.with(progress));
        }
    }

    private void checkpoint() throws ObjectStoreException {
        run.checkpoint(now -> {
            store.append(job.id(), progress.phase(), JobStore.listed(progress.of(progress.phase())) - unsaved.size(),
                    unsaved);
            return now.with(progress);
        });
        unsaved.clear();
    }

    /** Waits for tiering to free enough space for the next object. */
    private void awaitSpace(FreeSpace space, long bytes) throws ObjectStoreException, InterruptedException {
        SpaceRequest request = new SpaceRequest();
        long maxFree = transfers.tiering().capacity().free();
        long gained = ticker.nanos();
        long moving = gained;
        while (!space.fits(bytes)) {
            long begun = ticker.nanos();
            String reason = request.requestSpace();
            long free = transfers.tiering().capacity().free();
            if (free > maxFree) {
                maxFree = free;
                gained = begun;
            }
            moving = transfers.tiering().hasOpenMoves(job.request().bucket()) ? begun : Math.max(moving, gained);
            run.reportWait(reason, request.lacksPolicy() || begun - moving > IDLE_ALARM_AFTER.toNanos()
                    || begun - gained > ALARM_AFTER.toNanos());
            throttle.sleep(SPACE_POLL.plusNanos(ticker.nanos() - begun));
        }
    }

    /** Asks the policies of the bucket to move what has arrived. */
    private final class SpaceRequest {
        private List<PolicyVersion> asked = List.of();
        private long askedAt;
        private Optional<String> refusal = Optional.empty();

        boolean lacksPolicy() {
            return asked.isEmpty();
        }

        /** Returns what the job is waiting for. */
        String requestSpace() throws ObjectStoreException {
            TransferRequest request = job.request();
            List<PolicyVersion> policies = transfers.tiering().governingPolicies(request.account(), request.bucket());
            if (!policies.equals(asked) || refusal.isPresent()
                    || ticker.nanos() - askedAt > POLICY_RERUN_INTERVAL.toNanos()) {
                refusal = policies.stream().map(transfers.tiering()::requestRun).toList().stream()
                        .flatMap(Optional::stream)
                        .findFirst();
                asked = policies;
                askedAt = ticker.nanos();
            }
            return "the local disks are full, and " + (policies.isEmpty()
                    ? "no policy moves objects of bucket " + request.bucket() + "; apply one, or add a volume"
                    : refusal.or(() -> transfers.tiering().targetAlarm().map(alarm -> "there is an alarm on " + alarm))
                            .orElse("the import continues as the bucket's policy moves objects, and their local copies have"
                                    + " waited out tier.release-grace and the rule's keep time; if none is due, add a volume"));
        }
    }
}
