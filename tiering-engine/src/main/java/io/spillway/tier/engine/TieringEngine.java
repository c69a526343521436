package io.spillway.tier.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.SiteCopies;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;
import io.spillway.tier.alarm.Alarm;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.backup.BackupReport;
import io.spillway.tier.backup.BackupsAfterMoves;
import io.spillway.tier.backup.FullBackup;
import io.spillway.tier.collect.PackMerges;
import io.spillway.tier.collect.RemoteCollector;
import io.spillway.tier.evidence.Claims;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.pace.ClientsFirst;
import io.spillway.tier.protect.ProtectionPorts;
import io.spillway.tier.protect.Protector;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.retention.HistoryLocks;
import io.spillway.tier.retention.RetentionGaps;
import io.spillway.tier.retention.RetentionKeeper;
import io.spillway.tier.run.IntentCounts;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.run.RequestedMoves;
import io.spillway.tier.run.RunCourse;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.Spending;
import io.spillway.tier.schedule.ReleaseWorkers;
import io.spillway.tier.schedule.TransitionScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tiering engine of a node. Its first pass after a start is its recovery: every intent that is open is driven on
 * from the state in which it is found, or given up.
 */
public final class TieringEngine implements AutoCloseable {
    /** Under the ten seconds that service managers usually give. */
    private static final Duration CLOSING = Duration.ofSeconds(4);
    private static final int CONTAINERS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(TieringEngine.class);

    private final TieringPorts ports;
    private final EngineSettings settings;
    private final TieringTools tools;
    private final EngineParts parts;
    private final TransitionScheduler transitions;
    private final GroupEngines engines;
    private final GroupRuns runs;
    private final Protector protector;
    private final Semaphore wake = new Semaphore(0);
    private final AtomicReference<Optional<Epoch>> epoch = new AtomicReference<>(Optional.empty());
    private volatile boolean closed;
    private List<PeriodicTask> tasks = List.of();

    public TieringEngine(TieringPorts ports, EngineSettings settings, TieringTools tools) {
        this.ports = ports;
        this.settings = settings;
        this.tools = tools;
        this.parts = EngineParts.of(ports, settings, tools, wake::release);
        this.transitions = new TransitionScheduler(ports.led().transitions(), ports.directory().time(),
                ports.node().turn(), parts.journal(), parts.moves(), parts.jobs(),
                new ReleaseWorkers(ports.targets(), parts.releaser(), parts.relief(), parts.backups(), parts.breaker(),
                        wake::release),
                parts.resting(), parts.gate(), parts.evacuator(), parts.clients(), parts.breaker(),
                settings.parallelMoves(), tools.movers(), wake::release);
        this.engines = new GroupEngines(ports, parts, transitions, wake::release);
        var rows = ports.directory();
        this.protector = new Protector(new ProtectionPorts(rows.history(), rows.queue(), rows.candidates(),
                ports.led().candidates(), rows.transitions(), rows.backups(), rows.texts(), rows.levels(),
                ports.store().chunks(), ports.store().pool(), ports.targets(), ports.policies(), ports.node().turn(),
                parts.journal(),
                parts.backups(), parts.locks(), parts.breaker(), parts.alarms(), tools.clock(), wake::release,
                parts.readability()),
                transitions::start);
        this.runs = new GroupRuns(ports, parts, engines::releasedElsewhere, wake::release, () -> closed);
    }

    /** Begins to work in the background, recovery first. */
    public synchronized void start() {
        Duration interval = settings.interval();
        tasks = List.of(whenWoken("tiering", this::round, this::restUntilWoken),
                whenWoken("tiering-watch", () -> {
                    if (isOurTurn()) {
                        parts.brakes().look();
                        parts.auditor().tellFindings();
                    }
                    parts.watch().look();
                }, () -> parts.watch().rest(transitions::standStill)),

                PeriodicTask.diskBound("tiering-garbage", interval, onLeader(this::beginToCollect)),
                PeriodicTask.of("tiering-restores", interval, onLeader(this::checkRestores).onlyIf(this::isOurTurn)),
                PeriodicTask.of("tiering-groups", Duration.ofSeconds(1), engines::coordinate),
                PeriodicTask.of("protection", Duration.ofSeconds(1), protector::look),
                PeriodicTask.of("backup-checks", Duration.ofSeconds(5), this::startBackupChecks),
                PeriodicTask.of("protection-jobs", interval,
                        onLeader(protector.copies()::look).onlyIf(this::isOurTurn)),
                PeriodicTask.of("tiering-copies", interval, onLeader(parts.copies()::lookAgain)),
                PeriodicTask.diskBound("tiering-moved-chunks", BackupsAfterMoves.EVERY, this::backUpMovedChunks),
                PeriodicTask.diskBound("tiering-merges", PackMerges.EVERY, onLeader(parts.merges()::look)),
                PeriodicTask.of("tiering-locks", interval, onLeader(parts.locks()::look)),
                PeriodicTask.of("tiering-retention", interval, onLeader(parts.retention()::look)));
        tasks.forEach(PeriodicTask::startNow);
        parts.jobs().start();
        parts.auditor().jobs().start();
        protector.copies().start();
    }

