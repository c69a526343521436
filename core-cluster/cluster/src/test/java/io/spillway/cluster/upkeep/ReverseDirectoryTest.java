package io.spillway.cluster.upkeep;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.engine.adapter.ReverseDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ReverseDirectoryTest extends ManyVolumes {
    @Test
    void repairReadsOnlyTheRowsOfTheLostVolume() throws Exception {
        open(4);
        writeTo(volumes.subList(0, 2));
        for (int i = 0; i < 50; i++) {
            put("other-" + i, "double", 10);
        }
        writeTo(volumes.subList(2, 4));
        put("affected", "double", 10);
        writeTo(volumes);
        lose(volumes.getLast());

        assertThat(repair().counts()).containsEntry(Repair.ROWS_READ, 1L).containsEntry(Repair.FILES_WRITTEN, 1L)
                .containsEntry(Repair.EXAMINED, 51L);
        assertAllReadable();
    }

    @Test
    void pagesOfSeveralVolumesListEachMetachunkOnce() throws Exception {
        open(4);
        for (int i = 0; i < 100; i++) {
            put("key-" + i % 90, i % 3 == 0 ? "single" : "double", 10);
        }
        List<Copies> found = new ArrayList<>();
        ReverseDirectory reverse = node.directory().reverse();
        for (List<Copies> page = reverse.pageOnVolumes(Set.copyOf(volumes), bucket, "", -1, 64); !page
                .isEmpty(); page = reverse
                        .pageOnVolumes(Set.copyOf(volumes), bucket, page.getLast().owner(), page.getLast().index(),
                                64)) {
            found.addAll(page);
        }
        assertThat(found).hasSize(90).isEqualTo(rows());
    }

    @Test
    void theMostEndangeredGoFirstAndAStoreRuleDoesNotEndThePass() throws Exception {
        open(7);
        writeTo(volumes.subList(0, 6));
        put("one-to-spare", "wide", 1 << 20);
        writeTo(volumes.subList(0, 2));
        put("last-copy", "double", 10);
        writeTo(volumes);
        lose(volumes.getFirst());
        try (Job job = new Job("test", node.directory(), owner.node(), InstantSource.system());
                RepairPass pass = urgentPass(job)) {
            store("one-to-spare", "narrow");

            assertThat(job.run("test", pass)).isTrue();

            assertThat(pass.deferredUrgency()).hasValue(1);
            assertThat(rows()).filteredOn(row -> row.replicas().stream().allMatch(node.conscience()::isGood))
                    .extracting(Copies::length).containsExactly(10L);
        }
    }

    /** As after a restore that gives one node the volumes of two. The totals of every pass are published. */
    @Test
    void copiesOnAdoptedVolumesOfOneNodeCountAsSingleInAnUrgentPass() throws Exception {
        open(2);
        writeTo(volumes.subList(0, 1));
        put("key", "single", 10);
        writeTo(volumes);
        store("key", "double");
        NodeId former = new NodeId(UUID.randomUUID());
        List<ChunkVolume> own = node.conscience().localVolumes();
        Conscience twoNodes = new Conscience(own.subList(0, 1), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(),
                InstantSource.system());
        var online = new Conscience.NodeHealth(Optional.of(NodeFacts.UNKNOWN), 0, true, false);
        twoNodes.updatePeers(List.of(answering(own.getLast(), "node", () -> former)),
                Map.of(owner.node(), online, former, online));
        try (Repair earlier = new Repair(node.directory(), twoNodes, POLICIES, owner.node(), InstantSource.system(),
                new Random())) {
            earlier.runIfDue();
        }
        assertThat(files()).extracting(ChunkReplica::node).containsExactlyInAnyOrder(owner.node(), former);

        try (Job job = new Job("test", node.directory(), owner.node(), InstantSource.system());
                RepairPass pass = urgentPass(job)) {
            assertThat(job.run("test", pass)).isTrue();

            assertThat(job.currentProgress().count(Repair.ON_ONE_NODE)).isOne();
            assertThat(job.currentProgress().count(Repair.SURVIVE_NODES + 1)).isZero();
        }
    }

    private RepairPass urgentPass(Job job) {
        RepairPlanner planner = new RepairPlanner(node.directory(), node.conscience(), POLICIES, InstantSource.system(),
                new Random());
        return new RepairPass(planner, new ChunkRepairer(planner, job), job,
                new RepairPass.Scope(node.conscience().topologyFingerprint(), 0, Duration.ofHours(1), false));
    }

    @ParameterizedTest
    @CsvSource({"single,1,10000,60,1000000", "narrow,3,524288,16,8000000"})
    void aNewVolumeIsFilledUntilUtilisationIsWithinFivePoints(String policy, int old, int size, int objects,
            long capacity) throws Exception {
        open(old + 1);
        writeTo(volumes.subList(0, old));
        for (int i = 0; i < objects; i++) {
            put("key-" + i, policy, size);
        }
        // The test's volumes share one large file system.
        Conscience small = new Conscience(
                node.conscience().localVolumes().stream().map(volume -> withCapacity(volume, capacity)).toList(),
                NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(),
                InstantSource.system());

        Balancer balancer = new Balancer(node.directory(), small, POLICIES, owner.node(), InstantSource.system(),
                new Random());
        balancer.runIfDue();
        balancer.runIfDue();
        List<Copies> balanced = rows();
        balancer.runIfDue();
        assertThat(rows()).isEqualTo(balanced);

        Collection<Long> used = node.directory().reverse().holdings(bucket).orElseThrow().stream()
                .collect(Collectors.groupingBy(Holding::volume, Collectors.summingLong(Holding::bytes))).values();
        assertThat(used).hasSize(old + 1);
        assertThat(Collections.max(used) - Collections.min(used)).isLessThan(capacity / 20);
        assertAllReadable();
    }

    private static ChunkVolume withCapacity(ChunkVolume volume, long bytes) {
        return answering(volume, "status",
                () -> new ChunkVolume.VolumeStatus(volume.id(), volume.status().state(), bytes, bytes / 2));
    }

    private static ChunkVolume answering(ChunkVolume volume, String name, Supplier<Object> answer) {
        return (ChunkVolume) Proxy.newProxyInstance(ChunkVolume.class.getClassLoader(),
                new Class<?>[]{ChunkVolume.class},
                (_, method, arguments) -> method.getName().equals(name)
                        ? answer.get()
                        : method.invoke(volume, arguments));
    }
}
