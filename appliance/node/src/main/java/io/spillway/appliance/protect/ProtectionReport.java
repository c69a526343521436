package io.spillway.appliance.protect;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.ProtectionAnswer.State;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.protect.ProtectionAssessor.Demands;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.keys.AccountKeys;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.RecoveryClaims;
import io.spillway.tier.protect.ProtectionAlarms;
import io.spillway.tier.protect.Wave;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;

/** Tells for each bucket what the loss of this site would cost, for the routes, the status and the metrics.  */
public final class ProtectionReport {
    private static final ProtectionAnswer.Amount NONE = new ProtectionAnswer.Amount(0, 0);
    /** This is shorter than the timeout of a request that another node forwards. */
    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(20);

    private final TieringEngine engine;
    private final History history;
    private final PolicyRegistry policies;
    private final Recalls recalls;
    private final ProtectionAssessor assessor;
    private final Optional<SitePairs> sitePairs;
    private final Clock clock;
    private final boolean isReadOnlyView;

    public ProtectionReport(TieringEngine engine, PolicyRegistry policies, Recalls recalls, Clock clock,
            Optional<DataDirectory> directory, AccountKeys keys, Optional<SitePairs> sitePairs) {
        this.sitePairs = sitePairs;
        this.assessor = new ProtectionAssessor(engine.readability().packs().targets(), policies, keys);
        this.isReadOnlyView = directory.map(DataDirectory::path).filter(ReadOnlyView::isAt).isPresent();
        this.engine = engine;
        this.history = engine.protector().history();
        this.policies = policies;
        this.recalls = recalls;
        this.clock = clock;
    }

    /**
     * The buckets of the accounts that have a history or a target, by name; then the deleted ones whose history still
     * holds versions.
     */
    public List<ProtectionAnswer> list(Predicate<AccountName> accounts) throws ObjectStoreException {
        return rows(accounts, Demands.NONE).stream().map(Row::answer).toList();
    }

    /**
     * The options of a verdict.
     *
     * @param verify whether the targets are first asked for their backups and keys
     * @param maxAge the greatest age of a recovery point that passes
     */
    public record Options(boolean verify, Optional<Duration> maxAge) {}

    /** Returns the list with the verdict on all its buckets. */
    public ProtectionAnswer.Summary summary(Predicate<AccountName> accounts, Options options)
            throws ObjectStoreException, InterruptedException {
        Demands demands = prepare(protectedBuckets(accounts), options);
        List<ProtectionAnswer> buckets = rows(accounts, demands).stream().map(Row::answer).toList();
        return new ProtectionAnswer.Summary(buckets,
                AssessmentAnswer.of(ProtectionAssessor.assessAll(buckets, demands, clock.instant())));
    }

    private Demands prepare(List<ContainerEntry> buckets, Options options) throws InterruptedException {
        if (!options.verify || isReadOnlyView) {
            return new Demands(Optional.empty(), options.maxAge);
        }
        Instant begun = clock.instant();
        Set<String> targets = new HashSet<>();
        for (ContainerEntry bucket : buckets) {
            try {
                History.State state = history.state(bucket.ref());
                state.target().filter(_ -> state.writing()).ifPresent(targets::add);
            } catch (ObjectStoreException _) {
                // The bucket's own answer says that it cannot be read.
            }
        }
        engine.backups().checkBackups(targets, VERIFY_TIMEOUT);
        return new Demands(Optional.of(begun), options.maxAge);
    }

    private List<ContainerEntry> protectedBuckets(Predicate<AccountName> accounts) throws ObjectStoreException {
        return engine.protector().protectedBuckets().stream().filter(bucket -> accounts.test(bucket.account()))
                .toList();
    }

    /** Returns the greatest age that a bucket's policy promises for its recovery point, if it names a target. */
    public Optional<Duration> promisedAge(ContainerEntry bucket) {
        return policies.governingPolicy(bucket.account().value(), bucket.name().value())
                .map(version -> version.policy().protect()).filter(protect -> protect.target().isPresent())
                .map(protect -> ProtectionAlarms.promisedAge(protect.every()));
    }

    /** An answer, with the name that tells its namespace. */
    public record Row(ContainerName bucket, ProtectionAnswer answer) {}

    boolean isEmpty() throws ObjectStoreException {
        return engine.protector().protectedBuckets().isEmpty();
    }

