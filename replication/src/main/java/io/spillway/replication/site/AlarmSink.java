package io.spillway.replication.site;

/** Receives the alarms of replication. */
public interface AlarmSink {
    void raise(String subject, String message);

    /** All is well again; or was all the time. */
    void clear(String subject);
}
