package io.spillway.cluster.directory.container.site;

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

/**
 * The queries on the change log, its followers, and site replication. Method names, parameter types and record
 * components are the protocol between nodes.
 */
public interface SiteReads {
    Feed<Change> changes(String follower, long after, int limit);

    boolean isFollower(String name);

    boolean isDropped(String follower);

    boolean isPointing(String follower);

    boolean isUnread(String follower);

    /** Returns whether a follower's replica of this container is frozen. */
    boolean keepsCopy(String follower);

    /** Changes that are kept for a follower. */
    record Backlog(String follower, long position, long changes) {}

    /** Returns the followers with unread changes, slowest first. */
    List<Backlog> backlogs();

    long lastChange();

    /** Returns the next replication batch for the peer site, or empty if the peer is up to date. */
    Optional<Section> section(Section.Ask ask);

    /** Finds the changes between two positions whose slots were written again. From format level 27. */
    Rewrites rewrites(long from, long to);

    /** Returns the replication progress of a site replica. */
    Section.Standing streamed();

    /** Returns whether this site is the container's primary. */
    boolean isWriting();

    /** Summarises up to {@code limit} version slots after a mark, for comparison with the peer site. */
    Section.Check check(Optional<Mark> after, int limit);

    /** Summarises a key range, for comparison with the peer site. */
    Section.Check check(Section.Stretch stretch);

    List<LateSlot> late(Optional<LateSlot> after, int limit);

    /** The object that a slot holds, for a site that lacks it. */
    Optional<Section.Item.Version> lend(ObjectKey key, VersionId slot);

    /** Lists the divergent versions that a failover set aside. */
    List<Expired> leftBehind(String prefix, Optional<Expiry.Position> after, int limit);

    long countLeftBehind();

    List<DivergentChange> divergentChanges(long after, int limit);

    DivergentChange.Count countDivergentChanges();
}