    /** Looks once at all open work, and begins what can be done. */
    void round() throws ObjectStoreException, InterruptedException {
        transitions.run();
    }

    /** Runs a policy once: plans and returns; what it planned is taken up at once. */
    public RunReport run(RunRequest request) throws ObjectStoreException {
        return run(request, RunCourse.WHOLE);
    }

    /** The same, on a course that may begin in the middle and end early. */
    public RunReport run(RunRequest request, RunCourse course) throws ObjectStoreException {
        return runs.run(request, course);
    }

    /**
     * Works until no intent is to be driven and every release that is due is done.
     *
     * @param policy whose releases are done already when they are due at {@code instant}; those of others wait for the clock
     * @return whether it came to that before the limit
     */
    public boolean settle(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        return engines.settle(policy, instant, limit);
    }

    /** Queues the move of one version to a target. The next round takes it up, so that small objects share packs. */
    public void move(ContainerEntry container, ObjectKey key, VersionId version, String target)
            throws ObjectStoreException {
        new RequestedMoves(ports.directory().candidates(), parts.journal(),
                ports.targets(), ports.policies())
                .plan(container, key, version, target, tools.clock().instant());
    }

    /**
     * Releases the local copies of objects under a prefix whose move is committed, without waiting for the grace or for what their
     * rule keeps. The backup and the verification that precede every release still apply.
     */
    public void releaseEarly(ContainerRef container, String prefix) throws ObjectStoreException, InterruptedException {
        engines.releaseEarly(container, prefix);
    }

    /** Asks for an object's bytes to be brought back for good; what was planned is taken up at once. */
    public RecallRequests.Answer recall(ContainerRef container, ObjectKey key, String requestId)
            throws ObjectStoreException {
        return recall(container, key, requestId, Speed.BULK);
    }

    /** The same, with the speed of the restore that an object of an archive class needs. */
    public RecallRequests.Answer recall(ContainerRef container, ObjectKey key, String requestId, Speed speed)
            throws ObjectStoreException {
        var answer = parts.requests().recall(container, key,
                new Cause.ByRequest(requestId, tools.clock().instant()), speed);
        wake.release();
        return answer;
    }

    /**
     * Backs up the whole directory to a target, so that the node can be restored from there.
     *
     * @param soFar told of the report after each bucket
     * @return empty if there is no such target, or it cannot be opened now
     */
    public Optional<BackupReport> backUp(String targetName, Consumer<BackupReport> soFar) {
        String subject = "backups in target " + targetName;
        try {
            Optional<BackupReport> report = ports.targets().find(targetName)
                    .map(target -> new FullBackup(ports.directory().backups(), parts.backups(), target, soFar).run());
            Optional<String> problem = report.isEmpty()
                    ? Optional.of("the target cannot be opened now")
                    : report.get().problem();
            problem.ifPresentOrElse(why -> parts.alarms().raise(subject, "are not up to date: " + why),
                    () -> parts.alarms().clear(subject));
            return report;
        } catch (CancellationException stopped) {
            throw stopped;
        } catch (RuntimeException e) {
            parts.alarms().raise(subject, "are not up to date because of an internal error; the log has more: " + e);
            throw e;
        }
    }

    /** Renews the backups that repair, balancing or a conversion on this node has outdated. */
    public void backUpMovedChunks() {
        new BackupsAfterMoves(ports.directory().backups(), parts.backups(), ports.targets(), parts.breaker()).run();
    }

    /** Backs up accounts and settings to a target, without the buckets. */
    public void backUpSettings(String target) throws ObjectStoreException, CloudException, IOException {
        var _ = parts.backups().backUpNamespace(
                ports.targets().find(target).orElseThrow(() -> new IOException("it cannot be opened now")));
    }

    /** Where the intents stand that the rules of a run's policy have brought about. */
    public IntentCounts counts(RunRequest run) throws ObjectStoreException {
        return IntentCounts.of(run, ports.directory().candidates(), ports.directory().transitions());
    }

