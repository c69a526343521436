package io.spillway.tier.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.location.Location;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code cold} takes what it is sent and answers nothing, while {@code deep} is well. */
@Tag("slow")
class HangingTargetTest extends EngineScenario {
    private static final PolicyVersion BOTH = Policies.version(2, """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: default, containers: ["raw-*"] }
            rules:
              - { name: old, when: 'object.key == "other" && object.age > days(30)', then: { tier: deep } }
              - { name: cold, when: 'object.age > days(30)', then: { tier: cold } }
            """);

    private boolean isIn(String key, String target) throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow()
                .getFirst().location() instanceof Location.Remote(var copy) && copy.target().equals(target);
    }

    /** Its release once held the walk over all open work until the time-outs of the target were over. */
    @Test
    void aReleaseThatHangsHoldsUpNoOtherTarget() throws Exception {
        tier();
        var hangs = new CountDownLatch(1);
        var answers = new CountDownLatch(1);
        faults.onPut((store, key, source, condition, journal) -> {
            hangs.countDown();
            try {
                answers.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return store.put(key, source, condition, journal);
        });
        CompletableFuture<Boolean> released = CompletableFuture.supplyAsync(() -> {
            try {
                return node.settle(monthAhead());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }, Thread.ofPlatform().daemon()::start);
        assertThat(hangs.await(1, TimeUnit.MINUTES)).isTrue();

        node.put("other", OTHER);
        node.engine().runs().run(new RunRequest(node.inForce(BOTH), monthAhead(), RunRequest.Reach.EVERYTHING));
        for (int i = 0; i < 1200 && !isIn("other", "deep"); i++) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        assertThat(isIn("other", "deep")).as("moved and released meanwhile").isTrue();
        assertThat(released).isNotDone();
        assertThat(location()).as("its backup has not arrived").isInstanceOf(Location.Both.class);

        answers.countDown();
        assertThat(released.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }

    @Test
    void deletedBytesLeaveATargetWhileAnotherHangs() throws Exception {
        node.put("other", OTHER);
        node.engine().runs().run(new RunRequest(node.inForce(BOTH), monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(isIn("other", "deep")).isTrue();
        // What was deleted first is removed first.
        node.delete("other");
        node.clock().advance(Duration.ofMinutes(1));
        node.delete("k");
        var hangs = new CountDownLatch(1);
        var answers = new CountDownLatch(1);
        node.deepFaults().onDelete((store, refs) -> {
            hangs.countDown();
            try {
                answers.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return store.delete(refs);
        });
        node.clock().advance(TestNode.GARBAGE_GRACE.plusHours(1));

        node.engine().collector().startCollection();
        assertThat(hangs.await(1, TimeUnit.MINUTES)).isTrue();
        for (int i = 0; i < 6000 && !remoteKeys().isEmpty(); i++) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(remoteKeys()).isEmpty();
        answers.countDown();
    }
}
