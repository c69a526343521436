package io.spillway.cluster.directory.engine.copy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.raft.LogEntries;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeCall;

/**
 * The log that a member would give up by installing a copy. A leader's files hold every committed entry of it. A
 * follower's files may not, so a follower checks this description before it serves as the source of a copy.
 *
 * @param members the names of the group's members, which differ after a removal or a forced quorum
 */
public record DiscardedLog(LogPosition end, Set<String> members) {
    /** Reads a closed log. */
    static DiscardedLog read(Path log) throws IOException {
        return new DiscardedLog(LogEntries.findEnd(log),
                ReplicatedLog.members(log).stream().map(Peer::name).collect(Collectors.toSet()));
    }

    /** Returns empty unless the caller copies from a follower. */
    public static Optional<DiscardedLog> fromParameters(NodeCall call) {
        return call.parameter("log-members").map(members -> new DiscardedLog(
                new LogPosition(Long.parseLong(call.parameter("log-term").orElseThrow()),
                        Long.parseLong(call.parameter("log-index").orElseThrow())),
                Set.of(members.split(",", -1))));
    }

    String toParameters() {
        return "&log-members=" + String.join(",", members) + "&log-term=" + end.term() + "&log-index=" + end.index();
    }

    /** Compares as a Raft election does: an entry after a committed one of a later term can never be committed. */
    public boolean isSupersededBy(LogPosition applied, List<Set<String>> memberSets) {
        return memberSets.contains(members)
                && (applied.term() == end.term() ? applied.index() >= end.index() : applied.term() > end.term());
    }
}
