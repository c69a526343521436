package io.spillway.tier.engine;

import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PackMergesTest extends EngineScenario {
    private static final int ROUNDS = 64;
    private static final PolicyVersion PROTECTING = Policies.version(1, """
            apiVersion: spillway/v1
            policy: archive
            applies: { containers: ["raw-*"] }
            protect: { target: cold }
            rules: [{ name: all, when: 'object.size > 0', then: { tier: cold, keep: { local: 20d } } }]
            """);

    private final AtomicInteger packReads = new AtomicInteger();

    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(1 << 20, 4096, TestNode.DEAD));
    }

    private static byte[] content(int round) {
        return bytes(round, round % 8 == 0 ? 9_000 : 100 + round);
    }

    /** Each leaves one pack, and its local copy. */
    private void rounds(int from, int to) throws Exception {
        for (int round = from; round < to; round++) {
            node.put("round-" + round, content(round));
            node.engine().runs().run(new RunRequest(node.inForce(PROTECTING), now(), RunRequest.Reach.EVERYTHING));
            assertThat(node.settle(now())).isTrue();
        }
    }

    private long livePacks() throws Exception {
        return node.directory().objects().page(node.bucket().ref(), 0, 1000).stream()
                .filter(pack -> pack.versions() > 0).count();
    }

    private void merge() throws Exception {
        faults.onOpen((store, ref, range) -> {
            packReads.addAndGet(ref.key().value().endsWith(".pack") ? 1 : 0);
            return store.open(ref, range);
        });
        node.engine().merges().mergeSmallPacks();
        faults.none();
    }

    private void everythingReadsFromTheTarget() throws Exception {
        assertThat(node.settle(monthAhead())).isTrue();
        for (int round = 0; round < ROUNDS; round++) {
            assertThat(node.candidate(round == 3 ? "renamed" : "round-" + round).local()).isFalse();
            assertThat(node.read(round == 3 ? "renamed" : "round-" + round)).isEqualTo(content(round));
        }
    }

    @Test
    void enoughSmallPacksBecomeOneWithoutADownloadAndGoAfterTheGrace() throws Exception {
        rounds(0, ROUNDS - 1);
        merge();
        assertThat(livePacks()).as("too few, beside the large one").isEqualTo(ROUNDS);
        rounds(ROUNDS - 1, ROUNDS);
        node.rename("round-3", "renamed");
        node.inForce(Policies.everything(2));
        merge();
        assertThat(livePacks()).as("not protected").isEqualTo(ROUNDS + 1);

        node.inForce(new PolicyVersion(PROTECTING.policy(), 3));
        merge();

        assertThat(livePacks()).isEqualTo(2);
        assertThat(packReads).hasValue(0);
        node.engine().collector().run();
        assertThat(remoteKeys()).as("older backups need the old packs").hasSize(ROUNDS + 2);
        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(2);
        everythingReadsFromTheTarget();
    }

    @Test
    void packsWithoutLocalCopiesAreDownloadedOnce() throws Exception {
        rounds(0, ROUNDS);
        node.rename("round-3", "renamed");
        assertThat(node.settle(monthAhead())).isTrue();

        merge();

        assertThat(livePacks()).isEqualTo(2);
        assertThat(packReads).as("a header and the rest of each").hasValue(2 * ROUNDS);
        collectPastTheGrace();
        everythingReadsFromTheTarget();
    }
}
