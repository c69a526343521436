package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudStore;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Everything has moved from one target to another, and then the node is lost together with the first one. */
class RestoreAfterEvacuationTest extends RestoreScenario {
    @Test
    void theOtherTargetIsEnough() throws Exception {
        try (TestNode node = open()) {
            node.createBucket();
            node.put("large", bytes(1, 300_000));
            node.put("small", bytes(2, 700));
            tier(node);
            assertThat(node.settle(monthAhead())).isTrue();
            node.empty(false);
            do {
                assertThat(node.settle(now())).isTrue();
            } while (node.engine().loop().evacuate());
            clock.advance(TestNode.RELEASE_GRACE.plusMinutes(1));
            assertThat(node.settle(now())).as("the last proofs, behind a backup").isTrue();
        }
        try (Stream<Path> first = Files.walk(folder.resolve("target"))) {
            for (Path path : first.toList().reversed()) {
                Files.delete(path);
            }
        }
        Files.delete(folder.resolve("emptied"));

        LostNode lost = LostNode.of(folder, clock);
        try (CloudStore deep = TestNode.cloud(folder.resolve("deep"))) {
            assertThat(lost.restore(deep, "deep").rebuilt().totals().lost()).isZero();
        }
        try (TestNode node = open()) {
            assertThat(node.list()).isEqualTo(List.of("large", "small"));
            assertThat(node.read("large")).isEqualTo(bytes(1, 300_000));
            assertThat(node.read("small")).isEqualTo(bytes(2, 700));
        }
    }
}
