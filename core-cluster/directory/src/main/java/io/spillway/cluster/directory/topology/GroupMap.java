package io.spillway.cluster.directory.topology;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * The nodes and Raft groups of a cluster that has outgrown its root group. It is empty while every node is a member of
 * the root.
 *
 * @param groups by id; the first is the root
 */
public record GroupMap(List<Node> nodes, List<Group> groups) {
    public static final int ROOT_GROUP = 0;
    public static final GroupMap EMPTY = new GroupMap(List.of(), List.of());
    /** The prefix of all settings about groups. A restore drops them. */
    public static final String PREFIX = "groups/";
    public static final String MAP_ROW_NAME = PREFIX + "map";
    /** A change carries the old and the new map, which must fit the smallest log entry. */
    public static final int MAX_NODES = 128;

    public GroupMap {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
    }

    /** A node under the name with which it joined. */
    public record Node(String name, String address, boolean storageOnly) {
        public String id() {
            return nodeOf(name);
        }
    }

    /**
     * One member of one group. A name is never used again, because a member that has lost its files has forgotten its
     * votes.
     */
    public record Replica(String name, String address) {
        public static Replica newOnNode(Node node) {
            return new Replica(node.id() + "." + UUID.randomUUID().toString().substring(0, 8), node.address());
        }

        public String node() {
            return nodeOf(name);
        }
    }

    /**
     * @param members as the group last confirmed them; none until the only wanted replica has founded or recovered it
     * @param generation counts recoveries from a lost quorum
     */
    public record Group(int id, int generation, List<Replica> members, List<Replica> wanted) {
        public Group {
            members = members.stream().sorted(Comparator.comparing(Replica::name)).toList();
            wanted = wanted.stream().sorted(Comparator.comparing(Replica::name)).toList();
        }

        public boolean changing() {
            return !members.equals(wanted);
        }

        /** A new group that is still gathering its members has no buckets. */
        public boolean forming() {
            return id != ROOT_GROUP && generation == 0 && members.size() < wanted.size();
        }

        public List<Replica> replicas() {
            return Stream.concat(wanted.stream(), members.stream()).distinct().toList();
        }

        /** The replica that a node should run. */
        public Optional<Replica> findReplicaOnNode(String node) {
            return replicas().stream().filter(replica -> replica.node().equals(node)).findFirst();
        }

        public Group withWantedMembers(List<Replica> next) {
            return new Group(id, generation, members, next);
        }

        public Group recoveredBy(Replica founder) {
            return new Group(id, generation + 1, List.of(), List.of(founder));
        }
    }

    public static String nodeOf(String memberName) {
        int dot = memberName.indexOf('.');
        return dot < 0 ? memberName : memberName.substring(0, dot);
    }

    public boolean exists() {
        return !nodes.isEmpty();
    }

    public Optional<Node> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** @throws IllegalArgumentException if there is none */
    public Group group(int id) {
        if (id < 0 || id >= groups.size()) {
            throw new IllegalArgumentException(groups.size() > 1
                    ? "there is no group " + id + "; \"spillway cluster groups\" lists them"
                    : "all buckets are in the root group; a cluster gets more groups when it has more than"
                            + " three nodes");
        }
        return groups.get(id);
    }

    /** How many more of a group's nodes can fail; negative without a quorum. */
    public int tolerableNodeFailures(Group group, Predicate<String> reachable) {
        return (int) group.members.stream().map(Replica::node).filter(id -> node(id).isPresent() && reachable.test(id))
                .count()
                - group.members.size() / 2 - 1;
    }

    public GroupMap with(Group group) {
        return new GroupMap(nodes,
                Stream.concat(groups.stream().filter(other -> other.id != group.id), Stream.of(group))
                        .sorted(Comparator.comparingInt(Group::id)).toList());
    }

    public GroupMap with(Node node) {
        return new GroupMap(Stream.concat(withoutNode(node.id()).nodes.stream(), Stream.of(node)).toList(), groups);
    }

    public GroupMap withoutNode(String node) {
        return new GroupMap(nodes.stream().filter(other -> !other.id().equals(node)).toList(), groups);
    }

    public String text() {
        return exists() ? Json.MAPPER.valueToTree(this).toString() : "";
    }

    public static GroupMap parse(String text) {
        try {
            return Json.MAPPER.readValue(text, GroupMap.class);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the group map cannot be read", e);
        }
    }

    /** Loaded only by clusters that have a map. */
    private static final class Json {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }
}
