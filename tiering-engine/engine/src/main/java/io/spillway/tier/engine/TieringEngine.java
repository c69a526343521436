package io.spillway.tier.engine;

import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmCollector;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.audit.AuditPorts;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupMaker;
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
import io.spillway.tier.run.InlineHolds;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.run.ProtectedBuckets;
import io.spillway.tier.run.RequestedMoves;
import io.spillway.tier.run.Spending;
import io.spillway.tier.schedule.PendingRestores;
import io.spillway.tier.schedule.ReleaseWorkers;
import io.spillway.tier.schedule.TransitionScheduler;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.TargetWatch;
import io.spillway.tier.targets.Targets;

/** Assembles a node's tiering engine, and hands out its parts. Nothing runs until the {@link #loop} is started. */
public final class TieringEngine {
    private final TieringPorts ports;
    private final AlarmBook alarms;
    private final RemoteCollector collector;
    private final Spending spending;
    private final ExpiryBrakeAlarms brakes;
    private final TargetWatch watch;
    private final ArchiveRestores restores;
    private final Auditor auditor;
    private final RecallJobs jobs;
    private final MoveThrottle moveThrottle;
    private final RetentionKeeper retention;
    private final HistoryLocks locks;
    private final PackMerges merges;
    private final Readability readability;
    private final BackupCheck backupCheck;
    private final RecoveryClaims claims;
    private final GroupEngines engines;
    private final GroupRuns runs;
    private final Protector protector;
    private final DirectUploads directUploads;
    private final CopyVerifier verifier;
    private final Committer committer;
    private final RequestedMoves requestedMoves;
    private final RequestedRecalls requestedRecalls;
    private final TargetBackups targetBackups;
    private final TargetChecks targetChecks;
    private final TieringLoop loop;

    public TieringEngine(TieringPorts ports, EngineSettings settings, TieringTools tools) {
        this.ports = ports;
        Clock clock = tools.clock();
        var failpoints = tools.failpoints();
        var directory = ports.directory();
        var node = ports.node();
        Peers peers = node.leadership().peers();
        var wakeSignal = new Semaphore(0);
        Runnable wake = wakeSignal::release;
        alarms = new AlarmBook(clock);
        var breaker = new TargetCircuitBreaker(clock, alarms, node.leadership()::nodeLabel);
        moveThrottle = MoveThrottle.unlessDisksFull(ports.store().inUse(), settings.rateUnderClientLoad(),
                settings.adaptive(),
                ports.store().pool().use(), System::nanoTime);
        var notices = new PlanNotices(peers);
        var journal = new IntentJournal(directory.transitions(), failpoints, tools.random(), clock, moveThrottle,
                notices);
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
        var requests = new RecallRequests(directory.candidates(), directory.transitions(), journal,
                readability, former, versions, restores);
        requestedRecalls = new RequestedRecalls(requests, directory.transitions(), journal, gate, clock, wake);
        requestedMoves = new RequestedMoves(directory.candidates(), journal, ports.targets(), ports.policies(), clock);
        jobs = new RecallJobs(
                new RecallWalk(directory.candidates(), directory.transitions(), ports.policies(), readability),
                requestedRecalls, moves.admission()::packLimits, name -> breaker.describeOutage(ports.targets(), name),
                new JobRunner.Host(directory.stateStore(), node.leadership()::isLeader, clock), tools.random());

        var backups = new BackupMaker(directory.backups(), directory.namespace(), directory.candidates(),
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
        var relief = new PressureRelief(directory.candidates(), directory.transitions(), ports.store().pool(),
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
        var evacuator = new Evacuator(ledRows, journal, ports.store().chunks(), ports.policies(), ports.targets(),
                breaker);
        var mirrorEvacuator = new MirrorEvacuator(ledRows, directory.garbage(), ports.policies(), ports.targets(),
                moves,
                backups);
        var restorePrefetcher = new RestorePrefetcher(rows, directory.metachunks(), ports.targets(), restores);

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

        var transitions = new TransitionScheduler(ports.ledDirectory().transitions(), ports.directory().time(),
                ports.node().leadership(), journal, moves, jobs,
                new ReleaseWorkers(ports.targets(), releaser, relief, backups, breaker,
                        wake),
                new PendingRestores(restores, restores::hasArchiveClass, clock), gate, evacuator, moveThrottle, breaker,
                settings.parallelMoves(), tools.movers(), wake);
        engines = new GroupEngines(ports, alarms, breaker, journal, backups, relief, watch, restores, jobs, notices,
                transitions, wake, clock);
        directUploads = new DirectUploads(moves, verifier, importBackups, ports.targets());
        committer = moves.committer();
        protector = new Protector(new ProtectionPorts(directory.history(), directory.queue(), directory.candidates(),
                ports.ledDirectory().candidates(), directory.transitions(), directory.backups(), directory.stateStore(),
                ports.store().chunks(), ports.store().pool(), ports.targets(), ports.policies(),
                ports.node().leadership(),
                journal,
                backups, locks, breaker, alarms, tools.clock(), wake,
                readability),
                transitions::start);
        targetBackups = new TargetBackups(ports, backups, backupCheck, auditor, breaker, alarms);
        targetChecks = new TargetChecks(engines, breaker, watch, wake);
        loop = new TieringLoop(settings.interval(), wakeSignal, node.leadership(), engines, transitions, jobs, watch,
                brakes, auditor, protector, targetBackups, importBackups, collector, merges, locks, retention, restores,
                restorePrefetcher, evacuator, mirrorEvacuator);
        runs = new GroupRuns(ports, alarms, journal, relief, spending, brakes, engines::undeletedBytesOnOtherNodes,
                wake, loop::isClosed, clock);
    }

    public TieringLoop loop() {
        return loop;
    }

    public GroupRuns runs() {
        return runs;
    }

    public RequestedMoves requestedMoves() {
        return requestedMoves;
    }

    public RequestedRecalls requestedRecalls() {
        return requestedRecalls;
    }

    public TargetBackups backups() {
        return targetBackups;
    }

    public BackupCheck backupCheck() {
        return backupCheck;
    }

    public Targets targets() {
        return ports.targets();
    }

    public TargetChecks targetChecks() {
        return targetChecks;
    }

    public RemoteCollector collector() {
        return collector;
    }

    public Committer committer() {
        return committer;
    }

    /** Whether this node leads the root group. */
    public boolean isRootLeader() {
        return ports.node().leadership().isLeader();
    }

    /** Returns the throttle that gives clients priority over moves. Client requests must be reported to it. */
    public MoveThrottle moveThrottle() {
        return moveThrottle;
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

    public Readability readability() {
        return readability;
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
}
