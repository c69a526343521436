package io.spillway.cluster.placement;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Redundancy;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.NodeHealth;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.conscience.StatusOnlyVolume;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PlacementTest {
    private static final StoragePolicy TWO = StoragePolicy.ofReplicas(2);

    private final StatusOnlyVolume empty = new StatusOnlyVolume(100, 90);
    private final StatusOnlyVolume fuller = new StatusOnlyVolume(100, 30);
    private final StatusOnlyVolume full = new StatusOnlyVolume(100, 0);

    private static Placement over(StatusOnlyVolume... volumes) {
        return new Placement(new Conscience(List.of(volumes), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(),
                InstantSource.fixed(Instant.EPOCH)), new Random(1));
    }

    @Test
    void copiesGoToDistinctVolumes() throws Exception {
        for (int i = 0; i < 50; i++) {
            assertThat(over(empty, fuller).place(TWO, Set.of())).containsExactlyInAnyOrder(empty, fuller);
        }
    }

    @Test
    void theScoreSaysHowOftenAVolumeIsChosen() throws Exception {
        Placement placement = over(empty, fuller, full);
        Map<VolumeId, Integer> chosen = new HashMap<>();
        for (int i = 0; i < 1200; i++) {
            for (ChunkVolume volume : placement.place(StoragePolicy.ofReplicas(1), Set.of())) {
                chosen.merge(volume.id(), 1, Integer::sum);
            }
        }
        assertThat(chosen).doesNotContainKey(full.id());
        assertThat(chosen.get(empty.id())).as("90 of 120").isBetween(800, 1000);
    }

    @Test
    void tooFewVolumesThatTakeWritesIsInsufficientStorage() {
        assertThatThrownBy(() -> over(empty, full).place(TWO, Set.of()))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class).hasMessageContaining("copies(2)");
        assertThatThrownBy(() -> over(empty, fuller).place(TWO, Set.of(empty.id())))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class);
    }

    @Test
    void aRefusalNamesTheLockThatCausedIt() {
        Conscience conscience = new Conscience(List.of(empty, fuller), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(),
                InstantSource.fixed(Instant.EPOCH));
        conscience.setMarks(Map.of(fuller.id().toString(), new Mark.Locked(0)));

        assertThatThrownBy(() -> new Placement(conscience, new Random(1)).place(TWO, Set.of()))
                .hasMessageContaining("An operator has locked 1 of the volumes or their nodes; unlock");
        assertThatThrownBy(() -> over(empty, full).place(TWO, Set.of())).hasMessageNotContaining("lock");
    }

    @Test
    void theFirstSlotThatHasRoomIsTaken() throws Exception {
        StoragePolicy policy = StoragePolicy.parse("copies(1) on flash or disk");
        Map<VolumeId, Set<String>> slots = Map.of(fuller.id(), Set.of("flash"), empty.id(), Set.of("disk"));
        Conscience conscience = new Conscience(List.of(empty, fuller),
                new NodeFacts(0, "", Map.of(), slots, Map.of(), Map.of()), Scoring.DEFAULT, Set.of(),
                InstantSource.fixed(Instant.EPOCH));
        Placement placement = new Placement(conscience, new Random(1));
        for (int i = 0; i < 50; i++) {
            assertThat(placement.place(policy, Set.of())).containsExactly(fuller);
        }
        assertThat(placement.place(policy, Set.of(fuller.id()))).containsExactly(empty);
        assertThatThrownBy(() -> placement.place(StoragePolicy.parse("copies(1) on tape"), Set.of()))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class)
                .hasMessageContaining("copies(1) on tape");
    }

    @Test
    void copiesGoToAsManyRacksAsThePolicySays() throws Exception {
        Map<NodeId, NodeHealth> nodes = new HashMap<>();
        List<StatusOnlyVolume> volumes = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            NodeId node = new NodeId(new UUID(0, i));
            StatusOnlyVolume volume = new StatusOnlyVolume(node, 100, 90);
            volumes.add(volume);
            nodes.put(node, new NodeHealth(Optional.of(new NodeFacts(0, "site.room.rack" + (i + 1) / 2, Map.of(),
                    Map.of(), Map.of(), Map.of(volume.id(), volume.status()))), 0, true, false));
        }
        Conscience conscience = new Conscience(List.of(volumes.getFirst()), NodeFacts.UNKNOWN, Scoring.DEFAULT,
                Set.of(),
                InstantSource.fixed(Instant.EPOCH));
        conscience.updatePeers(volumes.subList(1, 4), nodes);
        Placement placement = new Placement(conscience, new Random(1));
        StoragePolicy policy = StoragePolicy.parse("copies(2), at most 1 a rack");
        for (int i = 0; i < 50; i++) {
            assertThat(placement.place(policy, Set.of()).stream().map(volumes::indexOf).map(index -> index / 2))
                    .containsExactlyInAnyOrder(0, 1);
        }
        assertThatThrownBy(() -> placement.place(StoragePolicy.parse("copies(2), at most 1 a room"), Set.of()))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class).hasMessageContaining("cluster.location");
    }

    /** As a node finds it that was halted for a while, and as it is when a node has just gone. */
    @Test
    void whileANodeDoesNotAnswerClientsTryAgain() {
        StatusOnlyVolume own = new StatusOnlyVolume(new NodeId(new UUID(0, 1)), 100, 90);
        StatusOnlyVolume other = new StatusOnlyVolume(new NodeId(new UUID(0, 2)), 100, 90);
        Conscience conscience = new Conscience(List.of(own), NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(),
                InstantSource.fixed(Instant.EPOCH));
        Placement placement = new Placement(conscience, new Random(1));
        NodeHealth here = new NodeHealth(Optional.of(NodeFacts.UNKNOWN), 0, true, false);
        conscience.updatePeers(List.of(other), Map.of(own.node(), here, other.node(),
                new NodeHealth(Optional.of(NodeFacts.UNKNOWN), 0, false, false)));
        assertThatThrownBy(() -> placement.place(TWO, Set.of()))
                .isInstanceOf(ObjectStoreException.Unavailable.class).hasMessageContaining("does not answer");
        conscience.updatePeers(List.of(), Map.of(own.node(), here, other.node(),
                new NodeHealth(Optional.empty(), 0, true, false)));
        assertThatThrownBy(() -> placement.place(TWO, Set.of())).as("this node has just begun")
                .isInstanceOf(ObjectStoreException.Unavailable.class);
        conscience.updatePeers(List.of(other), Map.of(own.node(), here, other.node(), here));
        assertThatThrownBy(() -> placement.place(TWO, Set.of(other.id()))).as("only this write has noticed")
                .isInstanceOf(ObjectStoreException.Unavailable.class);
        other.become(Conscience.NODE_UNREACHABLE);
        conscience.updatePeers(List.of(other), Map.of(own.node(), here, other.node(), here));
        assertThatThrownBy(() -> placement.place(TWO, Set.of())).as("only its volume shows the silence so far")
                .isInstanceOf(ObjectStoreException.Unavailable.class);
        conscience.updatePeers(List.of(other), Map.of(own.node(), here, other.node(),
                new NodeHealth(Optional.of(NodeFacts.UNKNOWN), 0, false, true)));
        assertThatThrownBy(() -> placement.place(TWO, Set.of()))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class);
    }

    /** Both have flash, and one of them room on a disk. */
    @Test
    void copiesThatAreRearrangedStayOnTwoNodes() {
        NodeId one = new NodeId(new UUID(0, 1));
        NodeId two = new NodeId(new UUID(0, 2));
        StatusOnlyVolume flashOfOne = new StatusOnlyVolume(one, 100, 90);
        StatusOnlyVolume diskOfOne = new StatusOnlyVolume(one, 100, 90);
        StatusOnlyVolume flashOfTwo = new StatusOnlyVolume(two, 100, 90);
        Conscience conscience = new Conscience(List.of(flashOfOne, diskOfOne), NodeFacts.UNKNOWN, Scoring.DEFAULT,
                Set.of(), InstantSource.fixed(Instant.EPOCH));
        conscience.updatePeers(List.of(flashOfTwo), Map.of(one,
                new NodeHealth(Optional.of(new NodeFacts(0, "", Map.of(),
                        Map.of(flashOfOne.id(), Set.of("flash"), diskOfOne.id(), Set.of("disk")), Map.of(), Map.of())),
                        0, true,
                        false),
                two, new NodeHealth(Optional.of(new NodeFacts(0, "", Map.of(),
                        Map.of(flashOfTwo.id(), Set.of("flash")), Map.of(), Map.of())), 0, true, false)));
        ChunkId chunk = new ChunkId("0".repeat(32));
        ChunkReplica first = new ChunkReplica(chunk, one, flashOfOne.id());
        ChunkReplica second = new ChunkReplica(chunk, two, flashOfTwo.id());

        Placement.Arrangement now = new Placement(conscience, new Random(1))
                .arrange(StoragePolicy.parse("copies(2) on disk"), List.of(first, second), List.of(), Set.of());

        assertThat(now.newVolumes()).containsExactly(diskOfOne);
        assertThat(now.staying()).containsExactly(second);
    }

    @Test
    void aStoragePolicyIsReadAsItIsWritten() {
        for (String text : List.of("copies(1)", "copies(3) on flash", "copies(2) on flash or disk, at most 1 a rack",
                "copies(8), at most 2 a site", "erasure(16+4) on disk, at most 4 a rack")) {
            assertThat(StoragePolicy.parse(text)).hasToString(text);
        }
        for (String text : List.of("copies(0)", "copies(9)", "copies(2) on", "copies(2) on Flash!",
                "copies(2), at most 1 a shelf", "ec(4,2)", "erasure(4,2)", "erasure(1+1)", "erasure(2+0)",
                "erasure(2+3)", "erasure(17+2)")) {
            assertThatThrownBy(() -> StoragePolicy.parse(text)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aFencedVolumeIsNotChosen() {
        empty.become(new VolumeStatus.State.Fenced("test"));
        assertThatThrownBy(() -> over(empty).place(StoragePolicy.ofReplicas(1), Set.of()))
                .isInstanceOf(ObjectStoreException.InsufficientStorage.class);
    }

    @Test
    void thePolicyIsTheRequestsElseTheContainersElseTheNamespaces() throws Exception {
        StoragePolicyName single = new StoragePolicyName("single");
        StoragePolicyName two = new StoragePolicyName("two-copies");
        StoragePolicies policies = new StoragePolicies(Map.of(single, StoragePolicy.ofReplicas(1), two, TWO), single);
        assertThat(policies.choose(Optional.of(two), Optional.of(single), 1).name()).isEqualTo(two);
        assertThat(policies.choose(Optional.empty(), Optional.of(two), 1).name()).isEqualTo(two);
        assertThat(policies.choose(Optional.empty(), Optional.empty(), 1).name()).isEqualTo(single);
        assertThatThrownBy(() -> policies.choose(Optional.of(new StoragePolicyName("gold")), Optional.empty(), 1))
                .isInstanceOf(ObjectStoreException.UnknownStoragePolicy.class).hasMessageContaining("gold")
                .hasMessageContaining("two-copies");
    }

    @Test
    void aNamespacePolicyThatIsNotThereIsRefused() {
        assertThatThrownBy(() -> new StoragePolicies(Map.of(), new StoragePolicyName("single")))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("single");
        assertThatThrownBy(() -> StoragePolicy.ofReplicas(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void fragmentsSpreadEvenlyAndNoNodeHoldsMoreThanTheParity() {
        StoragePolicy policy = StoragePolicy.parse("erasure(4+2)");
        Map.of(2, new Redundancy(0, 0, 2), 3, new Redundancy(2, 1, 2), 6, new Redundancy(2, 2, 1))
                .forEach((nodes, expected) -> {
                    List<StatusOnlyVolume> volumes = IntStream.range(0, 4 * nodes)
                            .mapToObj(i -> new StatusOnlyVolume(new NodeId(new UUID(1, i / 4)), 100, 90)).toList();
                    Conscience conscience = new Conscience(volumes.subList(0, 4), NodeFacts.UNKNOWN, Scoring.DEFAULT,
                            Set.of(), InstantSource.fixed(Instant.EPOCH));
                    conscience.updatePeers(volumes.subList(4, volumes.size()),
                            volumes.stream().map(ChunkVolume::node).distinct().collect(Collectors.toMap(node -> node,
                                    _ -> new NodeHealth(Optional.of(NodeFacts.UNKNOWN), 0, true, false))));
                    Placement placement = new Placement(conscience, new Random(1));
                    for (int round = 0; round < 50; round++) {
                        List<ChunkVolume> chosen = placement.chooseVolumes(policy, Set.of());
                        assertThat(chosen).doesNotHaveDuplicates();
                        assertThat(Redundancy.of(4, chosen.stream().map(ChunkVolume::node).toList()))
                                .isEqualTo(expected);
                        assertThat(placement.hasWriteQuorum(policy.security(), chosen)).isEqualTo(nodes > 2);
                        assertThat(placement.hasWriteQuorum(policy.security(), chosen.subList(1, chosen.size())))
                                .isEqualTo(nodes == 6);
                    }
                });
    }

    @Test
    void aMissingFragmentWaitsForAVolumeOfItsSlot() {
        Placement placement = over(empty);

        assertThat(placement.arrange(StoragePolicy.parse("erasure(2+1)"), List.of(), List.of(), Set.of()).newVolumes())
                .hasSize(1);
        assertThat(
                placement.arrange(StoragePolicy.parse("erasure(2+1) on disk"), List.of(), List.of(), Set.of())
                        .newVolumes())
                .isEmpty();
    }

    @Test
    void amongThousandsOfVolumesWritesSpreadAndFindTheLastFreeOnes() throws Exception {
        Placement spacious = over(
                Stream.generate(() -> new StatusOnlyVolume(100, 50)).limit(3000).toArray(StatusOnlyVolume[]::new));
        Set<ChunkVolume> chosen = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            chosen.addAll(spacious.place(TWO, Set.of()));
        }
        assertThat(chosen).hasSizeGreaterThan(350);
        assertThat(over(
                Stream.concat(Stream.generate(() -> new StatusOnlyVolume(100, 0)).limit(3000), Stream.of(empty, fuller))
                        .toArray(StatusOnlyVolume[]::new))
                .place(TWO, Set.of())).containsExactlyInAnyOrder(empty, fuller);
    }
}
