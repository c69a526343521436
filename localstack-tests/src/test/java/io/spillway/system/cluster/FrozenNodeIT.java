package io.spillway.system.cluster;

import java.nio.file.Path;
import java.time.Duration;

import io.spillway.system.appliance.Poll;
import io.spillway.system.crash.Rounds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A node that stands still, as a halted machine or a hung disk has it, keeps its connections, and may believe that it leads still. */
@Tag("faults")
class FrozenNodeIT {
    private static final Duration FROZEN = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    private static void freeze(Nodes nodes, int victim, String round) throws Exception {
        int other = (victim + 1) % 3;
        try (Clients inside = Clients.start(nodes, victim, round + "-inside");
                Clients before = Clients.start(nodes, other, round + "-before");
                Clients throughout = Clients.start(nodes, (victim + 2) % 3, round + "-throughout");
                NewKeys once = new NewKeys(nodes, other, round + "-once")) {
            inside.awaitMore();
            before.awaitMore();
            long end = System.nanoTime() + FROZEN.toNanos();
            nodes.node(victim).freeze();
            before.awaitMore();
            throughout.awaitMore();
            Thread.sleep(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
            before.stopWithoutErrors();

            nodes.node(victim).wake();

            Poll.awaitThat("the woken node to catch up", Duration.ofMinutes(5), () -> answers(before, victim));
            try (Clients woken = Clients.start(nodes, victim, round + "-woken")) {
                woken.awaitMore();
                woken.stopWithoutErrors();
                throughout.awaitMore();
                throughout.stopWithoutErrors();
                // Some had no answer for 30 s: what became of their last write is unknown.
                inside.stop();
                for (int node = 0; node < 3; node++) {
                    for (Clients clients : new Clients[]{inside, before, throughout, woken}) {
                        clients.audit(node);
                    }
                }
                once.audit();
                nodes.awaitEqualFiles();
            }
        }
    }

    /** A node that is behind may refuse. An old answer fails the test at once. */
    private static boolean answers(Clients clients, int node) {
        try {
            clients.audit(node);
            return true;
        } catch (S3Exception e) {
            if (e.statusCode() != 503) {
                throw e;
            }
            return false;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aNodeThatStoodStillServesNothingOld() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            for (int round = 0; round < Rounds.of("frozen", 1); round++) {
                int leader = nodes.leader(0);
                freeze(nodes, leader, "leader-" + round);
                freeze(nodes, (nodes.leader(0) + 1) % 3, "follower-" + round);
            }
        }
    }
}
