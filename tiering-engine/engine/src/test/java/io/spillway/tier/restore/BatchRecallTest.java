package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.move.RecallWriter;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.recall.RecallRequests;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The objects of a pack are recalled with one commit, which has a condition for each of them. */
class BatchRecallTest extends RestoreScenario {
    private static final int OBJECTS = 12;
    private final Queue<Step> steps = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Callable<?>> beforeCommit = new AtomicReference<>(() -> null);
    private TestNode node;

    @BeforeEach
    void tierOnePack() throws Exception {
        node = TestNode.open(folder, new TestNode.Setup(new FolderTarget(), clock, this::observe, cloud -> cloud)
                .withPacks(new PackLimits(1 << 20, 100, TestNode.DEAD)));
        var _ = TargetOwnership.of(node.cloud()).claim(TestNode.CLUSTER.value());
        node.createBucket();
        for (int i = 0; i < OBJECTS; i++) {
            node.put("k" + i, content(i));
        }
        tier(node);
        assertThat(node.settle(monthAhead())).isTrue();
        for (int i = 0; i < OBJECTS; i++) {
            assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("k" + i), "test"))
                    .isEqualTo(RecallRequests.Answer.PLANNED);
        }
        steps.clear();
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** Objects with even numbers are small enough to be inline. */
    private static byte[] content(int number) {
        return bytes(number, number % 2 == 0 ? 700 : 30_000);
    }

    private void observe(Step step, Failpoints.Side side) {
        if (side == Failpoints.Side.AFTER) {
            steps.add(step);
        } else if (step == Step.RECALL) {
            Assertions.assertThatCode(beforeCommit.getAndSet(() -> null)::call).doesNotThrowAnyException();
        }
    }

    private void finishRecalls() throws Exception {
        node.workUntil(() -> openIntents(node).isEmpty());
    }

    private void assertReadableFrom(int first, Class<? extends Location> where) throws Exception {
        for (int i = first; i < OBJECTS; i++) {
            assertThat(location(node, "k" + i)).as("k" + i).isInstanceOf(where);
            assertThat(node.read("k" + i)).isEqualTo(content(i));
        }
    }

    @Test
    void oneSyncAndOneCommitRecallThePack() throws Exception {
        finishRecalls();

        node.workUntil(() -> steps.contains(Step.RECALL));
        assertThat(steps).containsExactly(Step.STORE, Step.RECALL);
        assertReadableFrom(0, Location.Near.class);
        assertThat(location(node, "k0")).isInstanceOf(Location.Inline.class);
        assertThat(location(node, "k1")).isInstanceOf(Location.Local.class);
    }

    @Test
    void writesOfClientsBeforeTheCommitWin() throws Exception {
        beforeCommit.set(() -> {
            node.put("k0", content(100));
            node.put("k1", content(101));
            node.delete("k2");
            node.delete("k3");
            node.rename("k4", "inline");
            node.rename("k5", "chunk");
            return null;
        });

        finishRecalls();

        assertThat(node.read("k0")).isEqualTo(content(100));
        assertThat(node.read("k1")).isEqualTo(content(101));
        assertThat(node.list()).doesNotContain("k2", "k3", "k4", "k5");
        assertThat(node.read("inline")).isEqualTo(content(4));
        assertThat(node.read("chunk")).isEqualTo(content(5));
        assertThat(location(node, "chunk")).isInstanceOf(Location.Local.class);
        assertReadableFrom(6, Location.Near.class);
    }

    @Test
    void damagedObjectsStayRemoteAndHoldUpNoOther() throws Exception {
        corruptInTarget("k0");
        corruptInTarget("k1");

        finishRecalls();

        assertReadableFrom(2, Location.Near.class);
        for (String key : List.of("k0", "k1")) {
            assertThat(location(node, key)).isInstanceOf(Location.Remote.class);
            assertThat(node.directory().transitions().latest(node.bucket().ref(), node.candidate(key).generation())
                    .flatMap(RecallWriter::failureReason)).isPresent();
        }
        node.workUntil(() -> node.engine().alarmBook().versionsWithAlarms().size() == 2);
        assertThat(node.engine().alarms()).anyMatch(alarm -> alarm.message().contains("cannot be recalled"));
        assertThat(node.engine().readability().findLost(node.bucket(), List.of(node.stat("k1"), node.stat("k2"))))
                .containsExactly(node.stat("k1").version());
        assertThat(steps).doesNotContain(Step.FETCHED);
    }

    private void corruptInTarget(String key) throws Exception {
        try (Stream<Path> files = Files.walk(folder)) {
            Path pack = files.filter(file -> file.toString().contains(".pack") && file.toFile().length() > 100_000)
                    .findFirst().orElseThrow();
            byte[] stored = Files.readAllBytes(pack);
            stored[(int) location(node, key).remoteCopy().orElseThrow().offset() + 600] ^= 1;
            Files.write(pack, stored);
        }
    }

    @Test
    void aRestoreWithinTheGarbageGraceReadsThePackAgain() throws Exception {
        finishRecalls();
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        node.close();

        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isZero();

        node = open();
        clock.advance(TestNode.GARBAGE_GRACE.plusDays(2));
        node.engine().collector().run();
        assertReadableFrom(0, Location.class);
    }
}
