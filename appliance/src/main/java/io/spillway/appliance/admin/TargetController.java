package io.spillway.appliance.admin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.BranchAnswer;
import io.spillway.admin.RetentionGapAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetGarbage;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cloud.api.MeteredCloudStore.CloudOperation;
import io.spillway.cloud.api.MeteredCloudStore.CloudUsage;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.keys.RecoveryKey;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Targets;
import io.spillway.tiering.TierException;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.keys.TargetKeys;
import io.spillway.tiering.policy.PolicyAlarms;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetBudget;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.tiering.targets.admin.TargetAdministration.TargetDescription;
import io.spillway.tiering.targets.admin.TargetForks;
import io.spillway.tiering.targets.admin.TargetReferences;

/** Targets of the tier. */
@Controller("/v1/targets")
@ExecuteOn(TaskExecutors.BLOCKING)
public class TargetController {
    private final TargetAdministration targets;
    private final TargetForks forks;
    private final PriceCatalog prices;
    private final LineSpeeds lines;
    private final PolicyRegistry policies;
    private final BackupScheduler backups;
    private final TieringEngine engine;
    private final Optional<SitePairs> sitePairs;

    TargetController(PriceCatalog prices, LineSpeeds lines, TargetAdministration targets, PolicyRegistry policies,
            BackupScheduler backups, TargetForks forks,
            TieringEngine engine, Optional<SitePairs> sitePairs) {
        this.forks = forks;
        this.lines = lines;
        this.sitePairs = sitePairs;
        this.prices = prices;
        this.targets = targets;
        this.policies = policies;
        this.backups = backups;
        this.engine = engine;
    }

    /** Every target, by name. */
    @Get
    @Needs(Role.VIEWER)
    List<TargetAnswer> list() {
        return targets.list().stream()
                .filter(target -> RequestNamespace.contains(target.record().name())).map(this::toAnswer).toList();
    }

    /** Claims a storage location and adds it as a target. Adding it again updates its credentials and class. */
    @Post
    @Needs(Role.OPERATOR)
    TargetAnswer add(@Body NewTarget target) throws TierException {
        TargetAdministration.Added added = targets.add(target.request());
        engine.targetChecks().retryTarget(added.target().record().name());
        return toAnswer(added.target(), added.recoveryKey().map(RecoveryKey::text));
    }

    /** Changes a target's rate limits and budget. Client reads are never throttled. */
    @Post("/paces")
    @Needs(Role.OPERATOR)
    TargetAnswer pace(@Body NewPace pace) throws TierException {
        return toAnswer(targets.setRateLimit(RequestNamespace.qualify(pace.name() == null ? "" : pace.name()),
                pace.given()));
    }

    /** Changes whose S3 lifecycle rules may move objects to a target; the operator's policies always may. */
    @Post("/accounts")
    @Needs(Role.OPERATOR)
    TargetAnswer accounts(@Body ChangedAccounts change) throws TierException {
        return toAnswer(targets.accounts(RequestNamespace.qualify(change.name() == null ? "" : change.name()),
                toLocalAccountNames(change.add()),
                toLocalAccountNames(change.remove())));
    }

