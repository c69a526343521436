package io.spillway.system.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands that grow and shrink a cluster, without faults. {@link GroupFaultsIT} adds those. */
class ScaleOutIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int NODES = 4;
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");

    @TempDir
    Path folder;

    @AutoClose
    private Nodes nodes;

    @Test
    void theOnlyUnlockedNodeBecomesTheLeader() throws Exception {
        nodes = Nodes.start(folder, 0);
        for (int node = 0; node < 3; node++) {
            nodes.addEmbedded();
        }
        // Each node has a turn, because the order of the members decides between equal successors.
        for (int node : List.of(1, 2, 0)) {
            // This fails if the node does not become the leader.
            nodes.transferLeadershipByLocks(node);
        }
    }

    /** The first node has the only copy of each object, so they are lost unless it is drained before it leaves. */
    @Test
    void aBucketLeavesTheRootGroupAndOutlivesTheNodeThatStoredIt() throws Exception {
        byte[] body = new byte[100_000];
        new Random(1).nextBytes(body);
        nodes = Nodes.start(folder, 0, "storage-policy.default=single");
        nodes.addEmbedded();
        try (Bucket photos = nodes.bucket(0, "photos")) {
            photos.create();
            KEYS.forEach(key -> photos.put(key, body));
        }
        for (int node = 1; node < NODES; node++) {
            nodes.addEmbedded();
        }
        CommandLine cli = CommandLine.of(nodes.data(1));
        Poll.awaitThat("a healthy group for each node, and the root", TIMEOUT, () -> cli.run("cluster groups").out()
                .lines().filter(line -> line.contains(" healthy")).count() == NODES + 1);
        assertThat(cli.done("cluster groups --buckets-of 0")).contains("photos");

        cli.done("cluster rebalance --wait");
        assertThat(cli.done("cluster groups --buckets-of 0")).doesNotContain("photos");

        int other = cli.done("cluster groups --buckets-of 1").contains("photos") ? 2 : 1;
        cli.done("cluster move photos --wait --to " + other);
        assertThat(cli.done("cluster groups --buckets-of " + other)).contains("photos");

        String leaving = nodes.id(0);
        assertThat(cli.done("node decommission --wait --timeout 2m", leaving)).contains("drained");
        assertThat(cli.done("cluster status")).doesNotContain(leaving);
        nodes.running(0).close();
        try (Bucket photos = nodes.bucket(NODES - 1, "photos")) {
            assertThat(KEYS).allSatisfy(key -> assertThat(photos.read(key)).hasValue(body));
        }
    }
}
