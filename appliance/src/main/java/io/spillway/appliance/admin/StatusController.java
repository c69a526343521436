package io.spillway.appliance.admin;

import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.RedundancyAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.StatusAnswer.Account;
import io.spillway.admin.StatusAnswer.Target;
import io.spillway.admin.StatusAnswer.Volume;
import io.spillway.admin.TargetState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.protect.ProtectionSurvey;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.keys.AccountKeys;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.targets.Targets;
import io.spillway.tiering.alarm.ActiveAlarms;
import io.spillway.tiering.backup.BackupSchedule;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.MeteredTransitions.Moves;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.status.TierStatistics.TargetTotals;
import io.spillway.tiering.targets.admin.TargetAdministration;

/** Reports the status of the appliance. */
@Controller("/v1/status")
@ExecuteOn(TaskExecutors.BLOCKING)
public class StatusController {
    private final ClusterView view;
    private final NodeDescription nodeDescription;
    private final TieringEngine engine;
    private final TargetAdministration targets;
    private final MeteredTransitions moveCounters;
    private final TierStatistics tierStatistics;
    private final BackupScheduler backups;
    private final AccountKeys keys;
    private final Clock clock;
    private final PolicyRegistry policies;
    private final Namespaces namespaces;
    private final ProtectionSurvey protection;

    StatusController(ClusterView view, NodeDescription nodeDescription, TieringEngine engine,
            TargetAdministration targets,
            MeteredTransitions moveCounters, TierStatistics tierStatistics, BackupScheduler backups, AccountKeys keys,
            PolicyRegistry policies, Optional<Namespaces> namespaces, ProtectionSurvey protection, Clock clock) {
        this.protection = protection;
        this.namespaces = namespaces.orElse(Namespaces.NONE);
        this.clock = clock;
        this.policies = policies;
        this.keys = keys;
        this.backups = backups;
        this.view = view;
        this.nodeDescription = nodeDescription;
        this.engine = engine;
        this.targets = targets;
        this.moveCounters = moveCounters;
        this.tierStatistics = tierStatistics;
    }

    /** Returns local and target usage, today's moves, pending work and alarms. */
    @Get
    @Needs(Role.VIEWER)
    StatusAnswer status() throws ObjectStoreException {
        Optional<TierStatistics.Count> count = tierStatistics.latestOrFirst();
        ClusterStatus status = view.status();
        Map<String, Moves> today = moveCounters.todayInCluster();
        List<AlarmNotice> alarms = new ActiveAlarms(engine, targets, keys, clock).list(status, count);
        List<AlarmNotice> shown = alarms.isEmpty()
                ? engine.alarmCollector().unlessRootLeader().stream().map(AlarmNotice::of).toList()
                : alarms;
        long lost = count.map(counted -> counted.lostBytes(RequestNamespace.current()))
                .orElse(0L);
        long away = count.stream().flatMap(counted -> counted.targets().entrySet().stream())
                .filter(target -> RequestNamespace.contains(target.getKey())).map(Map.Entry::getValue)
                .mapToLong(TargetTotals::bytesOnlyThere).sum();
        List<AccountUsage> accounts = status.accounts().stream()
                .filter(usage -> RequestNamespace.contains(usage.account())).toList();
        long all = accounts.stream().mapToLong(AccountUsage::bytes).sum();
        return new StatusAnswer(nodeDescription.version(), status.cluster().toString(),
                nodeDescription.node().toString(),
                nodeDescription.publicS3().toString(), nodeDescription.swift().map(URI::toString).orElse(null),
                nodeDescription.dataDirectory().toString(),
                RequestNamespace.settings().flatMap(Namespace::storagePolicy).orElse(status.defaultStoragePolicy())
                        .toString(),
                count.map(_ -> Math.max(0, all - away - lost)).orElse(null),
                status.volumes().stream()
                        .map(volume -> new Volume(volume.node().toString(), volume.volume().toString(), volume.score(),
                                volume.capacityBytes(), volume.freeBytes(), volume.state()))
                        .toList(),
                accounts.stream().map(usage -> new Account(usage.account().toString(), usage.containers(),
                        usage.objects(), usage.bytes(), usage.usage().former())).toList(),
                count.map(TierStatistics.Count::at).orElse(null),
                targets.list().stream()
                        .filter(target -> RequestNamespace.contains(target.record().name()))
                        .map(target -> toTargetStatus(target, count, today, alarms)).toList(),
                count.map(counted -> counted.of(MeteredTransitions.RECALLS_KEY).moving()).orElse(null),
                today.getOrDefault(MeteredTransitions.RECALLS_KEY, Moves.NONE).recalled(),
                status.tolerance()
                        .map(now -> new RedundancyAnswer(now.volumes(), now.nodes(), now.objectBytes(),
                                now.storedBytes(), now.degraded(), now.misplaced()))
                        .orElse(null),
                shown.stream().map(StatusController::toWarning).toList(),
                policies.paused().stream().map(paused -> new StatusAnswer.Paused(paused.what(), paused.since()))
                        .toList(),
                namespaces.all().isEmpty() ? null : RequestNamespace.current().value(),
                protection.latest().map(survey -> survey.status(RequestNamespace.current(),
                        accounts.stream().mapToLong(AccountUsage::containers).sum())).orElse(null));
    }

