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

/** What came of a proposal. */
public sealed interface Outcome {
    /** The command was applied and is durable. */
    sealed interface Applied extends Outcome {}

    /** There is nothing more to tell. */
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
     * What was removed for good; empty if there was nothing.
     *
     * @param marker whether it was a delete marker
     */
    record Deleted(Optional<VersionId> version, boolean marker) implements Applied {}

    /** A delete marker was made, which clients know by this id. */
    record Marked(VersionId publicId) implements Applied {}

    record Created(ContainerEntry container) implements Applied {}

    /** The intents for which a command did what it says, and when; it passed the others over. */
    record Taken(List<IntentId> intents, Instant at) implements Applied {
        public Taken {
            intents = List.copyOf(intents);
        }
    }

    /** How many versions a command has moved. */
    record Moved(long versions) implements Applied {}

    /** How many versions have expired, and how many the brake holds. */
    record Expired(long expired, long waiting) implements Applied {}

    /** Expired versions that are back. */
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

    /** Notes whose bytes nobody else needs. */
    record LastShares(List<Long> notes) implements Applied {
        public LastShares {
            notes = List.copyOf(notes);
        }
    }

    record Advanced(Advance advance) implements Applied {}

    /** Where a container stands that takes its changes from another site. */
    record Stands(Section.Standing standing) implements Applied {}

    /**
     * The version of a policy that has the proposed text.
     *
     * @param registered when it was first proposed, in whole milliseconds
     */
    record Registered(long number, Instant registered) implements Applied {}

    /** A number that was not drawn before. */
    record Drawn(long number) implements Applied {}

    /** The command was not applied and never will be; nothing has changed. */
    record Refused(Refusal refusal) implements Outcome {}

    /** No answer came. The command may have been applied, or may yet be. */
    record Unknown(String reason) implements Outcome {}

    /** What was applied; anything else is thrown as what it means to a caller who named nothing wrong. */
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
     * What was applied to a key, an account, a target or a policy.
     *
     * @param thing its kind and name
     * @param done what was to be done to it: {@code changed}
     * @throws IllegalArgumentException if this cannot be done as long as the thing is as it is
     * @throws ChangeFailedException if it can be tried again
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
                    + done + "; look at it, and try again if it was not (" + reason + ")");
        };
    }
}