    List<Row> rows(Predicate<AccountName> accounts, Demands demands) throws ObjectStoreException {
        List<ContainerEntry> listed = protectedBuckets(accounts);
        if (listed.isEmpty()) {
            return List.of();
        }
        Set<ContainerEntry> deleted = Set.copyOf(history.deletedBuckets());
        Map<AlarmSubject, String> alarms = alarms();
        return listed.stream()
                .sorted(Comparator.<ContainerEntry, Boolean>comparing(deleted::contains)
                        .thenComparing(bucket -> bucket.name().value()))
                .map(bucket -> new Row(bucket.name(), toAnswer(bucket, deleted.contains(bucket), alarms, demands)))
                .filter(row -> isWorthListing(row.answer())).toList();
    }

    private static boolean isWorthListing(ProtectionAnswer answer) {
        return answer.history() == null
                ? answer.state() != State.DELETED && answer.state() != State.UNPROTECTED
                : answer.state() != State.DELETED || answer.history().kept().versions() > 0;
    }

    /** The bucket of this name, or else the one that was deleted last. */
    public Found find(ContainerName name) throws ObjectStoreException {
        try {
            return new Found(recalls.bucket(name), false);
        } catch (ObjectStoreException.NoSuchContainer e) {
            for (ContainerEntry bucket : findDeletedBuckets(name)) {
                if (history.totals(bucket.ref()).kept().versions() > 0) {
                    return new Found(bucket, true);
                }
            }
            throw e;
        }
    }

    public List<ContainerEntry> findDeletedBuckets(ContainerName name) {
        return history.deletedBuckets().stream().filter(bucket -> bucket.name().equals(name)).toList();
    }

    public record Found(ContainerEntry bucket, boolean deleted) {}

    public ProtectionAnswer toAnswer(Found found) {
        return toAnswer(found.bucket, found.deleted, alarms(), Demands.NONE);
    }

    public ProtectionAnswer toAnswer(Found found, Options options) throws InterruptedException {
        Demands demands = prepare(List.of(found.bucket), options);
        return toAnswer(found.bucket, found.deleted, alarms(), demands);
    }

    private Optional<String> findReplicaRisk(ContainerEntry bucket) throws ObjectStoreException {
        Optional<SitePair> pair = sitePairs.flatMap(pairs -> pairs.find(bucket.account().namespace()));
        return pair.isPresent()
                ? pair.get().findReplicaRisk(bucket.ref())
                : Optional.of("this node does not know the state of the primary");
    }

    private Optional<ProtectionAnswer.Replica> findReplica(ContainerEntry bucket) throws ObjectStoreException {
        Optional<SitePair> pair = sitePairs.flatMap(pairs -> pairs.find(bucket.account().namespace()));
        return pair.isEmpty()
                ? Optional.empty()
                : pair.get().progress(bucket.ref()).flatMap(progress -> pair.get().site()
                        .map(site -> new ProtectionAnswer.Replica(site.name(), progress.whole(), progress.lagMillis(),
                                progress.late())));
    }

    private Map<AlarmSubject, String> alarms() {
        return engine.alarms().stream().collect(Collectors.toMap(Alarm::about, Alarm::message, (one, _) -> one));
    }

