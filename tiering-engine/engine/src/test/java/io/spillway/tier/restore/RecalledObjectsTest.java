package io.spillway.tier.restore;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.recall.RecallRequests.Answer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Objects came back from the target, and then their node is lost: for a while the target still has their bytes. */
class RecalledObjectsTest extends RestoreScenario {
    private static final int LARGE = 300_000;

    @Test
    void whatWasRecalledIsReadFromTheTargetAgain() throws Exception {
        Map<String, ObjectStat> before;
        try (TestNode node = open()) {
            node.createBucket();
            putWithAttributes(node, "large", bytes(1, LARGE));
            node.put("small", bytes(2, 700));
            tier(node);
            assertThat(node.settle(monthAhead())).isTrue();
            before = stats(node, "large", "small");
            recall(node, "large");
            recall(node, "small");
            assertThat(location(node, "large")).isInstanceOf(Location.Local.class);
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        }

        LostNode lost = LostNode.of(folder, clock);
        assertThat(lost.restore().rebuilt().totals().lost()).isZero();

        assertThat(lost.lost()).isEmpty();
        try (TestNode node = open()) {
            assertThat(node.read("large")).isEqualTo(bytes(1, LARGE));
            assertThat(node.read("small")).isEqualTo(bytes(2, 700));
            assertThat(stats(node, "large", "small")).as("also their class, as before the recall").isEqualTo(before);
            assertThat(node.directory().transitions().totals(node.bucket().ref()).orElseThrow().moves().stream()
                    .filter(moves -> moves.group().stage() == TierTotals.Stage.RELEASED)
                    .mapToLong(TierTotals.Moves::bytes).sum()).as("bytes that status counts as tiered")
                    .isEqualTo(LARGE + 700);

            clock.advance(TestNode.GARBAGE_GRACE.plusDays(2));
            node.engine().collector().run();
            node.engine().collector().run();
            assertThat(node.read("large")).as("the note is gone with its reason").isEqualTo(bytes(1, LARGE));
            recall(node, "large");
            assertThat(location(node, "large")).isInstanceOf(Location.Local.class);
            assertThat(node.read("large")).isEqualTo(bytes(1, LARGE));
        }
    }

    @Test
    void whatWasRecalledBeforeItsLocalCopyWasDeletedIsReadFromTheTargetToo() throws Exception {
        try (TestNode node = open()) {
            node.createBucket();
            node.put("k", bytes(1, LARGE));
            tier(node);
            recall(node, "k");
            assertThat(location(node, "k")).isInstanceOf(Location.Local.class);
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        }
        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isZero();
        try (TestNode node = open()) {
            assertThat(node.read("k")).isEqualTo(bytes(1, LARGE));
        }
    }

    @Test
    void renamesBeforeAndAfterTheLastBackupLoseNoBytes() throws Exception {
        try (TestNode node = open()) {
            release(node, LARGE);
            node.put("tiered", bytes(2, LARGE));
            tier(node);
            assertThat(node.settle(monthAhead())).isTrue();
            recall(node, "k");
            node.rename("k", "before");
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
            node.rename("tiered", "after");
        }
        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isZero();
        try (TestNode node = open()) {
            assertThat(node.list()).containsExactly("before", "tiered");
            assertThat(node.read("before")).isEqualTo(bytes(1, LARGE));
            assertThat(node.read("tiered")).isEqualTo(bytes(2, LARGE));
        }
    }

    @Test
    void whatIsWholeOnItsVolumeStaysThere() throws Exception {
        try (TestNode node = open()) {
            release(node, LARGE);
            recall(node, "k");
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        }
        assertThat(LostNode.withVolume(folder, clock).restore().rebuilt().totals().lost()).isZero();
        try (TestNode node = open()) {
            assertThat(location(node, "k")).isInstanceOf(Location.Local.class);
            assertThat(node.read("k")).isEqualTo(bytes(1, LARGE));
        }
    }

    @Test
    void anOverwrittenObjectDoesNotComeBackAsItWas() throws Exception {
        try (TestNode node = open()) {
            release(node, LARGE);
            recall(node, "k");
            node.put("k", bytes(2, LARGE));
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        }
        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isOne();
        try (TestNode node = open()) {
            assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.Damaged.class);
        }
    }

    /** Its backup is from before the recall, and nothing newer can be made. */
    @Test
    void bytesThatTheNewestBackupNamesAreNotRemoved() throws Exception {
        var faults = new FaultyCloud.Faults();
        try (TestNode node = TestNode.open(folder,
                new TestNode.Setup(new FolderTarget(), clock, Failpoints.NONE, faults))) {
            release(node, LARGE);
            recall(node, "k");
            faults.onPut((_, _, _, _, _) -> {
                throw new CloudException.AccessDenied("the key may only read and delete");
            });
            clock.advance(TestNode.GARBAGE_GRACE.plusDays(3));
            node.engine().collector().run();
            assertThat(packs(node)).hasSize(1);
        }
        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isZero();
        try (TestNode node = open()) {
            assertThat(node.read("k")).isEqualTo(bytes(1, LARGE));
        }
    }

    /** After the grace the local copy is the only one again, and a restore must not pretend otherwise. */
    @Test
    void afterTheGraceTheObjectIsToldAsLost() throws Exception {
        try (TestNode node = open()) {
            release(node, LARGE);
            recall(node, "k");
            clock.advance(TestNode.GARBAGE_GRACE.plusHours(1));
            node.engine().collector().run();
            assertThat(packs(node)).isEmpty();
        }
        assertThat(LostNode.of(folder, clock).restore().rebuilt().totals().lost()).isOne();
    }

    private static List<String> packs(TestNode node) throws CloudException {
        return node.cloud().list("", ListCursor.START, 100).items().stream().map(item -> item.key().value())
                .filter(key -> key.endsWith(".pack")).toList();
    }

    private void recall(TestNode node, String key) throws Exception {
        assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key), "test"))
                .isIn(Answer.PLANNED, Answer.LOCAL);
        assertThat(node.engine().loop().awaitRunMoves("archive", now(), Duration.ofMinutes(2))).isTrue();
    }
}
