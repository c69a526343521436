package io.spillway.replication.site;

/** Receives the alarms of replication. */
public interface AlarmSink {
    void raise(String subject, String message);

    /** Clears an alarm; does nothing if it is not raised. */
    void clear(String subject);
}