    private ProtectionAnswer toAnswer(ContainerEntry bucket, boolean deleted, Map<AlarmSubject, String> alarms,
            Demands demands) {
        try {
            // Read the clock first, so that a concurrent write falls after this time.
            Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
            History.State state = history.state(bucket.ref());
            History.Totals totals = history.totals(bucket.ref());
            Optional<RecoveryClaims.Claim> claim = deleted || isReadOnlyView || !state.writing()
                    || state.target().isEmpty()
                            ? Optional.empty()
                            : Optional.of(engine.claims().of(bucket));
            Optional<Instant> point = claim.map(RecoveryClaims.Claim::recoveryPoint)
                    .orElse(state.progress().recoveryPoint().filter(_ -> !deleted));
            String cause = claim.flatMap(RecoveryClaims.Claim::withdrawn).map("is not confirmed: "::concat)
                    .orElse(alarms.get(ProtectionAlarms.lagSubject(bucket.name())));
            State shown = deleted ? State.DELETED : state(bucket, state, point, cause != null);
            Optional<String> replicaRisk = shown == State.REPLICA ? findReplicaRisk(bucket) : Optional.empty();
            Assessment assessment = claim
                    .map(restore -> assessor.assess(bucket, restore,
                            Optional.ofNullable(cause).filter(_ -> shown == State.BEHIND), demands, now))
                    .or(() -> replicaRisk.map(risk -> ProtectionAssessor.assessWithoutTarget(State.UNKNOWN, risk, now)))
                    .orElseGet(
                            () -> ProtectionAssessor.assessWithoutTarget(shown, ProtectionAssessor.STILL_COPYING, now));
            return new ProtectionAnswer(bucket.name().localName(), shown,
                    state.target().map(NamespaceName::local).orElse(null),
                    point.map(time -> time.isAfter(now) ? now : time).orElse(null), cause,
                    toAmountAnswer(totals.waiting()),
                    toAmountAnswer(claim.map(RecoveryClaims.Claim::held).orElse(totals.held())),
                    toAmountAnswer(claim.map(RecoveryClaims.Claim::lost).orElse(totals.lost())),
                    state.since().isEmpty() && totals.kept().versions() == 0 ? null : toHistoryAnswer(state, totals),
                    Wave.find(history, bucket.ref(), state, now)
                            .map(wave -> new ProtectionAnswer.Wave(wave.before(), wave.by(),
                                    wave.overwrites(), wave.deletes()))
                            .orElse(null),
                    engine.directory().queue().laterWrites().count(bucket.ref()),
                    claim.map(this::toEvidenceAnswer).orElse(null), AssessmentAnswer.of(assessment),
                    deleted || !state.writing() ? null : findReplica(bucket).orElse(null));
        } catch (ObjectStoreException e) {
            return new ProtectionAnswer(bucket.name().localName(), State.UNKNOWN, null, null, e.getMessage(), NONE,
                    NONE, NONE, null, null, 0, null,
                    AssessmentAnswer.of(ProtectionAssessor.assessWithoutTarget(State.UNKNOWN,
                            String.valueOf(e.getMessage()), clock.instant())),
                    null);
        }
    }

    private ProtectionAnswer.Evidence toEvidenceAnswer(RecoveryClaims.Claim claim) {
        List<String> targets = claim.targets().stream().flatMap(place -> TargetRecords.members(place).stream())
                .distinct().sorted().toList();
        List<Instant> listings = targets.stream().flatMap(name -> engine.auditor().lastComparedAt(name).stream())
                .toList();
        return new ProtectionAnswer.Evidence(claim.backup().orElse(null), claim.verified().orElse(null),
                listings.isEmpty() || listings.size() < targets.size() ? null : Collections.min(listings),
                targets.stream().map(NamespaceName::local).toList(), claim.lostKeys(), claim.withdrawn().isPresent());
    }

    private State state(ContainerEntry bucket, History.State state, Optional<Instant> point, boolean hasAlarm) {
        if (isReadOnlyView) {
            return State.VIEW;
        }
        if (!state.writing() || state.target().isEmpty()) {
            // A policy's target reaches its buckets about a second after the policy is applied.
            return !state.writing() ? State.REPLICA : assessor.awaitsTarget(bucket) ? State.COPYING : State.UNPROTECTED;
        }
        boolean current = point.equals(Optional.of(Instant.MAX));
        if (!current && (hasAlarm || point.isEmpty())) {
            return hasAlarm ? State.BEHIND : State.COPYING;
        }
        if (assessor.findAmbiguousHold(bucket).isPresent()) {
            return State.PARTIAL;
        }
        return current ? State.CURRENT : State.TRAILING;
    }

    private ProtectionAnswer.History toHistoryAnswer(History.State state, History.Totals totals) {
        return new ProtectionAnswer.History(state.keep().toSeconds(), state.since().orElse(null),
                toAmountAnswer(totals.kept()),
                toAmountAnswer(totals.local()), state.target().flatMap(policies::price)
                        .map(price -> price.existingStorageCost(totals.kept().versions(), totals.kept().bytes())
                                .format(price.currency()))
                        .orElse(null));
    }

    private static ProtectionAnswer.Amount toAmountAnswer(History.Amount amount) {
        return new ProtectionAnswer.Amount(amount.versions(), amount.bytes());
    }
}
