package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;

/**
 * The versions that were current at a moment, in a range of keys. The lists are empty unless the moment is covered.
 *
 * @param gone the keys whose version of that moment no longer exists
 * @param maybeDeleted the keys of those versions that a delete marker, since removed, may have hidden
 * @param next the last key that was looked at; empty at the end of the range
 */
public record PastVersions(Reach reach, List<ObjectVersion> versions, List<ObjectKey> gone,
        List<ObjectKey> maybeDeleted, Optional<String> next) {
    /** Names the source from which a bucket's earlier state is read. */
    public enum Source {
        HISTORY,
        /** The bucket has no history, but it has lost no version since the earliest moment. */
        VERSIONS,
        NONE,
        /** A secondary site lags, so it cannot tell whether it has all changes up to a moment. */
        REPLICA
    }

    /**
     * How far back a bucket can be read.
     *
     * @param ambiguous whether the clock was wrong around the moment that was asked for
     */
    public record Reach(Source source, Instant earliest, boolean ambiguous) {
        public boolean covers(Instant moment) {
            return (source == Source.HISTORY || source == Source.VERSIONS) && !moment.isBefore(earliest);
        }
    }
}
