package io.spillway.tiering.alarm;

import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKeyStore.SavedCopy;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.status.ServiceAlarms;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.admin.TargetAdministration;

/** The one list of alarms that the status shows and alerts send. */
public record ActiveAlarms(TieringEngine engine, TargetAdministration targets, AccountKeys keys, Clock clock) {
    /** Lists the active alarms, the most severe first. */
    public List<AlarmNotice> list(ClusterStatus status, Optional<TierStatistics.Count> count) {
        List<Alarm> alarms = collectAlarms(status, count);
        Set<String> failing = alarms.stream().flatMap(alarm -> target(alarm).stream()).collect(Collectors.toSet());
        return alarms.stream()
                .map(alarm -> target(alarm)
                        .map(name -> outageNotice(alarm, count.map(counted -> countUnreadable(counted, name, failing))))
                        .orElseGet(() -> AlarmNotice.of(alarm)))
                .sorted(Comparator.comparing(AlarmNotice::severity)).toList();
    }

    /** The target whose outage an alarm reports. A pair is paused as soon as one member fails, so it is left out. */
    public static Optional<String> target(Alarm alarm) {
        return Optional.of(alarm.about()).filter(subject -> subject.kind() == AlarmKind.TARGET)
                .map(subject -> subject.names().getFirst())
                .filter(name -> TargetRecords.members(name).size() == 1);
    }

    /** The objects of a target that have no copy here or in a working target. */
    private static long countUnreadable(TierStatistics.Count count, String target, Set<String> failing) {
        return count.targets().entrySet().stream().filter(held -> {
            List<String> members = TargetRecords.members(held.getKey());
            return members.contains(target) && failing.containsAll(members);
        }).mapToLong(held -> held.getValue().objects() - held.getValue().releasing()).sum();
    }

    private AlarmNotice outageNotice(Alarm alarm, Optional<Long> stranded) {
        boolean unreachable = alarm.unreachable();
        if (!unreachable && target(alarm).filter(targets.timelines()::isFenced).isPresent()) {
            // The target is readable, and its timeline's alarm has the remedy.
            return AlarmNotice.of(alarm).withSeverityAndEffect(AlarmNotice.Severity.WARNING,
                    alarm.subject() + " is fenced: moves and backups wait");
        }
        String state = alarm.subject() + (unreachable ? " is unreachable: " : " fails requests: ");
        String objects = stranded.map(number -> Plural.count(number, "object")).orElse("its objects");
        return stranded.equals(Optional.of(0L))
                ? AlarmNotice.of(alarm).withSeverityAndEffect(AlarmNotice.Severity.WARNING,
                        state + "moves and backups wait")
                : AlarmNotice.of(alarm).withSeverityAndEffect(AlarmNotice.Severity.CRITICAL,
                        state + objects + (unreachable ? " cannot be read" : " may be unreadable"));
    }

    private List<Alarm> collectAlarms(ClusterStatus status, Optional<TierStatistics.Count> count) {
        ServiceAlarms.updateAlarms(status, engine.alarmBook());
        List<Alarm> derived = Stream.of(recoveryKeyAlarms(), masterKeyAlarms(), targets.timelines().alarms().stream(),
                count.stream().filter(counted -> counted.lostObjects() > 0).map(ActiveAlarms::lostObjectsAlarm))
                .flatMap(alarms -> alarms).toList();
        return engine.alarmCollector().collect(
                Stream.concat(engine.alarmBook().sinceFirstSeen(derived).stream(), status.damages().stream()).toList());
    }

    /** Returns the alarms that only this node can derive, for the root's leader to collect. */
    public List<Alarm> ofThisNode(ClusterView view) {
        return Stream.of(masterKeyAlarms(), targets.timelines().alarms().stream(), view.nodeAlarms().stream())
                .flatMap(alarms -> alarms).toList();
    }

    private Stream<Alarm> masterKeyAlarms() {
        if (keys.master().isStoredAsConfigured()) {
            return Stream.empty();
        }
        return Stream.of(new Alarm(AlarmKind.MASTER_KEY.of(), keys.master().configuredVaultKey()
                .map(name -> "It is not wrapped by the Vault key " + name + " yet. Run")
                .orElse("Vault wraps it, but encryption.vault.master-key is unset. Set that, or store the key"
                        + " as plaintext")
                + ": spillway key master rotate", clock.instant(), 1));
    }

    private Stream<Alarm> recoveryKeyAlarms() {
        if (keys.dependsOnMasterKey() && !targets.list().isEmpty()) {
            return Stream.of(new Alarm(AlarmKind.RECOVERY_KEY.of(),
                    "There is none, so restoring objects with server-side encryption needs a copy of master.key."
                            + " The local copies stay of each account that has such objects. Create a recovery key, and"
                            + " confirm it: spillway key recovery rotate, then spillway key recovery check",
                    clock.instant(), 1));
        }
        List<String> waiting = targets.list().stream().filter(targets::awaitsRecoveryKey)
                .map(target -> target.record().name()).toList();
        String effect = waiting.isEmpty()
                ? ""
                : " Until then, local copies stay and offloads wait for target " + String.join(", ", waiting) + ".";
        return keys.recoveryKey().current().filter(recovery -> recovery.confirmed().isEmpty()
                && (keys.recoveryKey().savedCopy() == SavedCopy.NONE || !waiting.isEmpty())).stream()
                .map(recovery -> new Alarm(AlarmKind.RECOVERY_KEY.of(),
                        "It has not been confirmed. If this node is lost, its encrypted objects are lost"
                                + " without it." + effect + " Store it away from this site, and confirm that copy:"
                                + " spillway key recovery check. If you have no copy:"
                                + " spillway key recovery rotate",
                        recovery.made(), 1));
    }

    private static Alarm lostObjectsAlarm(TierStatistics.Count count) {
        return new Alarm(AlarmKind.LOST_OBJECTS.of(),
                ("the bytes of %,d objects (%s) were lost with the former node; spillway object lost"
                        + " names them. If its disks still exist, bring them back first. Otherwise put the objects"
                        + " again, or delete them")
                        .formatted(count.lostObjects(), new DataSize(count.lostBytes())),
                count.at(), 1);
    }
}
