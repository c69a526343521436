package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.ContainerCommand.Graces;

/** Keeps a bucket's history and its protection, and rolls it back. */
public sealed interface HistoryCommand extends ContainerCommand {
    record ConfigureProtection(ContainerRef container, Duration keep,
            Optional<String> target) implements HistoryCommand {}

    /**
     * Rolls keys back and returns {@link Outcome.RolledBack}. The bucket counts the job's changes.
     */
    record RollBack(ContainerRef container, Instant moment, long position, List<Key> keys,
            Optional<String> job) implements HistoryCommand {
        public RollBack {
            keys = List.copyOf(keys);
        }

        /** @param marker the id of a delete marker, in case a locked version has to be hidden by one */
        public record Key(ObjectKey key, VersionId marker) {}
    }

    /** Deletes one page of the history before a time. Returns {@link Outcome.Moved}, with 0 when nothing is left. */
    record PurgeHistory(ContainerRef container, Instant before) implements HistoryCommand {}

    /** Takes a closed file into use again. */
    record ReopenFile(ContainerRef container, boolean following) implements HistoryCommand {}

    /**
     * Makes a following file for a bucket that was dropped here, and so refuses {@link FileCommand.CreateFile}. A
     * rollback or a failover at the other site can bring such a bucket back. A file that is in use stays as it is.
     */
    record RecreateFile(ContainerRef container, AccountName account, ContainerName name,
            ClusterId site) implements HistoryCommand {}

    /** Moves events back that a fast clock has dated in the future. */
    record CorrectHistoryTimes(ContainerRef container) implements HistoryCommand {}

    /** Remembers a wave of overwrites or deletes. */
    record NoteWave(ContainerRef container, History.OpenWave wave) implements HistoryCommand {}

    /** Closes the recorded wave of overwrites or deletes. Earlier changes do not count towards another wave. */
    record SettleWave(ContainerRef container) implements HistoryCommand {}

    /** Takes or discards writes that a restore has set aside. */
    record SettleLaterWrites(ContainerRef container, List<Long> ids, LaterWrites.Decision decision, Graces graces)
            implements
                HistoryCommand {
        public SettleLaterWrites {
            ids = List.copyOf(ids);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return Optional.of(FormatFeature.LATER_WRITES);
        }
    }

    record SeedProtection(ContainerRef container) implements HistoryCommand {}

    record MarkUnprotected(ContainerRef container, List<VersionId> versions, ProtectionQueue.Standing standing)
            implements
                HistoryCommand {
        public MarkUnprotected {
            versions = List.copyOf(versions);
        }
    }

    /** @param mark of the last logged change if no version waited; otherwise empty */
    record PublishRecoveryPoint(ContainerRef container, Instant point, Optional<Long> mark) implements HistoryCommand {}

    record NoteReleased(ContainerRef container, long batch) implements HistoryCommand {}

    record DropCopies(ContainerRef container, List<Generation> versions, Graces graces) implements HistoryCommand {
        public DropCopies {
            versions = List.copyOf(versions);
        }
    }
}
