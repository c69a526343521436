package io.spillway.tier.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmCollector;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.policy.Policy;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.audit.AuditPorts;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.backup.BackupReport;
import io.spillway.tier.backup.BackupsAfterMoves;
import io.spillway.tier.backup.FullBackup;
import io.spillway.tier.backup.ImportBackups;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.collect.PackMerges;
import io.spillway.tier.collect.PackRewrites;
import io.spillway.tier.collect.RemoteCollector;
import io.spillway.tier.evacuate.Evacuator;
import io.spillway.tier.evacuate.MirrorEvacuator;
import io.spillway.tier.evacuate.RestorePrefetcher;
import io.spillway.tier.evidence.PackEvidence;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.evidence.RecoveryClaims;
import io.spillway.tier.evidence.RestoreEvidence;
import io.spillway.tier.evidence.Segments;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.journal.PlanNotices;
import io.spillway.tier.move.Admission;
import io.spillway.tier.move.Attempts;
import io.spillway.tier.move.Committer;
import io.spillway.tier.move.DirectUploads;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.move.RecallWriter;
import io.spillway.tier.move.SourceReader;
import io.spillway.tier.move.Uploader;
import io.spillway.tier.move.VersionStore;
import io.spillway.tier.pace.MoveThrottle;
import io.spillway.tier.proof.PreviousLocationCheck;
import io.spillway.tier.protect.ProtectionPorts;
import io.spillway.tier.protect.Protector;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.recall.RecallWalk;
import io.spillway.tier.recall.RequestedRecalls;
import io.spillway.tier.release.CopyVerifier;
import io.spillway.tier.release.Releaser;
import io.spillway.tier.retention.HistoryLocks;
import io.spillway.tier.retention.RetentionKeeper;
import io.spillway.tier.run.ExpiryBrakeAlarms;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.InlineHolds;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.run.ProtectedBuckets;
import io.spillway.tier.run.RequestedMoves;
import io.spillway.tier.run.RunControl;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.Spending;
import io.spillway.tier.schedule.PendingRestores;
import io.spillway.tier.schedule.ReleaseWorkers;
import io.spillway.tier.schedule.TransitionScheduler;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.TargetWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's tiering engine. Its first pass is also crash recovery: it resumes or abandons every open intent. */
public final class TieringEngine implements AutoCloseable {
    /** Under the ten seconds that service managers usually give. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(4);
    private static final Logger LOG = LoggerFactory.getLogger(TieringEngine.class);

    private final TieringPorts ports;
    private final EngineSettings settings;
    private final TieringTools tools;
    private final AlarmBook alarms;
    private final TargetCircuitBreaker breaker;
    private final IntentJournal journal;
    private final BackupMaker backups;
    private final RemoteCollector collector;
    private final PressureRelief relief;
    private final Spending spending;
    private final ExpiryBrakeAlarms brakes;
    private final TargetWatch watch;
    private final Evacuator evacuator;
    private final RestorePrefetcher restorePrefetcher;
    private final MirrorEvacuator mirrorEvacuator;
    private final ArchiveRestores restores;
    private final Auditor auditor;
    private final RecallRequests requests;
    private final RecallJobs jobs;
    private final MoveThrottle moveThrottle;
    private final RetentionKeeper retention;
    private final HistoryLocks locks;
    private final PackMerges merges;
    private final Readability readability;
    private final BackupCheck backupCheck;
    private final RecoveryClaims claims;
    private final TransitionScheduler transitions;
    private final GroupEngines engines;
    private final GroupRuns runs;
    private final Protector protector;
    private final DirectUploads directUploads;
    private final CopyVerifier verifier;
    private final Committer committer;
    private final Semaphore wakeSignal = new Semaphore(0);
    private final AtomicReference<Optional<Epoch>> epoch = new AtomicReference<>(Optional.empty());
    private volatile boolean closed;
    private volatile List<PeriodicTask> tasks = List.of();

    public TieringEngine(TieringPorts ports, EngineSettings settings, TieringTools tools) {
        this.ports = ports;
        this.settings = settings;
        this.tools = tools;
        Clock clock = tools.clock();
        var failpoints = tools.failpoints();
        var directory = ports.directory();
        var node = ports.node();
        Peers peers = node.leadership().peers();
        alarms = new AlarmBook(clock);
        breaker = new TargetCircuitBreaker(clock, alarms, node.leadership()::nodeLabel);
        moveThrottle = MoveThrottle.unlessDisksFull(ports.store().inUse(), settings.rateUnderClientLoad(),
                settings.adaptive(),
                ports.store().pool().use(), System::nanoTime);
        var notices = new PlanNotices(peers);
        journal = new IntentJournal(directory.transitions(), failpoints, tools.random(), clock, moveThrottle, notices);
        Path scratch = node.scratch().resolve("moves");

        var versions = new VersionStore(node.cluster(), directory.candidates(), directory.metachunks(),
                ports.store().objects(), ports.store().chunks());
        var gate = new PolicyGate(ports.policies(), directory.candidates(), ports.targets(), peers, clock);
        restores = new ArchiveRestores(ports.targets(), alarms, clock, directory.stateStore());
        var reader = new SourceReader(versions, ports.targets(), breaker, restores, moveThrottle);
        var moves = new MovePipeline(new Admission(ports.targets(), breaker, settings.move().packs(), scratch), reader,
                new Uploader(new Attempts(node.cluster(), node.leadership(), clock, tools.random()), journal,
                        moveThrottle,
                        settings.move(), failpoints, directory.time()),
                new Committer(journal, gate, settings.move(), directory.time()),
                new RecallWriter(reader, journal, node.leadership()::epoch, alarms, failpoints),
                alarms,
                scratch);

        var former = new PreviousLocationCheck(directory.objects(), ports.targets(), clock);
        watch = new TargetWatch(ports.targets(), breaker, alarms,
                new TargetWatch.Directory(directory.candidates(), directory.transitions(), directory.metachunks(),
                        directory.objects()),
                clock, System::nanoTime);
        readability = new Readability(directory.candidates(), directory.history(), directory.queue(),
                ports.store().chunks(), new PackEvidence(directory.objects(), ports.targets(), watch, clock),
                new Segments(directory.candidates(), ports.store().largeObjects()), ports.store().objects(), alarms,
                ports.store().destroyedKeys());
        requests = new RecallRequests(directory.candidates(), directory.transitions(), journal,
                readability, former, versions, restores);
        jobs = new RecallJobs(
                new RecallWalk(directory.candidates(), directory.transitions(), ports.policies(), readability),
                new RequestedRecalls(requests, directory.transitions(), journal, gate, clock, wakeSignal::release),
                moves.admission()::packLimits, name -> breaker.describeOutage(ports.targets(), name),
                new JobRunner.Host(directory.stateStore(), node.leadership()::isLeader, clock), tools.random());

        backups = new BackupMaker(directory.backups(), directory.namespace(), directory.candidates(),
                new InlineHolds(ports.policies(), ports.targets(), peers, clock)::of,
                new BackupMaker.BackupEnvironment(node.cluster(), node.leadership(), node.scratch(), ports.targets(),
                        peers,
                        StoredBackups.retention(settings.audit().eraseWithin())),
                new BackupMaker.Tools(alarms, directory.time(), failpoints));
        retention = new RetentionKeeper(
                new RetentionKeeper.Directory(directory.candidates(), directory.objects(), directory.backups(), peers),
                ports.targets(), backups, breaker, alarms, clock);
        var protectedBuckets = new ProtectedBuckets(ports.policies(), directory.candidates(), ports.targets(), peers);
        locks = new HistoryLocks(protectedBuckets, directory.objects(), directory.backups(), backups, breaker,
                alarms, clock);
        relief = new PressureRelief(directory.candidates(), directory.transitions(), ports.store().pool(),
                directory.stateStore(), directory.time());
        spending = new Spending(directory.stateStore(), ports.policies(), clock);
        backupCheck = new BackupCheck(backups, directory.backups(), ports.targets(), breaker, alarms,
                directory.stateStore(), node.cluster(), clock);
        var importBackups = new ImportBackups(backups, ports.targets(), directory.candidates(), directory.stateStore(),
                alarms, tools.clock());
        verifier = new CopyVerifier(directory.candidates(), directory.queue(), backups, retention, importBackups,
                backupCheck, clock);
        var releaser = new Releaser(journal, ports.targets(), breaker, gate, verifier, ports.store().chunks(), former,
                alarms, failpoints);
        collector = new RemoteCollector(ports.ledDirectory().garbage(), backups,
                new PackRewrites(moves, moves.committer()::compactionDue, restores, ports.policies()::price,
                        settings.collect().grace(), alarms),
                locks,
                ports.targets(), breaker,
                target -> watch.unresponsiveSince(target).isPresent(), settings.collect(),
                directory.time(), failpoints, alarms);

        var rows = new Evacuator.Directory(directory.candidates(), directory.objects(), directory.transitions(),
                directory.time());
        var ledRows = new Evacuator.Directory(ports.ledDirectory().candidates(), directory.objects(),
                directory.transitions(),
                directory.time());
        evacuator = new Evacuator(ledRows, journal, ports.store().chunks(), ports.policies(), ports.targets(), breaker);
        mirrorEvacuator = new MirrorEvacuator(ledRows, directory.garbage(), ports.policies(), ports.targets(), moves,
                backups);
        restorePrefetcher = new RestorePrefetcher(rows, directory.metachunks(), ports.targets(), restores);

        auditor = new Auditor(new AuditPorts(directory.objects(), directory.candidates(), directory.transitions(),
                directory.garbage(), directory.metachunks(), ports.store().objects(), ports.store().chunks(), journal,
                ports.targets(), breaker, alarms, restores, watch,
                node.cluster(),
                node.scratch(), directory.stateStore(), node.leadership()::isLeader, directory.time(), tools.random(),
                directory.queue(), backupCheck),
                settings.audit(),
                settings.move().longestUpload());
        brakes = new ExpiryBrakeAlarms(directory.expiry(), directory.candidates(), ports.policies(), alarms);
        merges = new PackMerges(protectedBuckets, directory.objects(), moves, backups, breaker, clock);
        claims = new RecoveryClaims(readability, directory.backups(), backupCheck, breaker);

        transitions = new TransitionScheduler(ports.ledDirectory().transitions(), ports.directory().time(),
                ports.node().leadership(), journal, moves, jobs,
                new ReleaseWorkers(ports.targets(), releaser, relief, backups, breaker,
                        wakeSignal::release),
                new PendingRestores(restores, restores::hasArchiveClass, clock), gate, evacuator, moveThrottle, breaker,
                settings.parallelMoves(), tools.movers(), wakeSignal::release);
        engines = new GroupEngines(ports, alarms, breaker, journal, backups, relief, watch, restores, jobs, notices,
                transitions, wakeSignal::release, clock);
        directUploads = new DirectUploads(moves, verifier, importBackups, ports.targets());
        committer = moves.committer();
        protector = new Protector(new ProtectionPorts(directory.history(), directory.queue(), directory.candidates(),
                ports.ledDirectory().candidates(), directory.transitions(), directory.backups(), directory.stateStore(),
                ports.store().chunks(), ports.store().pool(), ports.targets(), ports.policies(),
                ports.node().leadership(),
                journal,
                backups, locks, breaker, alarms, tools.clock(), wakeSignal::release,
                readability),
                transitions::start);
        runs = new GroupRuns(ports, alarms, journal, relief, spending, brakes, engines::undeletedBytesOnOtherNodes,
                wakeSignal::release, () -> closed);
    }

    /** Begins to work in the background, recovery first. */
    public synchronized void start() {
        Duration interval = settings.interval();
        tasks = List.of(whenWoken("tiering", this::runPass, this::awaitWakeUp),
                whenWoken("tiering-watch", () -> {
                    if (isRootLeader()) {
                        brakes.refresh();
                        auditor.reportFindings();
                    }
                    watch.checkAll();
                }, () -> watch.awaitNextCheck(transitions::isStalled)),

                PeriodicTask.diskBound("tiering-garbage", interval, onLeader(this::startGarbageCollection)),
                PeriodicTask.of("tiering-restores", interval, onLeader(this::checkRestores).onlyIf(this::isRootLeader)),
                PeriodicTask.of("tiering-groups", Duration.ofSeconds(1), engines::coordinate),
                PeriodicTask.of("protection", Duration.ofSeconds(1), protector::startDueRounds),
                PeriodicTask.of("backup-checks", Duration.ofSeconds(5), this::startBackupChecks),
                PeriodicTask.of("protection-jobs", interval,
                        onLeader(protector.copyJobs()::startNeededJobs).onlyIf(this::isRootLeader)),
                PeriodicTask.of("tiering-copies", interval, onLeader(mirrorEvacuator::moveIfDue)),
                PeriodicTask.diskBound("tiering-moved-chunks", BackupsAfterMoves.INTERVAL, this::backUpMovedChunks),
                PeriodicTask.diskBound("tiering-imported-packs", BackupsAfterMoves.INTERVAL,
                        onLeader(directUploads.backups()::backUpAll).onlyIf(this::isRootLeader)),
                PeriodicTask.diskBound("tiering-merges", PackMerges.INTERVAL, onLeader(merges::mergeSmallPacks)),
                PeriodicTask.of("tiering-locks", interval, onLeader(locks::maintainLocks)),
                PeriodicTask.of("tiering-retention", interval, onLeader(retention::updateLocks)));
        tasks.forEach(PeriodicTask::startNow);
        jobs.start();
        auditor.jobs().start();
        protector.copyJobs().start();
    }

