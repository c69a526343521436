package io.spillway.replication.site;

import io.spillway.cluster.api.alarm.AlarmSubject;

/** Receives the alarms of replication. */
public interface AlarmSink {
    void raise(AlarmSubject subject, String message);

    /** Clears an alarm; does nothing if it is not raised. */
    void clear(AlarmSubject subject);
}