    private static StatusAnswer.Warning toWarning(AlarmNotice notice) {
        Alarm alarm = notice.alarm();
        return new StatusAnswer.Warning(alarm.subject(), alarm.message(), alarm.since(), alarm.times(),
                notice.severity().toString(), notice.effect(), notice.remedy(), notice.cause(), notice.link());
    }

    static TargetState stateOf(TargetAdministration.TargetDescription target, boolean alarmed,
            Optional<Instant> silentSince) {
        if (alarmed) {
            return TargetState.ALARM;
        }
        if (silentSince.isPresent()) {
            return TargetState.UNRESPONSIVE;
        }
        if (target.evacuationText().isPresent()) {
            return TargetState.BEING_EMPTIED;
        }
        return target.readOnly() ? TargetState.READ_ONLY : TargetState.IN_SERVICE;
    }

    private Target toTargetStatus(TargetAdministration.TargetDescription target, Optional<TierStatistics.Count> count,
            Map<String, Moves> today,
            List<AlarmNotice> alarms) {
        String name = target.record().name();
        BackupSchedule.BackupTimes backup = backups.backupTimes(name);
        Optional<TargetTotals> there = count.map(counted -> counted.of(name));
        Moves moved = MeteredTransitions.totalFor(today, name);
        boolean alarmed = alarms.stream().anyMatch(notice -> notice.alarm().about().equals(AlarmKind.TARGET.of(name)));
        return new Target(name, there.map(TargetTotals::objects).orElse(null),
                there.map(TargetTotals::bytes).orElse(null), there.map(TargetTotals::bytesOnlyThere).orElse(null),
                moved.moved(), moved.bytes(),
                moved.givenUp(),
                there.map(TargetTotals::moving).orElse(null), there.map(TargetTotals::releasing).orElse(null),
                stateOf(target, alarmed, engine.watch().unresponsiveSince(name)), target.owner(),
                // Ignore backups dated in the future by a wrong clock; the next backup follows soon.
                backup.last().filter(at -> !at.isAfter(clock.instant()))
                        .or(() -> there.flatMap(TargetTotals::backup).filter(at -> !at.isAfter(clock.instant())))
                        .orElse(null),
                backup.next(), there.map(TargetTotals::shredded).orElse(null),
                there.map(TargetTotals::deadBytes).orElse(null),
                target.rest().map(Targets.MovePause::until).orElse(null), backups.lastCheck(name).orElse(null),
                windowOpens(name).orElse(null));
    }

    private Optional<Instant> windowOpens(String target) {
        Instant now = clock.instant();
        return policies.inForce().stream().map(PolicyVersion::policy)
                .filter(policy -> policy.targets().anyMatch(target::equals))
                .map(policy -> policy.window().nextOpenTime(now)).filter(now::isBefore).min(Comparator.naturalOrder());
    }
}