    /** Scans all open intents once, and starts those that are ready. */
    void runPass() throws ObjectStoreException, InterruptedException {
        transitions.run();
    }

    /** Plans one run of a policy. The planned moves start at once in the background. */
    public RunReport run(RunRequest request) throws ObjectStoreException {
        return run(request, RunControl.FULL_RUN);
    }

    /** Plans a run that may resume from a cursor and stop early. */
    public RunReport run(RunRequest request, RunControl course) throws ObjectStoreException {
        return runs.run(request, course);
    }

    /**
     * Works until no intent can advance and all due releases are done.
     *
     * @param policy its releases are judged at {@code instant}; others follow the clock
     * @return false on a timeout
     */
    public boolean awaitRunMoves(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        return engines.settle(policy, instant, limit);
    }

    /** Queues the move of one version to a target. The next round takes it up, so that small objects share packs. */
    public void move(ContainerEntry container, ObjectKey key, VersionId version, String target)
            throws ObjectStoreException {
        new RequestedMoves(ports.directory().candidates(), journal,
                ports.targets(), ports.policies())
                .plan(container, key, version, target, tools.clock().instant());
    }

    /** Requests the permanent recall of an object, which starts at once. */
    public RecallRequests.Answer recall(ContainerRef container, ObjectKey key, String requestId)
            throws ObjectStoreException {
        return recall(container, key, requestId, Speed.BULK);
    }

