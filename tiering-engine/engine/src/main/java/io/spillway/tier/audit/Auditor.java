package io.spillway.tier.audit;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.UndeleteLookup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Audits targets one at a time, on schedule or on request, and raises an alarm for each kind of fault. */
public final class Auditor {
    /** How often to check for due or interrupted audits. */
    static final Duration POLL_INTERVAL = Duration.ofMinutes(10);
    private static final int PAGE_SIZE = 500;
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);

    private final AuditPorts ports;
    private final AuditSettings settings;
    private final Duration longestUpload;
    private final Map<String, AuditState> states = new ConcurrentHashMap<>();
    private final Set<String> requestedTargets = ConcurrentHashMap.newKeySet();
    private final Map<String, Depth> requestedDepths = new ConcurrentHashMap<>();
    private final AuditJobs jobs;
    private final AuditAlarms alarms;
    private final ReadFindings reads;
    private volatile Map<String, String> reportedMarkers = Map.of();
    /** Targets whose last audit met a fault. */
    private final Set<String> targetsWithFailedAudit = new HashSet<>();
    /** Targets whose stored findings have raised their alarms. */
    private final Set<String> reportedTargets = ConcurrentHashMap.newKeySet();

    public Auditor(AuditPorts ports, AuditSettings settings, Duration longestUpload) {
        this.ports = ports;
        this.settings = settings;
        this.longestUpload = longestUpload;
        this.alarms = new AuditAlarms(ports.alarms(), ports.cluster());
        this.reads = new ReadFindings(ports);
        this.jobs = new AuditJobs(this, ports);
    }

    public AuditJobs jobs() {
        return jobs;
    }

    /**
     * Requests an audit now, with a new budget. An interrupted audit resumes.
     *
     * @return its status; empty if the target does not exist
     */
    public Optional<AuditReport> requestAudit(String target) throws ObjectStoreException {
        return requestAudit(target, Depth.SAMPLE);
    }

    /** Requests an audit. After a restart a full one continues within the budget, and its verdict says so. */
    public Optional<AuditReport> requestAudit(String target, Depth depth) throws ObjectStoreException {
        // Each target of a pair has an audit of its own.
        Optional<Target> found = ports.targets().find(target).filter(one -> one.pair().isEmpty());
        if (found.isPresent()) {
            AuditState state = state(found.get());
            requestedDepths.put(target, depth);
            // A running listing-only pass finishes first, because it has no verification plan that an audit could
            // continue.
            if (requestedTargets.add(target) && (state.isFinished() || !state.isListingOnly())) {
                begin(state);
            }
            jobs.wake(AuditJobs.id(target));
            return Optional.of(report(state, target));
        }
        return Optional.empty();
    }

    /** Starts a listing of each target whose packs are in doubt. */
    public void wakeSuspectTargets() {
        ports.targets().names().stream().filter(name -> ports.backups().packsSuspectSince(name).isPresent())
                .forEach(name -> jobs.wake(AuditJobs.id(name)));
    }

    /** Records that a read on this node has found a version's remote copy corrupt. The next audit reads all of it. */
    public void noteCorruptRead(ContainerRef bucket, VersionId version, RemoteCopy copy) {
        reads.store(bucket, version, copy);
    }

    /** Records that a single target reports a wrong checksum for a pack, with the effect of a corrupt read. */
    public void noteCorruptPack(ContainerRef bucket, RemoteObjects.Held pack) throws ObjectStoreException {
        reads.store(bucket, pack, List.of(pack.object().target()));
    }

    /** Raises the alarms for what reads have found since the last call, even while an audit runs or is paused. */
    public void reportCorruptReads() throws ObjectStoreException {
        Map<String, String> markers = reads.markers();
        if (markers.equals(reportedMarkers)) {
            return;
        }
        for (String name : ports.targets().names()) {
            Optional<Target> target = ports.targets().find(name);
            if (target.isPresent() && !reads.markedBuckets(name).isEmpty()) {
                refreshAlarms(target.get());
                jobs.wake(AuditJobs.id(name));
            }
        }
        reportedMarkers = markers;
    }

    /** Moves the markers of corrupt reads into the audit's stored state, where a restore looks for findings. */
    private void adoptCorruptReads(Target target, AuditState state) throws ObjectStoreException {
        List<ContainerRef> marked = reads.markedBuckets(target.name());
        if (marked.isEmpty()) {
            return;
        }
        boolean isNew = marked.stream()
                .anyMatch(bucket -> !rows(ports.stateStore(), target.name()).contains(bucket.toString()));
        marked.forEach(state::markSuspect);
        saveState(target, state);
        for (ContainerRef bucket : marked) {
            reads.removeMarker(target.name(), bucket);
        }
        if (isNew) {
            ports.backups().publishFindings(target);
        }
    }

    private boolean isPaused(String target) {
        return RecurringJobSettings.of(ports.stateStore(), AuditJobs.id(target)).isPaused();
    }

    private void begin(AuditState state) {
        if (state.isFinished() || state.isListingOnly()) {
            state.begin(ports.time().instant());
        } else {
            state.renewBudget(ports.time().instant());
        }
    }

    /** Returns the audit's status. A requested audit counts as unfinished even before it starts. */
    private AuditReport report(AuditState state, String target) {
        AuditReport report = state.report(requestedTargets.contains(target));
        Optional<BackupCheck.Verdict> backups = ports.targets().find(target).map(ports.backups()::verdict)
                .filter(verdict -> !verdict.damaged().isEmpty());
        if (report.over() && backups.isPresent()) {
            return report.asUnfinished(backups.get().fault());
        }
        return report.over() || !isPaused(target)
                ? report
                : report.withWaitReason("it is paused; spillway job resume continues it");
    }

    /** Returns the verdict of the audit that a report describes. */
    public Assessment assess(AuditReport report) {
        Instant now = ports.time().instant();
        return ports.targets().find(report.target())
                .map(target -> new AuditAssessor(settings, state(target), report, ports.backups().verdict(target))
                        .assess(requestedTargets.contains(target.name()), now))
                .orElseGet(() -> AuditClaims.AUDITED.assess(now));
    }

    /** Returns the audit status of every target, ordered by name. */
    public List<AuditReport> reports() throws ObjectStoreException {
        List<AuditReport> reports = new ArrayList<>();
        for (String name : ports.targets().names().stream().sorted().toList()) {
            Optional<Target> target = ports.targets().find(name);
            if (target.isPresent()) {
                reports.add(report(state(target.get()), name));
            }
        }
        return reports;
    }

    /**
     * Returns when a listing last confirmed a remote object and its length, in both targets for a pair. This is not
     * stored per object: a listing that misses one marks it as failed.
     *
     * @return when that listing began; empty if the object is newer, or its last verification failed
     */
    public Optional<Instant> lastListedAt(Held held) {
        List<Instant> listings = new ArrayList<>();
        for (String name : TargetRecords.members(held.object().target())) {
            Optional<Instant> listing = ports.targets().find(name)
                    .filter(target -> target.resolve(held.object()).filter(target::canDecrypt).isPresent())
                    .flatMap(target -> state(target).lastComparedAt()).filter(held.first().at()::isBefore);
            if (listing.isEmpty() || held.proof().doubt().isPresent()) {
                return Optional.empty();
            }
            listings.add(listing.get());
        }
        return listings.stream().min(Comparator.naturalOrder());
    }

    /** When the last complete comparison of a target's listing with the metadata began. */
    public Optional<Instant> lastComparedAt(String target) {
        return ports.targets().find(target).flatMap(found -> state(found).lastComparedAt());
    }

    /** The containers in which a target's last audit could not read everything, by its stored state. */
    public static Set<ContainerRef> suspectContainers(StateStore stateStore, TargetRecord target) {
        return Set.copyOf(
                new AuditState(target.name(), target.fingerprint(), rows(stateStore, target.name()).all().values())
                        .suspectContainers());
    }

    /**
     * Runs the due and requested audits in this thread. To spare startup, the first call only reports stored findings.
     */
    public void runDueAudits() throws ObjectStoreException, InterruptedException {
        for (String name : ports.targets().names()) {
            runDueAudits(name, () -> isPaused(name));
        }
    }

    synchronized void runDueAudits(String name, BooleanSupplier stopped) throws ObjectStoreException,
            InterruptedException {
        Optional<Target> target = ports.targets().find(name);
        if (target.isPresent()) {
            runDueAudits(target.get(), state(target.get()), stopped);
        }
    }

    /**
     * Brings the alarms up to date where no pass does: after a start or a change of leader, and while an audit is
     * paused.
     */
    public void reportFindings() throws ObjectStoreException {
        for (String name : ports.targets().names()) {
            Optional<Target> target = ports.targets().find(name).filter(_ -> !reportedTargets.contains(name)
                    || isPaused(name));
            if (target.isPresent()) {
                refreshAlarms(target.get());
            }
        }
    }

    private void refreshAlarms(Target target) throws ObjectStoreException {
        AuditState state = state(target);
        // An audit may be running whose findings are not stored yet, so no bucket is cleared here.
        state.setFaults(collectFaults(target.name(), state, Optional.empty(), _ -> {}));
        updateAlarms(target.name(), state);
    }

    private void updateAlarms(String target, AuditState state) {
        AuditReport report = report(state, target);
        alarms.updateAlarms(target, report.troubles(), report);
        alarms.reportShortfall(target, new AuditBudget(settings, state).shortfall());
        reportedTargets.add(target);
    }

    private void runDueAudits(Target target, AuditState state, BooleanSupplier stopped)
            throws ObjectStoreException, InterruptedException {
        adoptCorruptReads(target, state);
        if (requestedTargets.contains(target.name()) && state.isFinished()) {
            begin(state);
        }
        boolean wanted = requestedTargets.remove(target.name()) && !state.isFinished();
        if (wanted) {
            state.request();
            // The operator may have just repaired the target.
            ports.breaker().retry(target.name());
        }
        boolean packsDoubted = ports.backups().packsSuspectSince(target.name()).isPresent();
        boolean audits = wanted || (reportedTargets.contains(target.name()) || packsDoubted) && isDue(state,
                packsDoubted);
        Set<ContainerRef> doubted = state.suspectContainers();
        Instant listingBegan = state.listingBegan().orElse(Instant.MAX);
        Optional<String> waits = audits ? audit(target, state, stopped) : Optional.empty();
        boolean reached = audits && ports.breaker().admits(target);
        List<FaultSummary> troubles = collectFaults(target.name(), state,
                reached ? Optional.of(new UndeleteLookup(ports.targets())) : Optional.empty(), state::clearSuspect);
        if (reached) {
            state.noteRemedy(troubles);
        }
        state.setFaults(troubles);
        if (audits) {
            if (waits.isEmpty() && !doubted.equals(state.suspectContainers())) {
                saveState(target, state);
                ports.backups().publishFindings(target);
            }
            // Finish only after the faults are set, because waiting callers read them at once.
            if (waits.isPresent()) {
                state.setWaitReason(waits.get());
            } else {
                if (packsDoubted) {
                    ports.backups().notePacksListed(target.name(), listingBegan);
                }
                state.end(ports.time().instant());
                ports.watch().onAudited(target.name());
            }
            saveState(target, state);
        }
        updateAlarms(target.name(), state);
    }

    /** Returns the current faults of referenced remote objects by cause, and reports containers that have none. */
    private List<FaultSummary> collectFaults(String target, AuditState state, Optional<UndeleteLookup> undelete,
            Consumer<ContainerRef> faultless)
            throws ObjectStoreException {
        Map<Cause, FaultSummary> troubles = new EnumMap<>(Cause.class);
        reads.markedBuckets(target).forEach(state::markSuspect);
        for (ContainerRef container : state.suspectContainers()) {
            try {
                if (ports.candidates().container(container).isEmpty() || !addFaults(target, container, troubles,
                        undelete)) {
                    faultless.accept(container);
                }
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                LOG.warn("what bucket {} misses in target {} cannot be determined now: {}", container, target,
                        e.getMessage());
            }
        }
        return List.copyOf(troubles.values());
    }

    private boolean addFaults(String target, ContainerRef container, Map<Cause, FaultSummary> troubles,
            Optional<UndeleteLookup> undelete)
            throws ObjectStoreException {
        boolean any = false;
        List<Held> page = ports.objects().listFailedVerification(container, 0, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Held held : page) {
                if (held.versions() > 0 && TargetRecords.members(held.object().target()).contains(target)) {
                    Cause cause = held.proof().doubt().orElseThrow().cause();
                    Optional<String> remedy = undelete.filter(_ -> cause == Cause.MISSING)
                            .flatMap(lookup -> lookup.find(held.object()));
                    troubles.merge(cause, new FaultSummary(cause, 1, held.versions(), held.object().key(), remedy),
                            FaultSummary::plus);
                    any = true;
                }
            }
            page = ports.objects().listFailedVerification(container, page.getLast().id(), PAGE_SIZE);
        }
        return any;
    }

    private boolean isDue(AuditState state, boolean packsDoubted) {
        Instant now = ports.time().instant();
        boolean renewed = state.began().filter(began -> began.plus(settings.every()).isAfter(now)).isEmpty();
        if (renewed) {
            begin(state);
        } else if (state.isFinished() && (packsDoubted || isListingDue(state, now))) {
            state.beginListingOnly(now);
        }
        return !state.isFinished() && state.count(Figure.REQUESTS) < settings.requests();
    }

    /**
     * Listings follow each other as closely as their part of the budget allows, and take a small part of the node's
     * time.
     */
    private boolean isListingDue(AuditState state, Instant now) {
        AuditBudget budget = new AuditBudget(settings, state);
        long listing = AuditBudget.requestsToList(state.count(Figure.OBJECTS));
        return budget.allows(listing, 0) && state.lastListedAt().map(listed -> {
            Duration took = state.isListingOnly()
                    ? Duration.between(state.lastComparedAt().orElse(listed), listed)
                    : Duration.ZERO;
            // Each listing verifies the suspect objects again.
            Duration rest = state.suspectContainers().isEmpty()
                    ? budget.pauseBetweenListings(Math.max(listing, state.spentByLastListing(Figure.REQUESTS)),
                            state.spentByLastListing(Figure.BYTES_READ), took)
                    : AuditBudget.MAX_LISTING_PAUSE;
            return !listed.plus(rest).isAfter(now) && !listed.plus(budget.affordablePause(listed)).isAfter(now);
        }).orElse(true);
    }

    /** Runs the audit, and returns why it had to stop; empty if it finished. */
    private Optional<String> audit(Target target, AuditState state, BooleanSupplier interrupted)
            throws InterruptedException, ObjectStoreException {
        state.clearWaitReason();
        if (!ports.breaker().admits(target)) {
            return Optional.of("target " + target.name() + " is paused");
        }
        try {
            Depth depth = state.isRequested()
                    ? requestedDepths.getOrDefault(target.name(), Depth.SAMPLE)
                    : Depth.SAMPLE;
            new TargetAudit(ports, target, state, settings, depth, longestUpload, () -> saveState(target, state),
                    interrupted)
                    .run();
            ports.breaker().recordResponse(target);
            if (state.isRequested()) {
                ports.backups().acknowledgeReplacements(target);
            }
            if (state.isRequested() || !state.isListingOnly()) {
                ports.backups().audit(target).forEach(what -> state.add(Figure.BACKUPS_REPLACED, what));
            }
            clearFailure(target);
            return Optional.empty();
        } catch (CloudException e) {
            ports.breaker().recordFailure(target, e);
            ports.backups().noteUnreachable(target, e);
            return Optional.of(recordFailure(target, e));
        } catch (AuditSuspendedException e) {
            clearFailure(target);
            return Optional.of(e.getMessage());
        } catch (IOException | ObjectStoreException e) {
            LOG.warn("the audit of target {} continues later: {}", target.name(), e.getMessage());
            return Optional.of(recordFailure(target, e));
        }
    }

    private void clearFailure(Target target) {
        targetsWithFailedAudit.remove(target.name());
        alarms.reportBlocked(target.name(), Optional.empty());
    }

    /** Records a failure. Single timeouts are normal, so only the second failure in a row raises an alarm. */
    private String recordFailure(Target target, Exception fault) {
        String why = String.valueOf(fault.getMessage());
        if (!targetsWithFailedAudit.add(target.name())) {
            alarms.reportBlocked(target.name(), Optional.of(why));
        }
        return why;
    }

    /** Drops the cached state, because another leader may have continued the audits. */
    public void clearCache() {
        states.clear();
        reportedTargets.clear();
    }

    private AuditState state(Target target) {
        return states.compute(target.name(), (name, known) -> known != null && known.belongsTo(target)
                ? known
                : new AuditState(name, target.fingerprint(), rows(ports.stateStore(), name).all().values()));
    }

    private static TypedTable<List<AuditState.Line>> rows(StateStore store, String target) {
        return AuditState.ROWS.under(target + "/").in(store);
    }

    private synchronized void saveState(Target target, AuditState state) throws ObjectStoreException {
        if (!ports.isLeader().getAsBoolean()) {
            throw new ObjectStoreException.Unavailable("another node continues the audit", POLL_INTERVAL);
        }
        var rows = rows(ports.stateStore(), target.name());
        Map<String, List<AuditState.Line>> before = rows.all();
        Map<String, List<AuditState.Line>> now = state.toRows();
        for (var row : now.entrySet()) {
            if (!row.getValue().equals(before.get(row.getKey()))) {
                rows.put(row.getKey(), row.getValue());
            }
        }
        for (String name : before.keySet()) {
            if (!now.containsKey(name)) {
                rows.delete(name);
            }
        }
    }
}
