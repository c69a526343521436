package io.spillway.cluster.directory.topology;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Replica;

/**
 * The state of the replicas, as their nodes reported it at one moment.
 *
 * @param nodes the nodes that responded
 * @param replicas the running replicas, by name
 * @param absent members whose nodes do not have their files
 */
public record GroupSurvey(Set<String> nodes, Map<String, Status> replicas, Set<String> absent) {
    /**
     * @param mayLead false while the replica lacks a file, or its node cannot do a leader's work
     * @param members of a leader whose last change of members is committed; otherwise none
     */
    public record Status(String name, long term, long applied, boolean leads, boolean mayLead, List<Replica> members) {}

    public Optional<Status> of(Replica replica) {
        return Optional.ofNullable(replicas.get(replica.name()));
    }

    public boolean isRunning(Replica replica) {
        return replicas.containsKey(replica.name());
    }

    public Optional<Status> leader(Group group) {
        return group.replicas().stream().flatMap(replica -> of(replica).stream()).filter(Status::leads)
                .max(Comparator.comparingLong(Status::term));
    }

    /** How many more members the group can lose; negative without a quorum. */
    public int tolerableNodeFailures(Group group) {
        return (int) group.members().stream().filter(this::isRunning).count() - group.members().size() / 2 - 1;
    }

    /** The entries that a node lacks in all its groups; a replica that is still opening counts as one. */
    public long entriesBehind(GroupMap map, String node) {
        return map.groups().stream()
                .flatMap(group -> group.findReplicaOnNode(node)
                        .map(own -> isRunning(own) ? entriesBehind(group, own) : 1).stream())
                .mapToLong(Long::longValue).sum();
    }

    /** The entries that a running replica lacks. */
    public long entriesBehind(Group group, Replica replica) {
        return leader(group).flatMap(leader -> of(replica).map(own -> Math.max(0, leader.applied - own.applied)))
                .orElse(0L);
    }
}
