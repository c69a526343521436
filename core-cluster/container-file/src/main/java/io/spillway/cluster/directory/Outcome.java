package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ChangeFailedException;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;

/** The result of a proposal. */
public sealed interface Outcome {
    /** The command was applied and is durable. */
    sealed interface Applied extends Outcome {}

    /** The command succeeded and has no result value. */
    record Done() implements Applied {}

    /**
     * A version was written.
     *
     * @param modified the time of the commit, in whole milliseconds
     * @param publicId as {@link ObjectStat#publicId}
     */
    record Written(VersionId version, Instant modified, Optional<VersionId> publicId) implements Applied {}

    /** The result for each object of a batch, in the command's order: {@link Written} or {@link Refused}. */
    record Each(List<Outcome> outcomes) implements Applied {
        public Each {
            outcomes = List.copyOf(outcomes);
        }
    }

    /** A part was stored. */
    record PartStored(Instant modified) implements Applied {}

    /**
     * The version that was permanently deleted, if any.
     *
     * @param marker whether it was a delete marker
     */
    record Deleted(Optional<VersionId> version, boolean marker) implements Applied {}

    /** A delete marker was made, which clients know by this id. */
    record Marked(VersionId publicId) implements Applied {}

    record Created(ContainerEntry container) implements Applied {}

    /** The intents that a command was applied to, and when. It skipped the others. */
    record Taken(List<IntentId> intents, Instant at) implements Applied {
        public Taken {
            intents = List.copyOf(intents);
        }
    }

    /** How many versions a command has moved. */
    record Moved(long versions) implements Applied {}

    /** The numbers of versions that expired, and that the expiry brake is holding back. */
    record Expired(long expired, long waiting) implements Applied {}

    /** The expired versions that were restored. */
    record BroughtBack(List<VersionId> versions) implements Applied {
        public BroughtBack {
            versions = List.copyOf(versions);
        }
    }

    record RolledBack(List<History.Step> steps) implements Applied {
        public RolledBack {
            steps = List.copyOf(steps);
        }
    }

    /** A file that was to be created exists, and is closed. */
    record Closed() implements Applied {}

    /** The garbage notes that hold the last reference to their remote objects. */
    record LastShares(List<Long> notes) implements Applied {
        public LastShares {
            notes = List.copyOf(notes);
        }
    }

    record Advanced(Advance advance) implements Applied {}

    /** The replication position of a site replica. */
    record Stands(Section.Standing standing) implements Applied {}

    /**
     * The version of a policy that has the proposed text.
     *
     * @param registered when it was first proposed, in whole milliseconds
     */
    record Registered(long number, Instant registered) implements Applied {}

    /** A newly allocated, unique number. */
    record Drawn(long number) implements Applied {}

    /** The command was not applied and never will be; nothing has changed. */
    record Refused(Refusal refusal) implements Outcome {}

    /** No answer came. The command may have been applied, or may yet be. */
    record Unknown(String reason) implements Outcome {}

    /** Returns the applied result, or throws a refusal or unknown outcome as a server-side error. */
    default Applied applied() throws ObjectStoreException {
        return switch (this) {
            case Applied applied -> applied;
            case Unknown(String reason) -> throw new ObjectStoreException.OutcomeUnknown(reason);
            case Refused(Refusal.LevelTooLow(int level)) ->
                throw new ObjectStoreException.UpgradeUnfinished("this change", level);
            case Refused(Refusal.Damaged(String reason)) -> throw new ObjectStoreException.Damaged(reason);
            case Refused(Refusal refusal) -> throw new ObjectStoreException.Unavailable(
                    "the metadata store refused: " + refusal.reason(), Duration.ofSeconds(5));
        };
    }

    /**
     * Returns the applied result of a change to a key, account, target or policy.
     *
     * @param thing its kind and name
     * @param done the action as a past participle, such as {@code changed}
     * @throws IllegalArgumentException if its current state forbids the change
     * @throws ChangeFailedException if the change can be retried
     */
    default Applied appliedTo(String thing, String done) {
        return switch (this) {
            case Applied applied -> applied;
            case Refused(Refusal refusal) -> {
                String message = thing + " was not " + done + ": " + refusal.reason();
                throw switch (refusal) {
                    case Refusal.Busy _,Refusal.NoRoom _,Refusal.Damaged _,Refusal.Defect _ ->
                        new ChangeFailedException(message);
                    case Refusal _ -> new IllegalArgumentException(message);
                };
            }
            case Unknown(String reason) -> throw new ChangeFailedException("it is not known whether " + thing + " was "
                    + done + "; check its state, and try again if it was not (" + reason + ")");
        };
    }
}