    /** Declares whether a target would survive the loss of this site. A folder does not, unless it is declared to. */
    @Post("/locations")
    @Needs(Role.OPERATOR)
    TargetAnswer declareLocation(@Body Location location) throws TierException {
        if (location.name() == null || location.offSite() == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "give the target's name, and offSite: true or false");
        }
        return toAnswer(targets.declareOffSite(RequestNamespace.qualify(location.name()), location.offSite()));
    }

    /** Takes a target back from another node, and begins a backup of everything there. */
    @Post("/take-overs")
    @Needs(Role.OPERATOR)
    TargetAnswer takeOver(@Body TargetName target) throws TierException, ObjectStoreException {
        Optional<Site> writes = sitePairs.flatMap(all -> all.find(RequestNamespace.current())).flatMap(SitePair::site)
                .filter(site -> site.role() == SealedSite.Role.FOLLOWS);
        if (writes.isPresent()) {
            throw new TierException("site " + writes.get().name() + " is the primary and owns target " + target.given()
                    + ". Fail over to this site first: spillway site promote");
        }

        TargetForks.Takeover takeover = forks.takeOver(target.given());
        for (String name : takeover.outdated() ? takeover.taken() : List.<String>of()) {
            engine.backupCheck().markPacksSuspect(name);
        }
        engine.targetChecks().checkTargets();
        for (String name : takeover.taken()) {
            backups.begin(name);
        }
        return toAnswer(takeover.target());
    }

    /** Makes a clone a separate appliance: from now on it only reads its targets, which stay with the original. */
    @Post("/detachments")
    @Needs(Role.OPERATOR)
    List<TargetAnswer> detach() throws TierException, ObjectStoreException {
        if (sitePairs.flatMap(all -> all.find(RequestNamespace.current())).flatMap(SitePair::site).isPresent()) {
            throw new TierException("a separate appliance cannot share the original's second site; first run here:"
                    + " spillway site remove");
        }
        List<TargetDescription> detached = forks.detach(RequestNamespace.current());
        // Only a backup would clear this alarm, and a detached target gets none.
        detached.forEach(target -> engine.alarmBook().clear(AlarmKind.BACKUPS_OUTDATED.of(target.record().name())));
        engine.targetChecks().checkTargets();
        return detached.stream().map(this::toAnswer).toList();
    }

    /** The branches of backups in a target, the current one last. There are several after a clone or a revert. */
    @Get("/{name}/branches")
    @Needs(Role.VIEWER)
    List<BranchAnswer> branches(@PathVariable String name) throws TierException {
        return forks.branches(RequestNamespace.qualify(name)).stream()
                .map(summary -> new BranchAnswer(summary.branch().name(), summary.branch().origin(), summary.newest(),
                        summary.buckets(), summary.bytes(), summary.branch().ended().orElse(null)))
                .toList();
    }

    /** Deletes the backups of an abandoned branch. */
    @Delete("/{name}/branches/{branch}")
    @Needs(Role.OPERATOR)
    void deleteBranch(@PathVariable String name, @PathVariable String branch) throws TierException {
        String target = RequestNamespace.qualify(name);
        forks.deleteBranch(target, branch,
                targets.find(target).flatMap(_ -> backups.backupTimes(target).last()).orElse(Instant.EPOCH));
    }

    /** Removes an unused target, or reports what still uses it. A {@code lost} target may still hold garbage. */
    @Delete("/{name}")
    @Needs(Role.OPERATOR)
    void remove(@PathVariable String name, @Nullable @QueryValue Boolean lost)
            throws TierException, ObjectStoreException {
        if (Boolean.TRUE.equals(lost)) {
            targets.removeLost(RequestNamespace.qualify(name));
        } else {
            targets.remove(RequestNamespace.qualify(name));
        }
        prices.entered().delete(RequestNamespace.qualify(name));
        // The target check clears the removed target's alarms.
        engine.targetChecks().scheduleTargetCheck();
        new PolicyAlarms(policies, engine.alarmBook()).updateEvacuationAlarms();
    }

    /** Buckets that have objects under compliance retention in a target which does not lock them. */
    @Get("/retention-gaps")
    @Needs(Role.VIEWER)
    List<RetentionGapAnswer> retentionGaps() throws ObjectStoreException {
        return engine.retention().gaps().currentGaps().stream()
                .filter(gap -> RequestNamespace.contains(gap.target()))
                .map(gap -> new RetentionGapAnswer(gap.bucket(), gap.target(), gap.what(), gap.remedy())).toList();
    }

    /** Returns the garbage that awaits deletion in a target, and would remain if it were removed as lost. */
    @Get("/{name}/garbage")
    @Needs(Role.VIEWER)
    TargetGarbage garbage(@PathVariable String name) throws TierException, ObjectStoreException {
        TargetReferences.PendingGarbage left = targets.pendingGarbage(RequestNamespace.qualify(name));
        return new TargetGarbage(left.objects(), left.bytes());
    }

    /** A target's settings name accounts without the prefix of their namespace. */
    private static List<String> toLocalAccountNames(@Nullable List<String> accounts) {
        return accounts == null
                ? List.of()
                : accounts.stream().map(RequestNamespace::qualify).map(NamespaceName::local).toList();
    }

    private TargetAnswer toAnswer(TargetDescription target) {
        return toAnswer(target, Optional.empty());
    }

    /** A target can answer every request and still lack objects or backups. */
    private Optional<String> describeCriticalAlarms(TargetDescription target) {
        long critical = engine.alarms().stream()
                .filter(alarm -> AlarmNotice.of(alarm).severity() == AlarmNotice.Severity.CRITICAL
                        && AlarmSubject.concernsTarget(alarm.subject(), target.record().name()))
                .count();
        return critical == 0
                ? Optional.empty()
                : Optional.of(StatusController.stateOf(target, /* alarmed= */ false, Optional.empty()) + ", with "
                        + Plural.count(critical, "critical alarm"));
    }

    private TargetAnswer toAnswer(TargetDescription target, Optional<String> recoveryKey) {
        Optional<OpenTargets.Use> use = targets.clusterUsage(target.record().name());
        CloudUsage usage = use.map(OpenTargets.Use::calls).orElse(new CloudUsage(Map.of()));
        Compression.Sent sent = use.map(OpenTargets.Use::sent).orElse(new Compression.Sent(0, 0));
        AlarmSubject subject = AlarmKind.TARGET.of(target.record().name());
        Optional<String> alarm = engine.alarms().stream().filter(one -> one.about().equals(subject))
                .map(Alarm::message).findFirst();
        Optional<Instant> silentSince = engine.watch().unresponsiveSince(target.record().name());
        return new TargetAnswer(target.record().name(), target.record().kind(), target.where(), target.shownClass(),
                target.record().fingerprint(), target.record().ownerEpoch(), target.owner(),
                StatusController.stateOf(target, alarm.isPresent(), silentSince),
                alarm.or(() -> silentSince
                        .map(since -> "does not answer since " + since.truncatedTo(ChronoUnit.SECONDS)))
                        .or(target::evacuationText).or(() -> describeCriticalAlarms(target)).orElse(null),
                target.layout(),
                target.packs().bytes(), target.packs().objects(),
                target.encryption().toString(), target.compression(), target.accounts(),
                recoveryKey.orElse(null),
                target.rateLimit().orElse(null), target.budget().stream().map(TargetBudget.BudgetStatus::text).toList(),
                target.rest().map(Targets.MovePause::until).orElse(null),
                usage.calls().values().stream().mapToLong(CloudUsage.Calls::made).sum(),
                usage.calls().values().stream().mapToLong(CloudUsage.Calls::failed).sum(),
                usage.of(CloudOperation.PUT).bytes(), usage.of(CloudOperation.OPEN).bytes(), sent.before(),
                sent.after(), target.details(), lines.find(target.record().name()).map(LineAnswers::of).orElse(null),
                target.location() == TargetKeys.Location.OFF_SITE,
                target.record().settings().containsKey(TargetRequest.NODE_DISK), targets.awaitsRecoveryKey(target));
    }

    /**
     * How fast the appliance may use a target: {@code bandwidth} such as {@code 20MiB/s}, with the {@code zone} of its
     * hours, {@code calls} a second, and a {@code budget} such as {@code 500GiB/day, 100000 calls/month}. What is left
     * out stays; the word none lifts it.
     */
    @Serdeable
    record NewPace(@Nullable String name, @Nullable String bandwidth, @Nullable String zone, @Nullable String calls,
            @Nullable String budget) {
        private Map<String, String> given() {
            Map<String, String> given = new HashMap<>();
            put(given, "bandwidth", bandwidth);
            put(given, "zone", zone);
            put(given, "calls", calls);
            put(given, "budget", budget);
            return given;
        }

        private static void put(Map<String, String> given, String name, @Nullable String value) {
            if (value != null) {
                given.put(name, value);
            }
        }
    }

    /** Accounts that may use a target from now on, and such that may no longer; {@code *} stands for all. */
    @Serdeable
    record ChangedAccounts(@Nullable String name, @Nullable List<String> add, @Nullable List<String> remove) {}

    @Serdeable
    record Location(@Nullable String name, @Nullable Boolean offSite) {}

    /** Which target is meant. */
    @Serdeable
    record TargetName(@Nullable String name) {
        String given() {
            return RequestNamespace.qualify(name == null ? "" : name);
        }
    }

    /** A target to add; settings and credentials under the names that {@code target add} has for them. */
    @Serdeable
    record NewTarget(@Nullable String name, @Nullable String type, @Nullable Map<String, String> settings,
            @Nullable Map<String, String> credentials) {
        TargetRequest request() {
            if (name == null || type == null) {
                throw new HttpStatusException(HttpStatus.BAD_REQUEST, "a target needs a name and a type");
            }
            if (settings != null && settings.containsValue(null)) {
                throw new HttpStatusException(HttpStatus.BAD_REQUEST, "a setting of a target is null; leave it out");
            }
            return new TargetRequest(RequestNamespace.qualify(name), type, settings == null ? Map.of() : settings,
                    secrets());
        }

        private Map<String, Secret> secrets() {
            return credentials == null
                    ? Map.of()
                    : credentials.entrySet().stream()
                            .filter(entry -> entry.getValue() != null && !entry.getValue().isEmpty())
                            .collect(Collectors.toMap(Map.Entry::getKey, entry -> new Secret(entry.getValue())));
        }

        /** Credentials never get into a log by way of a record's own text. */
        @Override
        public String toString() {
            return "NewTarget[" + name + ", " + type + "]";
        }
    }
}
