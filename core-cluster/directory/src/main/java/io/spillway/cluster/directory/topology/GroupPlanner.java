package io.spillway.cluster.directory.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.directory.topology.GroupMap.Replica;

/**
 * Decides the next step towards a balanced cluster: a root of three or five, and above three nodes one group of three
 * for each node. A group changes by one member at a time, and only while it has a leader.
 */
public final class GroupPlanner {
    public static final int GROUP_SIZE = 3;
    private static final int LARGE_ROOT_SIZE = 5;

    private final GroupSurvey survey;
    private final Conditions conditions;
    private final Set<String> lostNodes;
    /** Nodes that have lost a replica, perhaps with their disk. */
    private final Set<String> suspectNodes;
    private final List<Node> eligibleNodes;
    private final Map<String, String[]> locations = new HashMap<>();
    /** Wanted replicas outside the root, by node. */
    private final Map<String, Integer> loadByNode = new HashMap<>();
    private GroupMap map;

    /**
     * The operators' constraints on nodes, by ID.
     *
     * @param leaving must hold no replica
     * @param locked should lead no group, and get no new replica
     */
    public record Conditions(Set<String> leaving, Set<String> locked, Map<String, String> locations) {
        public static final Conditions NONE = new Conditions(Set.of(), Set.of(), Map.of());
    }

    /** Leadership of a group that should go to another member. */
    public record Transfer(int group, Replica to) {}

    /** @param lostNodes the names of replicas that have been missing for too long */
    public GroupPlanner(GroupMap map, GroupSurvey survey, Conditions conditions, Set<String> lostNodes) {
        this.map = map;
        this.survey = survey;
        this.conditions = conditions;
        this.lostNodes = lostNodes;
        this.suspectNodes = Stream.concat(lostNodes.stream(), survey.absent().stream()).map(GroupMap::nodeOf)
                .collect(Collectors.toSet());
        this.eligibleNodes = map.nodes().stream()
                .filter(node -> !node.storageOnly() && !conditions.leaving.contains(node.id())).toList();
        map.groups().forEach(group -> adjustLoads(group, 1));
    }

    private void adjustLoads(Group group, int sign) {
        if (group.id() != GroupMap.ROOT_GROUP) {
            group.wanted().forEach(replica -> loadByNode.merge(replica.node(), sign, Integer::sum));
        }
    }

    private void putPlannedGroup(Group group) {
        if (group.id() < map.groups().size()) {
            adjustLoads(map.group(group.id()), -1);
        }
        adjustLoads(group, 1);
        map = map.with(group);
    }

    /** A root with buckets does not grow to five, since each of their writes would cost more. */
    public GroupMap planNextMap(BooleanSupplier rootHoldsBuckets) {
        for (Group group : map.groups()) {
            List<Replica> members = survey.leader(group).map(GroupSurvey.Status::members).orElse(List.of());
            if (!members.isEmpty()) {
                boolean large = group.id() == GroupMap.ROOT_GROUP && eligibleNodes.size() >= LARGE_ROOT_SIZE
                        && (members.size() >= LARGE_ROOT_SIZE || !rootHoldsBuckets.getAsBoolean());
                putPlannedGroup(nextMembership(new Group(group.id(), group.generation(), members, group.wanted()),
                        large ? LARGE_ROOT_SIZE : Math.clamp(eligibleNodes.size(), 1, GROUP_SIZE)));
            } else if (group.members().isEmpty() && group.generation() == 0 && mustLeave(group.wanted().getFirst())) {
                planNewGroup(group.id());
            }
        }
        for (int id = map.groups().size(); eligibleNodes.size() > GROUP_SIZE && id <= eligibleNodes.size(); id++) {
            planNewGroup(id);
        }
        if (map.groups().stream().noneMatch(Group::changing)) {
            map.groups().stream().flatMap(group -> findBetterPlacement(group).stream()).findFirst()
                    .ifPresent(this::putPlannedGroup);
        }
        return map;
    }

    private void planNewGroup(int id) {
        bestNode(List.of())
                .ifPresent(node -> putPlannedGroup(new Group(id, 0, List.of(), List.of(Replica.newOnNode(node)))));
    }

    private Group nextMembership(Group group, int size) {
        List<Replica> members = group.members();
        if (group.changing()
                && group.wanted().stream().noneMatch(replica -> !members.contains(replica) && mustLeave(replica))
                && members.stream().allMatch(member -> group.wanted().contains(member) || canSpare(members, member))) {
            return group;
        }
        String leader = survey.leader(group).map(GroupSurvey.Status::name).orElse("");
        Replica worst = Collections.min(members, Comparator.comparing((Replica member) -> !mustLeave(member))
                .thenComparing(survey::isRunning).thenComparing(member -> member.name().equals(leader)));
        List<Replica> rest = withoutMember(members, worst);
        if (members.size() > size) {
            return group.withWantedMembers(canSpare(members, worst) ? rest : members);
        }
        if (mustLeave(worst) && members.size() >= GROUP_SIZE) {
            return group.withWantedMembers(
                    bestNode(rest).filter(_ -> canSpare(members, worst)).map(node -> withReplicaOn(rest, node))
                            .orElse(members));
        }
        return group.withWantedMembers(bestNode(members).filter(_ -> members.size() < size || mustLeave(worst))
                .map(node -> withReplicaOn(members, node)).orElse(members));
    }

