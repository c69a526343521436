package io.spillway.system.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.spillway.system.appliance.Bucket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
/** Server-side encryption on three nodes. */
@Tag("faults")
class EncryptedClusterIT {
    @Test
    void keysThatNodesCreateAtOnceSurviveRotationAndTheLossOfANode(@TempDir Path folder) throws Exception {
        byte[] body = new byte[700_000];
        try (Nodes nodes = Nodes.start(folder, 3, "encryption.always=yes");
                Bucket first = nodes.bucket(0, "secrets");
                Bucket second = nodes.bucket(1, "secrets");
                Bucket third = nodes.bucket(2, "secrets")) {
            first.create();
            List<Bucket> all = List.of(first, second, third);
            IntStream.range(0, 3)
                    .mapToObj(node -> CompletableFuture.runAsync(
                            () -> all.get(node).putInParts("by-" + node, List.of(body)), Thread::startVirtualThread))
                    .toList().forEach(CompletableFuture::join);
            assertThat(nodes.data(1).resolve("encryption")).isNotEmptyDirectory();
            nodes.spillway(0, "key", "master", "rotate");
            nodes.restart(1);
            nodes.awaitEqualFiles();
            nodes.node(2).kill();
            try (Bucket restarted = nodes.bucket(1, "secrets")) {
                for (int node = 0; node < 3; node++) {
                    assertThat(restarted.read("by-" + node)).contains(body);
                }
            }
        }
    }
}
