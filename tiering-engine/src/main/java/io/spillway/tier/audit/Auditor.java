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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobOrder;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.AuditReport.Trouble;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.UndeleteLookup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Audits targets one at a time, on schedule or on request, and raises an alarm for each kind of fault. */
public final class Auditor {
    /** How often to check for due or interrupted audits. */
    static final Duration LOOK = Duration.ofMinutes(10);
    private static final int ROWS = 500;
    private static final String NAME = "audit/";
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);

    private final AuditPorts ports;
    private final AuditSettings settings;
    private final Duration longestUpload;
    private final Map<String, AuditState> states = new ConcurrentHashMap<>();
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final AuditJobs jobs;
    private final AuditAlarms alarms;
    private final ReadFindings reads;
    private volatile Map<String, String> reportedMarkers = Map.of();
    /** Targets whose last audit met a fault. */
    private final Set<String> stopped = new HashSet<>();
    /** Targets whose stored findings have raised their alarms. */
    private final Set<String> told = ConcurrentHashMap.newKeySet();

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
    public Optional<AuditReport> ask(String target) throws ObjectStoreException {
        // Each target of a pair has an audit of its own.
        Optional<Target> found = ports.targets().find(target).filter(one -> one.pair().isEmpty());
        if (found.isPresent()) {
            AuditState state = state(found.get());
            // A running listing-only pass finishes first, because it has no verification plan that an audit could
            // continue.
            if (asked.add(target) && (state.isOver() || !state.isLook())) {
                begin(state);
            }
            jobs.wake(AuditJobs.id(target));
            return Optional.of(report(state, target));
        }
        return Optional.empty();
    }

    /** Starts a listing of each target whose packs are in doubt. */
    public void wakeDoubted() {
        ports.targets().names().stream().filter(name -> ports.backups().packsDoubtedSince(name).isPresent())
                .forEach(name -> jobs.wake(AuditJobs.id(name)));
    }

    /** Records that a read on this node has found a version's remote copy corrupt. The next audit reads all of it. */
    public void noteCorruptRead(ContainerRef bucket, VersionId version, RemoteCopy copy) {
        reads.store(bucket, version, copy);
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
        boolean isNew = marked.stream().anyMatch(bucket -> ports.texts().find(texts(target) + bucket).isEmpty());
        marked.forEach(state::doubt);
        keep(target, state);
        for (ContainerRef bucket : marked) {
            reads.removeMarker(target.name(), bucket);
        }
        if (isNew) {
            ports.backups().publishFindings(target);
        }
    }

    private boolean isPaused(String target) {
        return JobOrder.of(ports.texts(), AuditJobs.id(target)).isPaused();
    }

    private void begin(AuditState state) {
        if (state.isOver() || state.isLook()) {
            state.begin(ports.time().instant());
        } else {
            state.renew(ports.time().instant());
        }
    }

    /** Returns the audit's status. A requested audit counts as unfinished even before it starts. */
    private AuditReport report(AuditState state, String target) {
        AuditReport report = state.report(asked.contains(target));
        Optional<BackupCheck.Verdict> backups = ports.targets().find(target).map(ports.backups()::verdict)
                .filter(verdict -> !verdict.damaged().isEmpty());
        if (report.over() && backups.isPresent()) {
            return report.unfinished(backups.get().fault());
        }
        return report.over() || !isPaused(target)
                ? report
                : report.waiting("it is paused; spillway job resume continues it");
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
    public Optional<Instant> listed(Held held) {
        List<Instant> listings = new ArrayList<>();
        for (String name : TargetRecords.members(held.object().target())) {
            Optional<Instant> listing = ports.targets().find(name)
                    .filter(target -> target.own(held.object()).filter(target::canRead).isPresent())
                    .flatMap(target -> state(target).compared()).filter(held.first().at()::isBefore);
            if (listing.isEmpty() || held.proof().doubt().isPresent()) {
                return Optional.empty();
            }
            listings.add(listing.get());
        }
        return listings.stream().min(Comparator.naturalOrder());
    }

    /** When the last complete comparison of a target's listing with the metadata began. */
    public Optional<Instant> compared(String target) {
        return ports.targets().find(target).flatMap(found -> state(found).compared());
    }

    /** The containers in which a target's last audit could not read everything, by its stored state. */
    public static Set<ContainerRef> doubtful(KeptTexts texts, TargetRecord target) {
        return Set.copyOf(
                new AuditState(target.name(), target.fingerprint(), texts.all(NAME + target.name() + "/").values())
                        .doubtful());
    }

    /**
     * Runs the due and requested audits in this thread. To spare startup, the first call only reports stored findings.
     */
    public void look() throws ObjectStoreException, InterruptedException {
        for (String name : ports.targets().names()) {
            look(name, () -> isPaused(name));
        }
    }

    synchronized void look(String name, BooleanSupplier stopped) throws ObjectStoreException, InterruptedException {
        Optional<Target> target = ports.targets().find(name);
        if (target.isPresent()) {
            look(target.get(), state(target.get()), stopped);
        }
    }

    /** Brings the alarms up to date where no pass does: after a start or a change of leader, and while an audit is paused. */
    public void tellFindings() throws ObjectStoreException {
        for (String name : ports.targets().names()) {
            Optional<Target> target = ports.targets().find(name).filter(_ -> !told.contains(name) || isPaused(name));
            if (target.isPresent()) {
                refreshAlarms(target.get());
            }
        }
    }

    private void refreshAlarms(Target target) throws ObjectStoreException {
        AuditState state = state(target);
        state.troubles(troubles(target.name(), state, Optional.empty()));
        tell(target.name(), state);
    }

    private void tell(String target, AuditState state) {
        AuditReport report = report(state, target);
        alarms.tell(target, report.troubles(), report);
        alarms.reportShortfall(target, new Budget(settings, state).shortfall());
        told.add(target);
    }

    private void look(Target target, AuditState state, BooleanSupplier stopped)
            throws ObjectStoreException, InterruptedException {
        adoptCorruptReads(target, state);
        if (asked.contains(target.name()) && state.isOver()) {
            begin(state);
        }
        boolean wanted = asked.remove(target.name()) && !state.isOver();
        if (wanted) {
            state.request();
            // The operator may have just repaired the target.
            ports.breaker().retry(target.name());
        }
        boolean packsDoubted = ports.backups().packsDoubtedSince(target.name()).isPresent();
        boolean audits = wanted || (told.contains(target.name()) || packsDoubted) && isDue(state, packsDoubted);
        Set<ContainerRef> doubted = state.doubtful();
        Instant listingBegan = state.listingBegan().orElse(Instant.MAX);
        Optional<String> waits = audits ? audit(target, state, stopped) : Optional.empty();
        boolean reached = audits && ports.breaker().admits(target);
        List<Trouble> troubles = troubles(target.name(), state,
                reached ? Optional.of(new UndeleteLookup(ports.targets())) : Optional.empty());
        if (reached) {
            state.noteRemedy(troubles);
        }
        state.troubles(troubles);
        if (audits) {
            if (waits.isEmpty() && !doubted.equals(state.doubtful())) {
                keep(target, state);
                ports.backups().publishFindings(target);
            }
            // Finish only after the faults are set, because waiting callers read them at once.
            if (waits.isPresent()) {
                state.waits(waits.get());
            } else {
                if (packsDoubted) {
                    ports.backups().notePacksListed(target.name(), listingBegan);
                }
                state.end(ports.time().instant());
                ports.watch().audited(target.name());
            }
            keep(target, state);
        }
        tell(target.name(), state);
    }

    /** Returns the current faults of referenced remote objects by cause, and clears containers that have none. */
    private List<Trouble> troubles(String target, AuditState state, Optional<UndeleteLookup> undelete)
            throws ObjectStoreException {
        Map<Cause, Trouble> troubles = new EnumMap<>(Cause.class);
        reads.markedBuckets(target).forEach(state::doubt);
        for (ContainerRef container : state.doubtful()) {
            try {
                if (ports.candidates().container(container).isEmpty() || !add(target, container, troubles, undelete)) {
                    state.trust(container);
                }
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                LOG.warn("what bucket {} misses in target {} cannot be determined now: {}", container, target,
                        e.getMessage());
            }
        }
        return List.copyOf(troubles.values());
    }

    private boolean add(String target, ContainerRef container, Map<Cause, Trouble> troubles,
            Optional<UndeleteLookup> undelete)
            throws ObjectStoreException {
        boolean any = false;
        List<Held> page = ports.objects().doubtful(container, 0, ROWS);
        while (!page.isEmpty()) {
            for (Held held : page) {
                if (held.versions() > 0 && TargetRecords.members(held.object().target()).contains(target)) {
                    Cause cause = held.proof().doubt().orElseThrow().cause();
                    Optional<String> remedy = undelete.filter(_ -> cause == Cause.MISSING)
                            .flatMap(lookup -> lookup.find(held.object()));
                    troubles.merge(cause, new Trouble(cause, 1, held.versions(), held.object().key(), remedy),
                            Trouble::plus);
                    any = true;
                }
            }
            page = ports.objects().doubtful(container, page.getLast().id(), ROWS);
        }
        return any;
    }

    private boolean isDue(AuditState state, boolean packsDoubted) {
        Instant now = ports.time().instant();
        boolean renewed = state.began().filter(began -> began.plus(settings.every()).isAfter(now)).isEmpty();
        if (renewed) {
            begin(state);
        } else if (state.isOver() && (packsDoubted || isListingDue(state, now))) {
            state.look(now);
        }
        return !state.isOver() && state.count(Figure.REQUESTS) < settings.requests();
    }

    /** Listings follow each other as closely as their part of the budget allows, and take a small part of the node's time. */
    private boolean isListingDue(AuditState state, Instant now) {
        Budget budget = new Budget(settings, state);
        long listing = Budget.listing(state.count(Figure.OBJECTS));
        return budget.allows(listing, 0) && state.listed().map(listed -> {
            Duration took = state.isLook() ? Duration.between(state.compared().orElse(listed), listed) : Duration.ZERO;
            // Each listing verifies the suspect objects again.
            Duration rest = state.doubtful().isEmpty()
                    ? budget.betweenListings(Math.max(listing, state.ofLook(Figure.REQUESTS)),
                            state.ofLook(Figure.BYTES_READ), took)
                    : Budget.LONGEST_REST;
            return !listed.plus(rest).isAfter(now) && !listed.plus(budget.affordablePause(listed)).isAfter(now);
        }).orElse(true);
    }

    /** Runs the audit, and returns why it had to stop; empty if it finished. */
    private Optional<String> audit(Target target, AuditState state, BooleanSupplier interrupted)
            throws InterruptedException, ObjectStoreException {
        state.continues();
        if (!ports.breaker().admits(target)) {
            return Optional.of("target " + target.name() + " is paused");
        }
        try {
            new TargetAudit(ports, target, state, settings, longestUpload, () -> keep(target, state), interrupted)
                    .run();
            ports.breaker().answered(target);
            if (state.isRequested()) {
                ports.backups().audit(target);
            } else if (!state.isLook()) {
                ports.backups().list(target);
            }
            goesOn(target);
            return Optional.empty();
        } catch (CloudException e) {
            ports.breaker().failed(target, e);
            ports.backups().noteUnreachable(target, e);
            return Optional.of(stopped(target, e));
        } catch (CutShortException e) {
            goesOn(target);
            return Optional.of(e.getMessage());
        } catch (IOException | ObjectStoreException e) {
            LOG.warn("the audit of target {} continues later: {}", target.name(), e.getMessage());
            return Optional.of(stopped(target, e));
        }
    }

    private void goesOn(Target target) {
        stopped.remove(target.name());
        alarms.stopped(target.name(), Optional.empty());
    }

    /** Records a failure. Single timeouts are normal, so only the second failure in a row raises an alarm. */
    private String stopped(Target target, Exception fault) {
        String why = String.valueOf(fault.getMessage());
        if (!stopped.add(target.name())) {
            alarms.stopped(target.name(), Optional.of(why));
        }
        return why;
    }

    /** Drops the cached state, because another leader may have continued the audits. */
    public void forget() {
        states.clear();
        told.clear();
    }

    private AuditState state(Target target) {
        return states.compute(target.name(), (name, known) -> known != null && known.isOf(target)
                ? known
                : new AuditState(name, target.fingerprint(), ports.texts().all(texts(target)).values()));
    }

    private static String texts(Target target) {
        return NAME + target.name() + "/";
    }

    private synchronized void keep(Target target, AuditState state) throws ObjectStoreException {
        if (!ports.ourTurn().getAsBoolean()) {
            throw new ObjectStoreException.Unavailable("another node continues the audit", LOOK);
        }
        Map<String, String> before = ports.texts().all(texts(target));
        Map<String, String> now = new TreeMap<>();
        state.texts().forEach((name, text) -> now.put(texts(target) + name, text));
        for (Map.Entry<String, String> text : now.entrySet()) {
            if (!text.getValue().equals(before.get(text.getKey()))) {
                ports.texts().keep(text.getKey(), text.getValue());
            }
        }
        for (String name : before.keySet()) {
            if (!now.containsKey(name)) {
                ports.texts().forget(name);
            }
        }
    }
}