    /** Requests a recall, using the given restore speed if the object is archived. */
    public RecallRequests.Answer recall(ContainerRef container, ObjectKey key, String requestId, Speed speed)
            throws ObjectStoreException {
        var answer = requests.recall(container, key,
                new Cause.ByRequest(requestId, tools.clock().instant()), speed);
        wakeSignal.release();
        return answer;
    }

    /**
     * Backs up all metadata to a target, for disaster recovery.
     *
     * @param progressListener receives the report after each bucket
     * @return empty if the target does not exist or cannot be opened
     */
    public Optional<BackupReport> backUp(String targetName, Consumer<BackupReport> progressListener) {
        AlarmSubject subject = AlarmKind.BACKUPS_OUTDATED.of(targetName);
        try {
            Optional<BackupReport> report = ports.targets().find(targetName)
                    .map(target -> new FullBackup(ports.directory().backups(), backups, target, progressListener)
                            .run());
            Optional<String> problem = report.isEmpty()
                    ? Optional.of("the target cannot be opened now")
                    : report.get().problem();
            problem.ifPresentOrElse(why -> alarms.raise(subject, "are not up to date: " + why),
                    () -> alarms.clear(subject));
            return report;
        } catch (CancellationException stopped) {
            throw stopped;
        } catch (RuntimeException e) {
            alarms.raise(subject, "are not up to date because of an internal error; the log has more: " + e);
            throw e;
        }
    }

