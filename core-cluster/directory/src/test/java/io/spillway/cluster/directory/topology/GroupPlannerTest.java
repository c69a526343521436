package io.spillway.cluster.directory.topology;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.raft.ReplicatedLogSettings;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Plans against groups that take every step at once. */
class GroupPlannerTest {
    private final Map<String, String> racks = new HashMap<>();
    private final Set<String> down = new HashSet<>();
    private final Set<String> leaving = new HashSet<>();
    private final Map<Integer, Replica> leaders = new HashMap<>();
    private GroupMap map = GroupMap.EMPTY;
    private boolean rootHoldsBuckets;
    private int copies;

    private String add(String rack, boolean storageOnly) {
        Node node = new Node(new UUID(0, racks.size()).toString(), "storage-node-" + racks.size() + ".example.com:9322",
                storageOnly);
        racks.put(node.id(), rack);
        map = map.with(node);
        if (map.groups().isEmpty()) {
            map = map.with(new Group(GroupMap.ROOT_GROUP, 0, List.of(), List.of(Replica.newOnNode(node))));
        }
        return node.id();
    }

    private void settle() {
        for (int round = 0; round < 1000; round++) {
            Map<String, GroupSurvey.Status> running = new HashMap<>();
            Set<String> lost = new HashSet<>();
            for (Group group : map.groups()) {
                List<Replica> up = group.wanted().stream().filter(replica -> !down.contains(replica.node())).toList();
                assertThat(2 * up.size()).as("quorum of %s", group).isGreaterThan(group.wanted().size());
                assertThat(group.wanted()).extracting(Replica::node).doesNotHaveDuplicates();
                copies += (int) up.stream().filter(replica -> !group.members().contains(replica)).count();
                Replica leader = leaders.merge(group.id(), up.getFirst(),
                        (known, first) -> up.contains(known) ? known : first);
                up.forEach(replica -> running.put(replica.name(),
                        new GroupSurvey.Status(replica.name(), 1, 1, replica.equals(leader), true, group.wanted())));
                group.wanted().stream().filter(replica -> !up.contains(replica))
                        .forEach(replica -> lost.add(replica.name()));
            }
            var survey = new GroupSurvey(
                    racks.keySet().stream().filter(node -> !down.contains(node)).collect(Collectors.toSet()), running,
                    Set.of());
            var planner = new GroupPlanner(map, survey, new GroupPlanner.Conditions(leaving, Set.of(), racks), lost);
            GroupMap before = map;
            map = planner.planNextMap(() -> rootHoldsBuckets);
            Optional<GroupPlanner.Transfer> transfer = planner.transfer();
            transfer.ifPresent(next -> leaders.put(next.group(), next.to()));
            if (map.equals(before) && transfer.isEmpty()) {
                return;
            }
        }
        throw new AssertionError("the plan never comes to rest");
    }

    private Map<String, Long> replicasByNode() {
        return map.groups().stream().skip(1).flatMap(group -> group.members().stream())
                .collect(Collectors.groupingBy(Replica::node, Collectors.counting()));
    }

    @Test
    void fiftyNodesGetEqualSharesAndOneMoreCostsFewCopies() {
        IntStream.range(0, 49).forEach(_ -> add("", false));
        String storage = add("", true);
        settle();
        copies = 0;
        add("", false);
        settle();
        assertThat(copies).isLessThanOrEqualTo(5);
        assertThat(replicasByNode()).hasSize(50).doesNotContainKey(storage);
        assertThat(replicasByNode().values()).containsOnly(3L);
        assertThat(map.group(GroupMap.ROOT_GROUP).members()).hasSize(5);
        leaders.remove(GroupMap.ROOT_GROUP);
        assertThat(leaders.values()).extracting(Replica::node).doesNotHaveDuplicates();
        assertThat(GroupMap.parse(map.text())).isEqualTo(map);
        assertThat(2L * map.text().length() * GroupMap.MAX_NODES / 50)
                .isLessThan(ReplicatedLogSettings.SMALL.maxEntryBytes());
    }

    @Test
    void everyGroupSpreadsOverRacksThatComeLater() {
        rootHoldsBuckets = true;
        for (int i = 0; i < 9; i++) {
            add("paris.room1.rack" + i / 3, false);
            settle();
        }
        assertThat(map.groups()).hasSize(10).allSatisfy(group -> assertThat(group.members())
                .extracting(member -> racks.get(member.node())).hasSize(3).doesNotHaveDuplicates());
    }

    @Test
    void lostAndLeavingNodesAreReplacedDownToOneNode() {
        List<String> nodes = IntStream.range(0, 6).mapToObj(_ -> add("", false)).toList();
        settle();
        for (int i = 0; i < 5; i++) {
            String gone = nodes.get(i);
            (i < 2 ? down : leaving).add(gone);
            settle();
            assertThat(replicasByNode()).hasSize(5 - i).doesNotContainKey(gone);
            map = map.withoutNode(gone);
            settle();
            assertThat(map.group(GroupMap.ROOT_GROUP).findReplicaOnNode(gone)).isEmpty();
        }
    }

    @Test
    void rebalancingEmptiesTheRootAndThenRests() {
        List<BucketLoad> buckets = IntStream.range(0, 9)
                .mapToObj(i -> new BucketLoad(new ContainerRef(Integer.toString(i).repeat(64)), i % 2, 1000L + i))
                .toList();
        Map<ContainerRef, Integer> moves = BucketLoad.rebalance(buckets, List.of(1, 2, 3));
        List<BucketLoad> moved = buckets.stream()
                .map(bucket -> new BucketLoad(bucket.bucket(), moves.getOrDefault(bucket.bucket(), bucket.group()),
                        bucket.objects()))
                .toList();
        assertThat(moved).extracting(BucketLoad::group).containsExactlyInAnyOrder(1, 1, 1, 2, 2, 2, 3, 3, 3);
        assertThat(BucketLoad.rebalance(moved, List.of(1, 2, 3))).isEmpty();
    }
}
