package io.spillway.cluster.directory.container.site;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.StreamCommand.GoBack;
import io.spillway.cluster.directory.StreamCommand.StartWriting;
import io.spillway.cluster.directory.StreamCommand.StopWriting;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.DeferredSections;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.PeerProgressTable;
import io.spillway.cluster.directory.container.change.ReplicationProgressRow;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.move.IntentTransitions;
import io.spillway.cluster.directory.container.object.Listings;
import io.spillway.cluster.directory.container.policy.ReviewTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;

/** Changes a container's role in site replication: demotion, the rewind of a former primary, and promotion. */
public final class RoleCommands {
    private static final int PAGE_SIZE = 500;

    private RoleCommands() {}

    /** Demotes the container to a site replica at its current position. */
    public static Outcome demote(Transaction tx, StopWriting command) {
        Header header = tx.header();
        if (header.state == Header.State.OPEN) {
            IntentTransitions.abandonAll(tx, "another site takes the writes now", command.graces());
            header.state = Header.State.FOLLOWING;
            ReplicatedHistory.demote(tx);
            PeerProgressTable.clear(tx);
            FollowerTable.removeFollower(tx, Section.SINCE_FAILOVER_FOLLOWER);
            // The other site may have been the primary for days, so only its sections tell how complete this one is.
            new ReplicationProgressRow(header.lastChange, true, null, 0, 0).store(tx);
        }
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header));
    }

    /**
     * Rewinds to the position of the failover. Later versions are set aside, and each changed slot awaits the primary's
     * content. At position 0 everything is set aside, and the primary sends all slots anyway.
     */
    public static Outcome rewind(Transaction tx, GoBack command) {
        Header header = tx.header();
        long to = command.position();
        if (header.state != Header.State.FOLLOWING || to > header.lastChange) {
            return new Outcome.Refused(new Refusal.WriteMismatch("the container is not ahead of position " + to));
        }
        if (SectionApplier.isFrozen(tx)) {
            return new Outcome.Refused(new Refusal.WriteMismatch("the copy here stays as it is"));
        }
        if (to > 0 && !FollowerTable.isKeptFrom(tx.file(), to)) {
            return new Outcome.Refused(new Refusal.WriteMismatch(
                    "its changes since position " + to
                            + " are no longer known, so what they left behind cannot be told"));
        }
        List<Change> changes = ChangeTable.listAfter(tx.file(), to, Integer.MAX_VALUE);
        DivergentTable.saveChanges(tx, to, changes);
        if (to == 0) {
            allVersions(tx).filter(VersionRow::isMarker).forEach(row -> VersionWriter.delete(tx, row));
            VersionRetirement.setAsideDivergent(tx, allVersions(tx).iterator());
        } else {
            setAsideChanged(tx, slotsOf(changes), to);
        }
        ReplicatedHistory.rewind(tx, to);
        header.lastChange = to;
        header.lastCountedChange = Math.min(header.lastCountedChange, to - 1);
        EpochTable.replaceEpochs(tx.file(),
                EpochTable.allEpochs(tx.file()).stream().filter(epoch -> epoch.first() <= Math.max(to, 1)).toList());
        ChangeTable.truncateAfter(tx, to);
        PeerProgressTable.clear(tx);
        new ReplicationProgressRow(to, true, null, ReplicationProgressRow.countLate(tx.file()),
                ReplicationProgressRow.load(tx.file()).complete())
                .store(tx);
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header));
    }

    private static Set<SlotKey> slotsOf(List<Change> changes) {
        Set<SlotKey> places = new LinkedHashSet<>();
        changes.forEach(change -> change.slot().map(SlotKey::of).ifPresent(places::add));
        return places;
    }

    private static void setAsideChanged(Transaction tx, Set<SlotKey> places, long since) {
        List<VersionRow> divergent = new ArrayList<>();
        for (SlotKey place : places) {
            ReplicationProgressRow.markLate(tx, place.key(), place.slot(), "it was changed at both sites");
            VersionTable.findRow(tx.file(), place.key(), place.slot()).filter(row -> row.value().stamp() > since)
                    .ifPresent(row -> {
                        if (row.isMarker()) {
                            VersionWriter.delete(tx, row);
                        } else {
                            divergent.add(row);
                        }
                    });
        }
        VersionRetirement.setAsideDivergent(tx, divergent);
        places.forEach(place -> VersionWriter.resolveCurrent(tx, place.key()));
    }

    /** Reads all versions and delete markers, a page at a time. */
    private static Stream<VersionRow> allVersions(Transaction tx) {
        return Stream
                .iterate(Listings.listVersionsAfter(tx.file(), Optional.empty(), PAGE_SIZE), page -> !page.isEmpty(),
                        page -> Listings.listVersionsAfter(tx.file(),
                                Optional.of(Listings.listingPositionOf(page.getLast())), PAGE_SIZE))
                .flatMap(List::stream);
    }

    /**
     * Promotes the container to primary in a new epoch. Positions continue after the highest stamp received, so that a
     * new write is its key's newest.
     */
    public static Outcome promote(Transaction tx, StartWriting command) {
        Header header = tx.header();
        List<Epoch> epochs = EpochTable.allEpochs(tx.file());
        if (header.state != Header.State.FOLLOWING) {
            return header.state == Header.State.OPEN && epochs.getLast().site().equals(command.site())
                    ? new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header))
                    : new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        header.state = Header.State.OPEN;
        DeferredSections.discard(tx);
        ReplicatedHistory.promote(tx);
        VersionGaps.notePromotion(tx);
        // What the other site has imported is older than this site's last policy run, so the next run has to be a
        // full one.
        ReviewTable.clear(tx.file());
        EpochTable.nextEpoch(tx.file(), new Epoch(Math.max(command.epoch(), epochs.getLast().number() + 1),
                command.site(), header.lastChange + 1));
        Set<String> followers = NotificationTable.load(tx.file()).stream().map(NotificationRule::followerName)
                .collect(Collectors.toCollection(TreeSet::new));
        command.follower().ifPresent(followers::add);
        FollowerTable.followers(tx.file()).stream().map(FollowerTable.Follower::name)
                .filter(name -> name.startsWith(Origin.FUNCTION_PREFIX)).forEach(followers::add);
        followers.forEach(follower -> {
            FollowerTable.removeFollower(tx, follower);
            FollowerTable.addFollower(tx, follower);
        });
        // Each site marks its existing divergent versions as earlier, so this follower covers only the new failover.
        ExpiryBatchTable.markEarlierDivergence(tx);
        FollowerTable.removeFollower(tx, Section.SINCE_FAILOVER_FOLLOWER);
        if (command.follower().isPresent()) {
            FollowerTable.addFollower(tx, Section.SINCE_FAILOVER_FOLLOWER);
        }
        // The former primary may reference any pack known here, until it reports otherwise.
        command.follower().filter(_ -> PackTable.hasPacks(tx.file()))
                .ifPresent(follower -> FollowerTable.markReferencing(tx, follower));
        // The former primary may have used positions beyond those replicated, so they are skipped.
        header.lastChange = Math.max(header.lastChange, ReplicationProgressRow.load(tx.file()).highestStamp());
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header));
    }
}
