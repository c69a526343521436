package io.spillway.cluster.api.alarm;

import java.util.Locale;
import java.util.Set;

/**
 * An alarm as people read it: effect, remedy, cause.
 *
 * @param link the path of the dashboard's page on which to act
 */
public record AlarmNotice(Alarm alarm, Severity severity, String effect, String remedy, String link) {
    /** Worst first. */
    public enum Severity {
        /** Data is unreadable, exposed, or unprotected against a disaster. */
        CRITICAL,
        /** Work waits, costs rise, or a margin has shrunk. */
        WARNING;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static AlarmNotice of(Alarm alarm) {
        return alarm.kind().explain(alarm);
    }

    public AlarmNotice withSeverityAndEffect(Severity measured, String measuredEffect) {
        return new AlarmNotice(alarm, measured, measuredEffect, remedy, link);
    }

    /**
     * Returns the alarm's message prefixed with its subject, except for audit messages, which are complete by
     * themselves.
     */
    public String cause() {
        return Set.of(AlarmKind.ORPHANED_OBJECTS, AlarmKind.FOREIGN_OBJECTS, AlarmKind.OBJECTS_MOVED_AGAIN)
                .contains(alarm.kind())
                        ? alarm.message()
                        : alarm.subject() + ": " + alarm.message();
    }
}