    /** A running member leaves only a group whose other members run. */
    private boolean canSpare(List<Replica> members, Replica member) {
        return !survey.isRunning(member) || members.stream().allMatch(survey::isRunning);
    }

    private boolean mustLeave(Replica replica) {
        return lostNodes.contains(replica.name()) || eligibleNodes.stream()
                .noneMatch(node -> node.id().equals(replica.node()) && node.address().equals(replica.address()));
    }

    private Optional<Group> findBetterPlacement(Group group) {
        if (!group.members().stream().allMatch(survey::isRunning) || group.members().size() < GROUP_SIZE) {
            return Optional.empty();
        }
        return group.members().stream().flatMap(member -> {
            List<Replica> rest = withoutMember(group.members(), member);
            return bestNode(rest).filter(node -> !suspectNodes.contains(node.id())).filter(node -> {
                long closer = sharedFailureDomains(node.id(), rest) - sharedFailureDomains(member.node(), rest);
                return closer < 0
                        || closer == 0 && group.id() != GroupMap.ROOT_GROUP
                                && load(member.node()) - load(node.id()) > 1;
            }).map(node -> group.withWantedMembers(withReplicaOn(rest, node))).stream();
        }).findFirst();
    }

    /** The node for one more member: the farthest from the others, then the least loaded. */
    private Optional<Node> bestNode(List<Replica> others) {
        return eligibleNodes.stream()
                .filter(node -> survey.nodes().contains(node.id()) && !conditions.locked.contains(node.id())
                        && others.stream().noneMatch(other -> other.node().equals(node.id())))
                .min(Comparator.comparing((Node node) -> suspectNodes.contains(node.id()))
                        .thenComparingLong(node -> sharedFailureDomains(node.id(), others))
                        .thenComparingLong(node -> load(node.id())));
    }

    /** Counts the sites, rooms and racks that a node shares with these replicas. */
    private long sharedFailureDomains(String node, List<Replica> others) {
        String[] own = locationParts(node);
        return others.stream().mapToInt(other -> Arrays.mismatch(own, locationParts(other.node())))
                .map(shared -> shared < 0 ? own.length : shared).sum();
    }

    private String[] locationParts(String node) {
        return locations.computeIfAbsent(node, _ -> conditions.locations.getOrDefault(node, "").split("[.]", -1));
    }

    private long load(String node) {
        return loadByNode.getOrDefault(node, 0);
    }

    private static List<Replica> withoutMember(List<Replica> members, Replica member) {
        return members.stream().filter(other -> !other.equals(member)).toList();
    }

    private static List<Replica> withReplicaOn(List<Replica> members, Node node) {
        return Stream.concat(members.stream(), Stream.of(Replica.newOnNode(node))).toList();
    }

    /** The next transfer that takes leadership off an unfit node, or levels it. The root's leader stays. */
    public Optional<Transfer> transfer() {
        Map<String, List<Group>> led = new TreeMap<>();
        map.groups().stream().skip(1).forEach(group -> survey.leader(group).ifPresent(
                leader -> led.computeIfAbsent(GroupMap.nodeOf(leader.name()), _ -> new ArrayList<>()).add(group)));
        for (var leader : led.entrySet()) {
            for (Group group : leader.getValue()) {
                if (leaderCandidates(group).stream().noneMatch(member -> member.node().equals(leader.getKey()))
                        && !leaderCandidates(group).isEmpty()) {
                    return Optional.of(new Transfer(group.id(), leaderCandidates(group).getFirst()));
                }
            }
        }
        return map.groups().stream().anyMatch(Group::changing)
                ? Optional.empty()
                : led.entrySet().stream()
                        .flatMap(leader -> findTransferChain(leader.getKey(), leader.getValue().size(), led).stream())
                        .findFirst();
    }

    /**
     * Finds the shortest chain of transfers from a busy node to one that leads two groups fewer, and returns its last
     * link.
     */
    private Optional<Transfer> findTransferChain(String busy, int count, Map<String, List<Group>> led) {
        List<String> reached = new ArrayList<>(List.of(busy));
        for (int next = 0; next < reached.size(); next++) {
            for (Group group : led.getOrDefault(reached.get(next), List.of())) {
                for (Replica member : leaderCandidates(group)) {
                    if (led.getOrDefault(member.node(), List.of()).size() < count - 1) {
                        return Optional.of(new Transfer(group.id(), member));
                    }
                    if (!reached.contains(member.node())) {
                        reached.add(member.node());
                    }
                }
            }
        }
        return Optional.empty();
    }

    private List<Replica> leaderCandidates(Group group) {
        return group.members().stream().filter(member -> group.wanted().contains(member)
                && !conditions.locked.contains(member.node())
                && survey.of(member).filter(GroupSurvey.Status::mayLead).isPresent()).toList();
    }
}
