package io.spillway.tier.restore;

import java.time.Duration;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A recall in a protected bucket keeps the pack, so no later increment would bring a body that a backup omitted. */
class ProtectedInlineTest extends ProtectedScenario {
    @Test
    void anObjectThatIsRecalledBeforeItsReleaseIsRestoredWithItsLocalBytes() throws Exception {
        PolicyVersion policy = protect(BOTH, "{ name: all, when: 'object.size > 0', then: { tier: cold } }");
        for (int i = 0; i < 150; i++) {
            node.put("x".repeat(900) + i, bytes(i, 4000));
        }
        node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
        String key = "x".repeat(900) + 0;
        node.workUntil(() -> openIntents(node).stream().allMatch(move -> move.state() instanceof Committed));
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
        assertThat(node.candidate(key).intended()).isTrue();
        assertThat(node.engine().requestedRecalls().recall(bucket, new ObjectKey(key), "test"))
                .isEqualTo(RecallRequests.Answer.LOCAL);
        clock.advance(Duration.ofMinutes(1));
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
        node.close();

        assertThat(LostNode.withVolume(folder, clock).restore().unusable()).isEmpty();

        node = open();
        assertThat(node.cluster().localChunks().isIntact(bucket, node.candidate(key).generation())).isTrue();
    }
}
