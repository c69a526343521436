package io.spillway.cluster.directory;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.ContainerCommand.Graces;

/** Keeps the cursors of the change log, and applies what another site has written. */
public sealed interface StreamCommand extends ContainerCommand {
    /** Starts retaining changes for a follower. An existing follower keeps its position. */
    record Follow(ContainerRef container, String follower) implements StreamCommand {}

    record StopFollowing(ContainerRef container, String follower) implements StreamCommand {}

    /**
     * Freezes a follower's replica of this container. It can follow again only after {@link EndCopy}, because following
     * would replicate deletes.
     */
    record KeepCopy(ContainerRef container, String follower) implements StreamCommand {}

    record EndCopy(ContainerRef container, String follower) implements StreamCommand {}

    /** Drops a follower, unless it has acknowledged a change after this position. */
    record DropFollower(ContainerRef container, String follower, long position) implements StreamCommand {}

    record AcknowledgeChanges(ContainerRef container, String follower, long position) implements StreamCommand {}

    /**
     * Acknowledges changes for the peer site, which may reference this site's remote objects. Those stay until the peer
     * has applied the change that drops them.
     *
     * @param points whether the peer references them
     * @param all whether the peer has everything up to this change
     */
    record CarryOut(ContainerRef container, String follower, long position, boolean points, boolean all,
            Graces graces) implements StreamCommand {}

    /**
     * Applies a section from the primary. Returns {@link Outcome.Stands}, even if the section's position does not match
     * and nothing changed.
     *
     * @param arrived the versions whose data was received beforehand
     */
    record TakeSection(ContainerRef container, Section section, List<Arrived> arrived,
            Graces graces) implements StreamCommand {
        public TakeSection {
            arrived = List.copyOf(arrived);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return section.requiredFeature();
        }
    }

    /**
     * A replicated version whose data has been received.
     *
     * @param write the write that stored its metachunks
     * @param unstaged the metachunks that were not staged; all or none
     */
    record Arrived(VersionId version, WriteId write, List<Metachunk> unstaged) {
        public Arrived {
            unstaged = List.copyOf(unstaged);
        }
    }

    /**
     * Fills a slot that still awaits its data, after the site that has the data returns.
     *
     * @param arrived the data, unless it is in the item
     */
    record TakeLate(ContainerRef container, Section.Item.Version version, List<Arrived> arrived,
            Graces graces) implements StreamCommand {
        public TakeLate {
            arrived = List.copyOf(arrived);
        }
    }

    /** Demotes the container to a site replica. Returns {@link Outcome.Stands}. */
    record StopWriting(ContainerRef container, Graces graces) implements StreamCommand {}

    /**
     * Promotes the container to primary. Returns {@link Outcome.Stands}.
     *
     * @param epoch the new epoch, which is raised if the container has already seen it
     * @param follower a follower for which all new changes are retained
     */
    record StartWriting(ContainerRef container, long epoch, ClusterId site,
            Optional<String> follower) implements StreamCommand {}

    /** Rewinds the container to the position at which the peer site became primary. Returns {@link Outcome.Stands}. */
    record GoBack(ContainerRef container, long position) implements StreamCommand {}

    /** Repeats at the primary what a former primary had not replicated. It weakens no version's lock. */
    record ApplyDivergent(ContainerRef container, DivergentChange change, DivergentChange.Scope scope,
            Graces graces) implements StreamCommand {}

    /** Marks the locks of divergent changes as merged, or forgets the changes altogether. */
    record SettleDivergent(ContainerRef container, List<Long> ids,
            DivergentChange.Scope scope) implements StreamCommand {}

    /**
     * Permanently deletes divergent versions that an operator has discarded, except locked ones. Returns
     * {@link Outcome.Expired}.
     *
     * @param taken whether the primary now has these versions with their locks
     */
    record DropLeftBehind(ContainerRef container, List<VersionId> versions, boolean taken,
            Graces graces) implements StreamCommand {
        public DropLeftBehind {
            versions = List.copyOf(versions);
        }
    }
}