    /** Renews the backups that repair, balancing or a conversion on this node has outdated. */
    public void backUpMovedChunks() {
        new BackupsAfterMoves(ports.directory().backups(), backups, ports.targets(), breaker).run();
    }

    /** Backs up accounts and settings to a target, without the buckets. */
    public void backUpSettings(String target) throws ObjectStoreException, CloudException, IOException {
        var _ = backups.backUpNamespace(
                ports.targets().find(target).orElseThrow(() -> new IOException("it cannot be opened now")));
    }

    /** Counts the intents of a run's policy by state. */
    public IntentCounts countIntents(RunRequest run) throws ObjectStoreException {
        return IntentCounts.of(run, ports.directory().candidates(), ports.directory().transitions());
    }

    /**
     * Runs one evacuation step: plans the next moves, and moves mirrors of pairs. Returns whether there was any work.
     */
    public boolean evacuate() throws ObjectStoreException, InterruptedException {
        boolean _ = restorePrefetcher.requestRestores();
        boolean moved = mirrorEvacuator.move();
        return evacuator.plan() || moved;
    }

    /** Lets the next pass release what waits for a large bucket's next backup. */
    public void expediteReleases() {
        backups.expedite();
        engines.signal(GroupEngines.Signal.EXPEDITE);
    }

