package io.spillway.tier.targets;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;

/** Reserves part of each target's disk for backups, and raises an alarm while uploads do not fit beside it. */
final class FreeSpaceReserve {
    /** A folder target reserves a twentieth of its disk for backups. */
    private static final int RESERVE_DIVISOR = 20;
    private static final long MAX_RESERVED_BYTES = 1L << 30;

    private final AlarmBook alarms;
    /** The size of the largest rejected batch, for each target that is short of space. */
    private final Map<String, Long> largestRejected = new ConcurrentHashMap<>();

    FreeSpaceReserve(AlarmBook alarms) {
        this.alarms = alarms;
    }

    boolean hasFreeSpace(Target target, CloudStore.Room room, long bytes) {
        long reserved = Math.min(MAX_RESERVED_BYTES, room.total() / RESERVE_DIVISOR);
        AlarmSubject subject = AlarmKind.TARGET_FULL.of(target.name());
        Long lacking = largestRejected.get(target.name());
        boolean fits = room.free() - bytes >= reserved;
        if (!fits) {
            largestRejected.merge(target.name(), bytes, Math::max);
            if (lacking == null) {
                alarms.raise(subject,
                        ("is short: what is left of its disk (%d MiB) is reserved for backups. Objects wait"
                                + " here. Free some space there, or let their policy name another target")
                                .formatted(room.free() >> 20));
            }
            // Require extra space before clearing the alarm, so that it does not flap.
        } else if (lacking != null && room.free() - lacking >= reserved + reserved / 4) {
            largestRejected.remove(target.name());
            alarms.clear(subject);
        }
        return fits;
    }

    /** Drops the state and alarm of a removed target. */
    void remove(String name) {
        if (largestRejected.remove(name) != null) {
            alarms.clear(AlarmKind.TARGET_FULL.of(name));
        }
    }
}
