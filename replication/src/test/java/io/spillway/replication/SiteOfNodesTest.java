package io.spillway.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.stream.ChangeSender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Two sites, of which one has three nodes. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SiteOfNodesTest {
    private static final String BUCKET = TwoSites.BUCKET;

    @TempDir
    Path folder;

    private static Optional<Role> role(SiteOnDisk node) {
        return node.pair().site().map(Site::role);
    }

    /** Retries as S3 clients do: on a slow machine, a node may count as away for a moment. */
    private static void put(SiteOnDisk site, String key, byte[] body) throws Exception {
        SiteOnDisk.await(key + " is written", () -> {
            try {
                site.put(BUCKET, key, body);
                return true;
            } catch (ObjectStoreException.Unavailable _) {
                return false;
            }
        });
    }

    /** Small ones, and some whose bytes are on the volumes of two nodes only. */
    private static void putSome(SiteOnDisk site, String prefix) throws Exception {
        for (int i = 0; i < 6; i++) {
            put(site, prefix + i, TwoSites.bytes(i % 2 == 0 ? 100 : 1_500_000, i));
        }
    }

    @Test
    @Tag("faults")
    void anotherNodeGoesOnWithWhatTheOtherSiteLacks() throws Exception {
        try (SiteOfNodes a = new SiteOfNodes(folder.resolve("a"), 3);
                SiteOnDisk b = new SiteOnDisk(folder.resolve("b"))) {
            a.leading().pairWith(b, "*");
            a.other().create(BUCKET);
            putSome(a.other(), "first-");
            b.fail((_, _) -> {
                throw new IOException("cut off");
            });
            putSome(a.other(), "second-");
            a.loseLeader();
            b.fail(SiteOnDisk.Fault.NONE);
            putSome(a.other(), "third-");
            SiteOnDisk.awaitEqual(a.other(), b, BUCKET);
            assertThat(a.leading().pair().verify().equal()).isTrue();
            for (SiteOnDisk node : a.nodes()) {
                assertThat(role(node)).contains(Role.WRITES);
            }
        }
    }

    @Test
    @Tag("faults")
    void anotherNodeKnowsTheExclusionsTheDivergentWritesAndTheFence() throws Exception {
        try (SiteOfNodes a = new SiteOfNodes(folder.resolve("a"), 3);
                SiteOnDisk b = new SiteOnDisk(folder.resolve("b"))) {
            a.leading().create(BUCKET);
            a.leading().create("scrap");
            a.leading().pairWith(b, BUCKET);
            a.leading().pair().stopReplicating(List.of("scrap"));
            var _ = a.leading().pair().verify();
            b.cutOff();
            put(a.other(), "unsent", TwoSites.text("x"));
            assertThat(b.pair().promote(/* lost= */ true, List.of()).holds()).isTrue();
            b.fail(SiteOnDisk.Fault.NONE);
            SiteOnDisk.await("the write is set aside", () -> b.pair().leftBehind().peerCount() == 1);
            a.leading().restore();

            a.loseLeader();
            SiteOnDisk.await("the next leader reports it", () -> a.leading().pair().lag()
                    .filter(lag -> lag.left() == 1).isPresent());
            assertThat(a.other().node().directory().stream().isReplicaRetained(a.other().node().directory()
                    .findContainer(new ContainerName("scrap")).orElseThrow().ref(), ChangeSender.FOLLOWER)).isTrue();
            SiteOnDisk.await("the next leader raises the alarm",
                    () -> a.leading().alarms().containsKey("site b, restored"));
            assertThatThrownBy(() -> a.other().put("scrap", "k", TwoSites.text("x"))).hasMessageContaining("restored");
        }
    }

    @Test
    void everyNodeFollowsAndTakesTheWrites() throws Exception {
        try (SiteOnDisk a = new SiteOnDisk(folder.resolve("a"));
                SiteOfNodes b = new SiteOfNodes(folder.resolve("b"), 3)) {
            String token = b.leading().pair().invite(Optional.empty());
            // It hands on what the other site says to it.
            a.pair().add("b", List.of(b.other().endpoint(), b.leading().endpoint()), token, "a");
            a.pair().replicate(List.of("*"), List.of(), List.of());
            a.create(BUCKET);
            putSome(a, "first-");
            SiteOnDisk.awaitEqual(a, b.other(), BUCKET);
            for (SiteOnDisk node : b.nodes()) {
                assertThat(node.pair().recoveryPoint()).isPresent();
                assertThatThrownBy(() -> node.put(BUCKET, "refused", TwoSites.text("x")))
                        .isInstanceOf(ObjectStoreException.ReadOnly.class);
            }
            b.loseLeader();
            putSome(a, "second-");
            SiteOnDisk.awaitEqual(a, b.other(), BUCKET);

            assertThat(b.leading().pair().promote(/* lost= */ false, List.of()).holds()).isTrue();
            for (SiteOnDisk node : b.nodes()) {
                put(node, "here-" + node.folder().getFileName(), TwoSites.text("x"));
            }
            SiteOnDisk.awaitEqual(b.other(), a, BUCKET);
            assertThat(role(a)).contains(Role.FOLLOWS);
        }
    }
}
