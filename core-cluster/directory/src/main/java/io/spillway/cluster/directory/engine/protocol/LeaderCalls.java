package io.spillway.cluster.directory.engine.protocol;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.engine.apply.RootFeed;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.directory.topology.GroupMap.Replica;

/** The calls that a group's leader serves after it has confirmed its leadership. */
public interface LeaderCalls {
    /** The last entry that was applied. */
    long applied() throws IOException;

    /** The leader's name as a member. */
    String name() throws IOException;

    /** @param known the version of an earlier answer of this group */
    Settings settings(ContainerRef bucket, long known) throws IOException;

    /** @param changed empty if the caller has this version */
    record Settings(long version, boolean takesInline, Optional<ContainerSettings.Snapshot> changed) {}

    /** The operations on one bucket in the next entries of the log. */
    Entries entries(ContainerRef bucket, long after) throws IOException;

    record Entries(List<RootFeed.Entry> entries, long reached, boolean last) {}

    void changeMembers(List<Replica> expected, List<Replica> wanted) throws IOException;

    void transferLeadership(Replica to) throws IOException;

    /** Returns the root's changes to {@code directory.db} after an entry, waiting up to {@code wait} for one. */
    RootFeed.Update changes(long after, Duration wait) throws IOException;

    /** Calls {@code Groups.admitNode} on the root's leader. */
    boolean admit(Node node, String replaced) throws IOException;
}
