package io.spillway.cluster.api.alarm;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * A condition that needs an operator's attention.
 *
 * @param about what the alarm concerns, such as {@code target b2-archive}; a subject has one alarm at a time
 * @param message the cause and the remedy
 * @param since when the alarm was first raised
 * @param times how often it has been raised since then
 * @param unreachable whether the subject is a target that does not respond, as opposed to one that refuses requests
 * @param damagedSource the target whose damaged data keeps the subject from moving, if that is the cause
 */
public record Alarm(AlarmSubject about, String message, Instant since, long times, boolean unreachable,
        @Nullable String damagedSource) {
    public Alarm(AlarmSubject about, String message, Instant since, long times) {
        this(about, message, since, times, false, null);
    }

    public AlarmKind kind() {
        return about.kind();
    }

    /** Returns the subject as users read and match it. */
    public String subject() {
        return about.toString();
    }
}