    /**
     * Plans the next moves out of targets that are to be emptied, and moves the copies that they share with others, as the engine
     * does by itself. Answers whether there were any.
     */
    public boolean evacuate() throws ObjectStoreException, InterruptedException {
        boolean _ = parts.ahead().ask();
        boolean moved = parts.copies().move();
        return parts.evacuator().plan() || moved;
    }

    /** Lets the next pass release what waits for a large bucket's next backup. */
    public void expediteReleases() {
        parts.backups().expedite();
        engines.signal(GroupEngines.Signal.EXPEDITE);
    }

    /** Whether a target is open, and is not being evacuated. */
    public boolean takesObjects(String target) {
        return ports.targets().find(target).isPresent() && ports.targets().evacuation(target).isEmpty();
    }

    /** Where compliance retention is not carried into a target. */
    public RetentionGaps retentionGaps() {
        return parts.retention().gaps();
    }

    /** Whether this node leads the root group. */
    public boolean isOurTurn() {
        return ports.node().turn().isOurs();
    }

    /** How moves give way to clients; it is to be told of their requests. */
    public ClientsFirst clients() {
        return parts.clients();
    }

    /** Has the engine look for work at once. */
    public void wake() {
        engines.signal(GroupEngines.Signal.WAKE);
        wake.release();
    }

    /** Has the remote garbage that is due now collected in the background. */
    void beginToCollect() throws ObjectStoreException {
        parts.collector().begin();
    }

    RetentionKeeper retention() {
        return parts.retention();
    }

    HistoryLocks locks() {
        return parts.locks();
    }

    PackMerges merges() {
        return parts.merges();
    }

    /** Collects the remote garbage that is due now. */
    public RemoteCollector.Count collect() throws ObjectStoreException {
        return parts.collector().run();
    }

    /** The names in a policy's scope that no container has now; one may come later. */
    public List<Glob> unmatched(Scope scope) throws ObjectStoreException {
        List<Glob> left = new ArrayList<>(scope.containers());
        List<ContainerEntry> page = ports.directory().candidates().containers(Optional.empty(), CONTAINERS);
        while (!page.isEmpty() && !left.isEmpty()) {
            page.stream().filter(container -> scope.concerns(container.account().value()))
                    .forEach(container -> left.removeIf(glob -> glob.matches(container.name().value())));
            page = ports.directory().candidates().containers(Optional.of(page.getLast().name()), CONTAINERS);
        }
        return left;
    }

    /** Why no move of the policy begins now, and until when; empty if they may. */
    public Optional<Spending.Waits> waits(Policy policy) throws ObjectStoreException {
        Instant now = tools.clock().instant();
        Instant opens = policy.window().opens(now);
        return opens.isAfter(now)
                ? Optional.of(new Spending.Waits("the policy moves bytes only " + policy.window(), Optional.of(opens)))
                : parts.spending().waits(policy);
    }

    /** The same of a target, which may have a budget of its own. */
    public Optional<Spending.Waits> waits(String target) {
        return ports.targets().rest(target).map(rest -> new Spending.Waits(rest.reason(), Optional.of(rest.until())));
    }

    /** The policy as a run would get it at the pool's present level. Changes nothing. */
    public Policy pressed(Policy.PolicyVersion version, Instant instant) throws ObjectStoreException {
        return pressed(version, instant, _ -> {});
    }

    /** @param notes told the pool's level and a goal that is out of reach, if the policy has a capacity rule */
    public Policy pressed(Policy.PolicyVersion version, Instant instant, Consumer<String> notes)
            throws ObjectStoreException {
        var pressed = parts.relief()
                .preview(new RunRequest(version, instant, RunRequest.Reach.EVERYTHING), engines::releasedElsewhere);
        if (version.policy().rules().stream().anyMatch(rule -> rule.pressure() != null)) {
            notes.accept(pressed.shortfall().map("it cannot reach its low mark: "::concat)
                    .orElseGet(() -> "the pool is %.0f%% full, counting the volumes' reserve"
                            .formatted(100 * ports.store().pool().use().get().used())));
        }
        return pressed.request().policy().policy();
    }

    /** Whether a rule of the policy has space to free now. If none has, its alarm ends. */
    public boolean isUnderPressure(Policy policy) throws ObjectStoreException {
        boolean on = parts.relief().isOn(policy);
        if (!on) {
            parts.alarms().clear(PressureRelief.goalOf(policy.name()));
        }
        return on;
    }

    /** See {@link Spending#spent}. */
    public Map<Budget.Limit, Double> spent(Policy policy, Instant instant) {
        return parts.spending().spent(policy, instant);
    }

    /** The targets that a budget of money shuts, each with the reason; see {@link Spending#unpriced}. */
    public List<String> unpriced(Policy policy) {
        return parts.spending().unpriced(policy);
    }