    /** Whether a target is open, and is not being evacuated. */
    public boolean acceptsObjects(String target) {
        return ports.targets().find(target).isPresent() && ports.targets().evacuation(target).isEmpty();
    }

    /** Whether this node leads the root group. */
    public boolean isRootLeader() {
        return ports.node().leadership().isLeader();
    }

    /** Returns the throttle that gives clients priority over moves. Client requests must be reported to it. */
    public MoveThrottle moveThrottle() {
        return moveThrottle;
    }

    /** Makes the engine check for work immediately. */
    public void wake() {
        engines.signal(GroupEngines.Signal.WAKE);
        wakeSignal.release();
    }

    void startGarbageCollection() throws ObjectStoreException {
        collector.startCollection();
    }

    public RetentionKeeper retention() {
        return retention;
    }

    HistoryLocks locks() {
        return locks;
    }

    PackMerges merges() {
        return merges;
    }

    /** Collects the remote garbage that is due now. */
    public RemoteCollector.CollectionTotals collect() throws ObjectStoreException {
        return collector.run();
    }

    /** The names in a policy's scope that no container has now; one may come later. */
    public List<Glob> unmatchedPatterns(Scope scope) throws ObjectStoreException {
        List<Glob> left = new ArrayList<>(scope.containers());
        GovernedContainers.forEach(ports.directory().candidates(), bucket -> scope.coversAccount(bucket.account()
                .value()),
                Optional.empty(), bucket -> {
                    left.removeIf(glob -> glob.matches(bucket.name().value()));
                    return !left.isEmpty();
                });
        return left;
    }

