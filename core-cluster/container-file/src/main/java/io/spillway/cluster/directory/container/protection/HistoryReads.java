package io.spillway.cluster.directory.container.protection;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.PastVersions;

/** The reads behind {@link History} and {@link ProtectionQueue}. Their times are the directory's, in milliseconds. */
public interface HistoryReads {
    History.State historyState(long passed);

    History.Totals historyTotals();

    History.Steps differences(Instant moment, String prefix, Optional<ObjectKey> after, long now, long passed);

    History.Listing listAsOf(Instant moment, String folder, String after, long passed);

    /** Looks at up to {@code limit} keys with a prefix, in all folders. From format level 27. */
    PastVersions versionsAsOf(Instant moment, String prefix, String after, int limit, long passed);

    /** From format level 27. */
    PastVersions versionAsOf(Instant moment, ObjectKey key, long passed);

    List<History.Activity> activity(Instant from, Duration step);

    History.Waves waves();

    boolean isHistoryAhead(long time);

    List<ClockFault> clockFaults();

    History.Changed changedByRollback(String job, long position);

    List<ProtectionQueue.Queued> unprotected(Standing standing, Instant from, Optional<VersionId> after, int limit);

    Optional<ProtectionQueue.Batch> unreleased(Instant before);

    List<VersionId> changedAfter(Instant moment, List<Generation> versions);

    long countLaterWrites();

    List<LaterWrites.LaterWrite> laterWrites(long after, int limit);
}
