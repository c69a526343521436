package io.spillway.tier.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Renames of objects that are in a target, or on their way to or from it. */
class RenameTest extends EngineScenario {
    private final AtomicReference<Step> renameAt = new AtomicReference<>();
    private volatile String newKey = "renamed";

    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD)).withFailpoints((step, side) -> {
            if (side == Failpoints.Side.BEFORE && renameAt.compareAndSet(step, null)) {
                try {
                    node.rename("k", newKey);
                } catch (ObjectStoreException e) {
                    throw new IllegalStateException(e);
                }
            }
        });
    }

    private void release() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
    }

    private void recall(String key) throws Exception {
        var _ = node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key), "test");
        assertThat(node.settle(now())).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"ATTEMPT", "PUT", "COMMIT", "RELEASE"})
    void aMoveContinuesUnderTheNewKey(Step step) throws Exception {
        renameAt.set(step);
        release();
        assertThat(node.candidate("renamed").local()).isFalse();
        assertThat(node.directory().transitions().listIntents(node.bucket().ref(), Optional.empty(), 10))
                .extracting(intent -> intent.generation().key().value()).containsExactly("renamed");
        collectPastTheGrace();
        assertThat(node.read("renamed")).isEqualTo(BYTES);
        assertThat(remoteKeys()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"RECALL_WRITE", "FETCH", "RECALL"})
    void aRecallContinuesUnderTheNewKey(Step step) throws Exception {
        release();
        renameAt.set(step);
        recall("k");
        assertThat(node.candidate("renamed").local()).isTrue();
        assertThat(node.read("renamed")).isEqualTo(BYTES);
    }

    @Test
    void thePolicyJudgesAnUploadByTheNewKey() throws Exception {
        newKey = "held/k";
        renameAt.set(Step.PUT);
        release();
        assertThat(node.candidate("held/k").target()).isEmpty();
        node.rename("held/k", "free");
        release();
        assertThat(node.candidate("free").local()).isFalse();
    }

    @Test
    void aPackRewriteFindsRenamedObjects() throws Exception {
        node.delete("k");
        for (String key : List.of("a", "b", "c")) {
            node.put(key, bytes(key.hashCode(), 20_000));
        }
        duringUpload(() -> node.rename("a", "x"));
        release();
        String pack = remoteKeys().getFirst();
        faults.onOpen((_, _, _) -> {
            throw new AssertionError("a rename read from the target");
        });
        node.rename("b", "a");
        node.rename("x", "c");
        faults.none();
        collectEverything();
        assertThat(remoteKeys()).hasSize(1).doesNotContain(pack);
        assertThat(node.read("c")).isEqualTo(bytes("a".hashCode(), 20_000));
        assertThat(node.read("a")).isEqualTo(bytes("b".hashCode(), 20_000));
    }

    private void collectEverything() throws Exception {
        collectPastTheGrace();
        node.clock().advance(TestNode.DEAD);
        collectPastTheGrace();
        collectPastTheGrace();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomOperationsLoseAndLeakNothing(long seed) throws Exception {
        Random random = new Random(seed);
        Map<String, byte[]> model = new TreeMap<>(Map.of("k", BYTES));
        for (int i = 0; i < 60; i++) {
            String existing = List.copyOf(model.keySet()).get(random.nextInt(model.size()));
            String key = "k" + random.nextInt(10);
            switch (random.nextInt(14)) {
                case 0 -> tier();
                case 1 -> release();
                case 2 -> recall(existing);
                case 3 -> collectPastTheGrace();
                case 4, 5, 6, 7 -> {
                    model.put(key, bytes(i, List.of(0, 500, 20_000, 300_000).get(random.nextInt(4))));
                    node.put(key, model.get(key));
                }
                default -> {
                    node.rename(existing, key);
                    model.put(key, model.remove(existing));
                }
            }
            assertThat(node.list()).containsExactlyElementsOf(model.keySet());
            for (var object : model.entrySet()) {
                assertThat(node.read(object.getKey())).as("step %d", i).isEqualTo(object.getValue());
            }
        }
        assertThat(node.engine().auditor().requestAudit("cold")).isPresent();
        node.engine().auditor().runDueAudits();
        assertThat(node.engine().auditor().reports().getFirst().troubles()).isEmpty();
        for (String key : model.keySet()) {
            node.delete(key);
        }
        collectEverything();
        assertThat(remoteKeys()).isEmpty();
    }
}
