package io.spillway.notifications.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;

/** Groups alarms by cause, and delays their start and end so that flapping is one incident. */
final class Causes {
    /** Longer than an election or a quick restart. */
    private static final Duration RAISE_AFTER = Duration.ofSeconds(30);
    private static final Duration RESOLVE_AFTER = Duration.ofMinutes(5);
    /** Alarms live in memory, so a new leader needs time to find them again. */
    private static final Duration REDISCOVERY = Duration.ofMinutes(15);

    private final Map<String, ObservedAlarm> seen = new LinkedHashMap<>();
    private final Set<String> ended = new HashSet<>();
    private Instant firstCheckTime = Instant.MAX;
    private Instant now = Instant.EPOCH;

    private record ObservedAlarm(AlarmNotice alarm, Instant first, Instant last) {}

    /** Damage hits objects by the thousand, and their alarms change subject as they are grouped. */
    static String causeNameOf(AlarmNotice notice) {
        return notice.alarm().kind() == AlarmKind.OBJECT ? "objects" : AlertMessage.line(notice.alarm().subject(), 150);
    }

    void observe(List<AlarmNotice> alarms, Set<String> reported, Instant time) {
        now = time;
        firstCheckTime = firstCheckTime.isAfter(now) ? now : firstCheckTime;
        for (AlarmNotice alarm : alarms) {
            seen.merge(causeNameOf(alarm), new ObservedAlarm(alarm, now, now),
                    (old, _) -> new ObservedAlarm(alarm, old.first(),
                            now));
        }
        ended.addAll(seen.keySet());
        seen.values().removeIf(cause -> !now.isBefore(cause.last().plus(RESOLVE_AFTER)));
        if (!now.isBefore(firstCheckTime.plus(REDISCOVERY))) {
            ended.addAll(reported);
        }
        ended.retainAll(reported);
        ended.removeAll(seen.keySet());
    }

    /** Once one cause is due, younger ones join its message: they are usually its consequences. */
    List<AlarmNotice> raised(Set<String> reported) {
        List<ObservedAlarm> fresh = seen.values().stream()
                .filter(cause -> !reported.contains(causeNameOf(cause.alarm())))
                .filter(cause -> isDue(cause) || cause.last().equals(now)).toList();
        return fresh.stream().anyMatch(Causes::isDue)
                ? fresh.stream().map(ObservedAlarm::alarm).sorted(Comparator.comparing(AlarmNotice::severity)).toList()
                : List.of();
    }

    private static boolean isDue(ObservedAlarm cause) {
        return !cause.last().isBefore(cause.first().plus(RAISE_AFTER));
    }

    List<String> resolved(Set<String> reported) {
        return reported.stream().filter(ended::contains).sorted().toList();
    }

    void reset() {
        seen.clear();
        ended.clear();
        firstCheckTime = Instant.MAX;
    }
}