    /** Returns why the policy's moves are blocked, and until when; empty if they are not. */
    public Optional<Spending.WaitReason> waitReason(Policy policy) throws ObjectStoreException {
        Instant now = tools.clock().instant();
        Instant opens = policy.window().nextOpenTime(now);
        return opens.isAfter(now)
                ? Optional.of(new Spending.WaitReason("the policy moves bytes only " + policy.window(),
                        Optional.of(opens)))
                : spending.waitReason(policy);
    }

    /** Returns why moves to a target are blocked, for example by its budget. */
    public Optional<Spending.WaitReason> waitReason(String target) {
        return ports.targets().movePause(target).map(rest -> new Spending.WaitReason(rest.reason(),
                Optional.of(rest.until())));
    }

    /**
     * Returns the policy as adjusted for the pool's current usage, without side effects.
     *
     * @param notes receives the usage or an unreachable goal, if the policy has a capacity rule
     */
    public Policy previewUnderPressure(Policy.PolicyVersion version, Instant instant, Consumer<String> notes)
            throws ObjectStoreException {
        var pressed = relief
                .preview(new RunRequest(version, instant, RunRequest.Reach.EVERYTHING),
                        engines::undeletedBytesOnOtherNodes);
        if (version.policy().rules().stream().anyMatch(rule -> rule.pressure() != null)) {
            notes.accept(pressed.shortfall().map("it cannot reach its low mark: "::concat)
                    .orElseGet(() -> "the pool is %.0f%% full, counting the volumes' reserve"
                            .formatted(100 * ports.store().pool().use().get().used())));
        }
        return pressed.request().policy().policy();
    }

    /** Whether a rule of the policy has space to free now. If none has, its alarm ends. */
    public boolean isUnderPressure(Policy policy) throws ObjectStoreException {
        boolean on = relief.hasActiveRule(policy);
        if (!on) {
            alarms.clear(PressureRelief.shortfallAlarmSubject(policy.name()));
        }
        return on;
    }

    public Spending spending() {
        return spending;
    }

    /** Returns the alarm registry, in which other components raise their alarms too. */
    public AlarmBook alarmBook() {
        return alarms;
    }

    public TargetWatch watch() {
        return watch;
    }

    /** Checks every target now, including paused ones. */
    public void checkTargets() throws ObjectStoreException {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        breaker.usedTargets().forEach(breaker::retry);
        watch.checkAll();
    }

    public void scheduleTargetCheck() {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        watch.requestCheck();
    }

    /** Retries a target at once, after an operator has changed its credentials or settings. */
    public void retryTarget(String target) {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        breaker.usedTargets().stream().filter(used -> TargetRecords.members(used).contains(target))
                .forEach(breaker::retry);
        wakeSignal.release();
    }

    public ExpiryBrakeAlarms brakes() {
        return brakes;
    }

    public TieringPorts.Directory directory() {
        return ports.directory();
    }

    /** Returns the status of site replicas. */
    public SiteReplicaVerifier siteReplicas() {
        return ports.copies();
    }

    public RecallJobs recallJobs() {
        return jobs;
    }

    public ArchiveRestores restores() {
        return restores;
    }

    /** Makes the checks of backups that are due, and waits for them. */
    public void checkBackups() throws InterruptedException {
        startBackupChecks();
        backupCheck.awaitRunning();
    }

    /** Lists the backups and wrapped keys of these targets now, and replaces what is missing. */
    public void checkBackups(Collection<String> targets, Duration timeout) throws InterruptedException {
        // The engine waits for an unfinished restore, and must write no backup before that.
        if (!tasks.isEmpty()) {
            backupCheck.checkNow(targets, timeout);
        }
    }

    private void startBackupChecks() {
        if (isRootLeader()) {
            auditor.wakeSuspectTargets();
            backupCheck.startDue(ports.policies().inForce().stream()
                    .flatMap(version -> version.policy().protect().target().stream()).collect(Collectors.toSet()));
            try {
                auditor.reportCorruptReads();
            } catch (ObjectStoreException e) {
                LOG.warn("The alarms for corrupt reads cannot be raised now; retrying shortly: {}", e.getMessage());
            }
        }
    }

