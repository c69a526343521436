package io.spillway.cluster.directory.container.site;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.ReplicationProgressRow;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Answers the {@link SiteReads} from a container's file. */
public interface FileSiteReads extends SiteReads {
    Database file();

    @Override
    default Feed<Change> changes(String follower, long after, int limit) {
        return ChangeTable.read(file(), follower, after, limit);
    }

    @Override
    default boolean isFollower(String name) {
        return FollowerTable.followers(file()).stream().anyMatch(each -> each.name().equals(name));
    }

    @Override
    default boolean isDropped(String follower) {
        return FollowerTable.followers(file()).stream()
                .anyMatch(each -> each.name().equals(follower) && each.dropped());
    }

    @Override
    default boolean isPointing(String follower) {
        return FollowerTable.followers(file()).stream()
                .anyMatch(each -> each.name().equals(follower) && each.points());
    }

    @Override
    default boolean isUnread(String follower) {
        return FollowerTable.hasUnreadChanges(file(), follower);
    }

    @Override
    default boolean keepsCopy(String follower) {
        return FollowerTable.hasFrozenReplica(file(), follower);
    }

    @Override
    default List<Backlog> backlogs() {
        long last = lastChange();
        return FollowerTable.followers(file()).stream()
                .filter(follower -> !follower.dropped() && follower.position() < last)
                .map(follower -> new Backlog(follower.name(), follower.position(), last - follower.position()))
                .sorted(Comparator.comparingLong(Backlog::position)).toList();
    }

    @Override
    default long lastChange() {
        return Header.load(file()).lastChange;
    }

    @Override
    default Optional<Section> section(Section.Ask ask) {
        return SectionBuilder.buildNext(file(), ask);
    }

    @Override
    default Rewrites rewrites(long from, long to) {
        return SectionOrder.findRewrites(file(), from, to);
    }

    @Override
    default Section.Standing streamed() {
        return ReplicationProgressRow.progress(file(), Header.load(file()));
    }

    @Override
    default boolean isWriting() {
        return Header.load(file()).state != Header.State.FOLLOWING;
    }

    @Override
    default Section.Check check(Optional<Mark> after, int limit) {
        return SlotDigest.of(file(), after, limit);
    }

    @Override
    default Section.Check check(Section.Stretch stretch) {
        return SlotDigest.of(file(), stretch);
    }

    @Override
    default List<LateSlot> late(Optional<LateSlot> after, int limit) {
        return ReplicationProgressRow.listLate(file(), after, limit);
    }

    @Override
    default Optional<Section.Item.Version> lend(ObjectKey key, VersionId slot) {
        return SlotExporter.exportVersion(file(), key, slot);
    }

    @Override
    default List<Expired> leftBehind(String prefix, Optional<Expiry.Position> after, int limit) {
        return countLeftBehind() == 0 ? List.of() : ExpiredTable.listDivergent(file(), prefix, after, limit);
    }

    @Override
    default long countLeftBehind() {
        return ExpiryBatchTable.countDivergent(file());
    }

    @Override
    default List<DivergentChange> divergentChanges(long after, int limit) {
        return DivergentTable.listAfter(file(), after, limit);
    }

    @Override
    default DivergentChange.Count countDivergentChanges() {
        return DivergentTable.count(file());
    }
}
