package io.spillway.cluster.directory;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.history.History;

/**
 * The part of a bucket's history that belongs to the changes of one {@link Section}. Times are in milliseconds.
 *
 * @param keep for how long versions are set aside
 * @param complete whether the primary has logged all of these changes
 * @param caughtUp whether the section ends at the primary's last change. Otherwise its items may show changes whose
 *        events are still to come.
 * @param latest the time of the primary's last event
 * @param activity the counts of the minutes in which the events lie
 * @param purgedBefore present if one of the changes was a purge
 */
public record SectionHistory(long keep, boolean complete, boolean caughtUp, long latest, List<Event> events,
        List<Minute> activity, List<ClockFault> clockFaults, History.Waves waves, Optional<Long> purgedBefore) {
    /** A row of the table {@code history}, without its number, which each site gives itself. */
    @SuppressWarnings("ArrayRecordComponent") // Events are only encoded and stored, never compared.
    public record Event(long time, byte[] key, byte[] version, int kind, long position, Optional<byte[]> before) {}

    /** A row of the table {@code history_activity}. */
    public record Minute(long minute, String origin, long first, long overwrites, long deletes) {}
}