    public Readability readability() {
        return readability;
    }

    /** Marks a target's packs as unconfirmed until they are listed again, which begins within seconds. */
    public void markPacksSuspect(String target) throws ObjectStoreException {
        backupCheck.markPacksSuspect(target);
    }

    public RestoreEvidence newRestoreEvidence() {
        return new RestoreEvidence(readability.packs(), verifier, backupCheck, auditor::noteCorruptPack);
    }

    public RecoveryClaims claims() {
        return claims;
    }

    public DirectUploads directUploads() {
        return directUploads;
    }

    /** Returns the intent with the time from which its former copy may really go. */
    public Intent withGrace(Intent intent) {
        return intent.state() instanceof TransitionState.Committed committed
                ? new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(), intent.movement(),
                        intent.planned(), new TransitionState.Committed(committed.remote(), committed.evidence(),
                                committer.releaseDue(intent, committed), committed.former()))
                : intent;
    }

    public Protector protector() {
        return protector;
    }

    public Auditor auditor() {
        return auditor;
    }

    /** Returns the active alarms, oldest first. */
    public List<Alarm> alarms() {
        return engines.alarms().collect(List.of()).stream().filter(alarm -> alarm.kind() != AlarmKind.ALARMS_UNKNOWN)
                .toList();
    }

    public AlarmCollector alarmCollector() {
        return engines.alarms();
    }

    /**
     * Stops the background work and waits briefly for running moves. Unfinished moves resume after the next start, as
     * after a crash.
     */
    @Override
    public synchronized void close() {
        closed = true;
        transitions.stop();
        try {
            tasks.forEach(PeriodicTask::close);
            PeriodicTask.drain(tasks, SHUTDOWN_TIMEOUT);
            protector.close();
            backupCheck.close();
            backups.stop();
            collector.stop(SHUTDOWN_TIMEOUT);
            jobs.close();
            auditor.jobs().close();
            if (!transitions.awaitIdle(SHUTDOWN_TIMEOUT)) {
                LOG.info("moves are still running; they resume after the next start");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void checkRestores() throws ObjectStoreException, InterruptedException {
        do {
            if (restores.pollRestores()) {
                engines.signal(GroupEngines.Signal.RESTORED);
                wakeSignal.release();
            }
        } while (!closed && restorePrefetcher.requestRestores());
        restores.expireCopies();
    }

    /** Defines a task that waits between its runs by itself, because an event can end the wait. */
    private PeriodicTask whenWoken(String name, PeriodicTask.Work work, PeriodicTask.Work await) {
        return PeriodicTask.diskBound(name, Duration.ZERO, () -> {
            onLeader(work).run();
            if (!closed) {
                await.run();
            }
        });
    }

    private PeriodicTask.Work onLeader(PeriodicTask.Work work) {
        return () -> {
            try {
                if (!ports.node().leadership().peers().ledGroups().isEmpty()) {
                    resetOnNewEpoch();
                    work.run();
                }
            } catch (ObjectStoreException | UncheckedIOException e) {
                LOG.warn("Task {} ended early: {}", Thread.currentThread().getName(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("Task {} failed with an internal error", Thread.currentThread().getName(), e);
            }
        };
    }

    /** Reloads the state of audits and targets in a new epoch, since another leader may have changed it. */
    private void resetOnNewEpoch() {
        Optional<Epoch> now = Optional.of(ports.node().leadership().epoch());
        if (!epoch.getAndSet(now).equals(now)) {
            auditor.clearCache();
            watch.requestCheck();
        }
    }

    /** Waits until the interval ends or new work is planned. */
    private void awaitWakeUp() throws InterruptedException {
        if (wakeSignal.tryAcquire(settings.interval().toMillis(), TimeUnit.MILLISECONDS)) {
            wakeSignal.drainPermits();
        }
    }
}
