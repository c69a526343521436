package io.spillway.notifications.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;

/** Groups alarms by cause, and delays their start and end so that flapping is one incident. */
final class Causes {
    /** Longer than an election or a quick restart. */
    private static final Duration RAISE_AFTER = Duration.ofSeconds(30);
    private static final Duration RESOLVE_AFTER = Duration.ofMinutes(5);
    /** Alarms live in memory, so a new leader needs time to find them again. */
    private static final Duration REDISCOVERY = Duration.ofMinutes(15);
    /** Keeps a channel's state within one log entry. */
    private static final int MAX_REPORTED = 100;

    private final Map<String, ObservedAlarm> seen = new LinkedHashMap<>();
    private final Set<String> ended = new HashSet<>();
    private Instant firstCheckTime = Instant.MAX;
    private Instant now = Instant.EPOCH;

    /** @param changed when the alarm got its present severity */
    private record ObservedAlarm(AlarmNotice alarm, Instant first, Instant changed, Instant last) {}

    /** Damage hits objects by the thousand, and their alarms change subject as they are grouped. */
    static String causeNameOf(AlarmNotice notice) {
        return notice.alarm().kind() == AlarmKind.OBJECT ? "objects" : AlertMessage.line(notice.alarm().subject(), 150);
    }

    void observe(List<AlarmNotice> alarms, Set<String> reported, Instant time) {
        now = time;
        firstCheckTime = firstCheckTime.isAfter(now) ? now : firstCheckTime;
        for (AlarmNotice alarm : alarms) {
            seen.merge(causeNameOf(alarm), new ObservedAlarm(alarm, now, now, now),
                    (old, _) -> new ObservedAlarm(alarm, old.first(),
                            old.alarm().severity() == alarm.severity() ? old.changed() : now, now));
        }
        ended.addAll(seen.keySet());
        seen.values().removeIf(cause -> !now.isBefore(cause.last().plus(RESOLVE_AFTER)));
        if (!now.isBefore(firstCheckTime.plus(REDISCOVERY))) {
            ended.addAll(reported);
        }
        ended.retainAll(reported);
        ended.removeAll(seen.keySet());
    }

    /**
     * Returns the causes that are new to a channel, or have become critical since it was told. Once one of them is
     * due, younger ones join its message: they are usually its consequences.
     */
    List<AlarmNotice> raised(DeliveryLog.Entry sent) {
        List<ObservedAlarm> fresh = seen.values().stream()
                .filter(cause -> !sent.reported().contains(causeNameOf(cause.alarm()))
                        || isCritical(cause) && !sent.critical().contains(causeNameOf(cause.alarm())))
                .filter(cause -> isDue(cause, sent) || cause.last().equals(now)).toList();
        List<ObservedAlarm> admitted = withinLimit(fresh, sent);
        return admitted.stream().anyMatch(cause -> isDue(cause, sent))
                ? admitted.stream().map(ObservedAlarm::alarm).toList()
                : List.of();
    }

    /** Sorts the worst first. Beyond the limit, one of each kind is admitted, so that a flood hides no other fault. */
    private List<ObservedAlarm> withinLimit(List<ObservedAlarm> fresh, DeliveryLog.Entry sent) {
        Set<AlarmKind> kinds = sent.reported().stream().flatMap(name -> Stream.ofNullable(seen.get(name)))
                .map(cause -> cause.alarm().alarm().kind()).collect(Collectors.toCollection(HashSet::new));
        List<ObservedAlarm> admitted = new ArrayList<>();
        for (ObservedAlarm cause : fresh.stream().sorted(Comparator.comparing(one -> one.alarm().severity()))
                .toList()) {
            if (kinds.add(cause.alarm().alarm().kind()) || sent.reported().size() + admitted.size() < MAX_REPORTED
                    || sent.reported().contains(causeNameOf(cause.alarm()))) {
                admitted.add(cause);
            }
        }
        return admitted;
    }

    private static boolean isDue(ObservedAlarm cause, DeliveryLog.Entry sent) {
        Instant since = sent.reported().contains(causeNameOf(cause.alarm())) ? cause.changed() : cause.first();
        return !cause.last().isBefore(since.plus(RAISE_AFTER));
    }

    private static boolean isCritical(ObservedAlarm cause) {
        return cause.alarm().severity() == AlarmNotice.Severity.CRITICAL;
    }

    /** Whether a cause has been only a warning for so long that a rise is a new incident. */
    boolean isEased(String name) {
        ObservedAlarm cause = seen.get(name);
        return cause != null && !isCritical(cause) && !cause.last().isBefore(cause.changed().plus(RAISE_AFTER));
    }

    List<String> resolved(Set<String> reported) {
        // While a node does not report its alarms, any alarm may still hold there, so none is resolved.
        return seen.values().stream().anyMatch(cause -> cause.alarm().alarm().kind() == AlarmKind.ALARMS_UNKNOWN)
                ? List.of()
                : reported.stream().filter(ended::contains).sorted().toList();
    }

    void reset() {
        seen.clear();
        ended.clear();
        firstCheckTime = Instant.MAX;
    }
}