    /** For alarms about something that the engine itself does not see, such as a policy. */
    public AlarmBook alarmBook() {
        return parts.alarms();
    }

    /** Since when a target does not answer; empty if it does, or was not asked. */
    public Optional<Instant> silentSince(String target) {
        return parts.watch().silentSince(target);
    }

    /** Looks at every target now; those that were paused are asked again. */
    public void lookAtTargets() throws ObjectStoreException {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        parts.breaker().used().forEach(parts.breaker()::retry);
        parts.watch().look();
    }

    /** Has every target looked at soon, in the background. */
    public void lookAtTargetsSoon() {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        parts.watch().ask();
    }

    /** Tries a target again at once, since a person has changed it, such as its keys. */
    public void retry(String target) {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        parts.breaker().used().stream().filter(used -> TargetRecords.members(used).contains(target))
                .forEach(parts.breaker()::retry);
        wake.release();
    }

    /** Looks what the brake of the expiry holds, now that a person has changed it. */
    public void lookAtBrakes() {
        parts.brakes().look();
    }

    /** A reader of a target for clients' reads: what it does not find there becomes an alarm. */
    public CloudReader watched(String target, CloudReader reader) {
        return parts.watch().watched(target, reader);
    }

    /** What rules have expired. */
    public Expiry expiry() {
        return ports.directory().expiry();
    }

    public RemoteObjects remoteObjects() {
        return ports.directory().objects();
    }

    /** What another site has of the objects here. */
    public SiteCopies copies() {
        return ports.copies();
    }

    /** Recalls of many objects. */
    public RecallJobs recallJobs() {
        return parts.jobs();
    }

    /** The restores of bytes in archive classes. */
    public ArchiveRestores restores() {
        return parts.restores();
    }

    /** Makes the checks of backups that are due, and waits for them. */
    public void checkBackups() throws InterruptedException {
        startBackupChecks();
        parts.backupCheck().awaitRunning();
    }

    private void startBackupChecks() {
        if (isOurTurn()) {
            parts.auditor().wakeDoubted();
            parts.backupCheck().startDue(ports.policies().inForce().stream()
                    .flatMap(version -> version.policy().protect().target().stream()).collect(Collectors.toSet()));
        }
    }

    public Readability readability() {
        return parts.readability();
    }

    /** Withdraws the claims on a target until its packs are listed again, which begins within seconds. */
    public void doubtPacks(String target) throws ObjectStoreException {
        parts.backupCheck().doubtPacks(target);
    }

    public Claims claims() {
        return parts.claims();
    }

    public Protector protector() {
        return protector;
    }

    /** Audits the targets; what is asked of it is done in the background. */
    public Auditor auditor() {
        return parts.auditor();
    }

    /** What an operator should look at, oldest first. */
    public List<Alarm> alarms() {
        return engines.alarms();
    }

    /**
     * Ends the background work and waits a little for moves that are running. What is still under way then goes on
     * after the next start, as after a crash.
     */
    @Override
    public synchronized void close() {
        closed = true;
        transitions.end();
        try {
            tasks.forEach(PeriodicTask::close);
            PeriodicTask.drain(tasks, CLOSING);
            protector.close();
            parts.backupCheck().close();
            parts.collector().end(CLOSING);
            parts.jobs().close();
            parts.auditor().jobs().close();
            if (!transitions.awaitQuiet(CLOSING)) {
                LOG.info("moves are still running; they resume after the next start");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void checkRestores() throws ObjectStoreException, InterruptedException {
        do {
            if (parts.restores().look()) {
                engines.signal(GroupEngines.Signal.RESTORED);
                wake.release();
            }
        } while (!closed && parts.ahead().ask());
        parts.restores().expireCopies();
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
                if (!ports.node().turn().peers().led().isEmpty()) {
                    begin();
                    work.run();
                }
            } catch (ObjectStoreException | UncheckedIOException e) {
                LOG.warn("Task {} ended early: {}", Thread.currentThread().getName(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("Task {} failed with an internal error", Thread.currentThread().getName(), e);
            }
        };
    }

    /** When this node's turn begins, others may have worked before: how audits and targets stand is looked at anew. */
    private void begin() {
        Optional<Epoch> now = Optional.of(ports.node().turn().epoch());
        if (!epoch.getAndSet(now).equals(now)) {
            parts.auditor().forget();
            parts.watch().ask();
        }
    }

    /** Until the interval is over, or something was planned. */
    private void restUntilWoken() throws InterruptedException {
        if (wake.tryAcquire(settings.interval().toMillis(), TimeUnit.MILLISECONDS)) {
            wake.drainPermits();
        }
    }
}
