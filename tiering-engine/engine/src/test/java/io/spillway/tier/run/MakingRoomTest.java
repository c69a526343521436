package io.spillway.tier.run;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Rules that look at the pool, windows and minStay, on a node whose volumes are as full as the test says. */
class MakingRoomTest {
    private static final int SIZE = 20_000;
    private static final long TOTAL = 1_000_000;
    private static final PolicyVersion ROOM = policy("",
            "{ name: room, when: pool.used > 0.85, until: pool.used < 0.75,"
                    + " then: { tier: cold } }");

    @TempDir
    Path folder;
    private TestNode node;

    @BeforeEach
    void fill() throws Exception {
        node = TestNode.open(folder, TestNode.Setup.plain());
        node.createBucket();
        for (int i = 0; i < 20; i++) {
            // The later in the alphabet, the colder.
            node.put("object-" + (char) ('t' - i), new byte[SIZE]);
            node.clock().advance(Duration.ofHours(1));
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static PolicyVersion policy(String times, String rule) {
        return Policies.version(1, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                %s
                rules:
                  - %s
                """.formatted(times, rule));
    }

    private long planned(PolicyVersion policy) throws Exception {
        return node.engine().runs()
                .run(new RunRequest(node.inForce(policy), node.clock().instant(), RunRequest.Reach.EVERYTHING))
                .rules().getFirst().planned();
    }

    private List<String> movedOut() throws Exception {
        return IntStream.rangeClosed('a', 't').mapToObj(letter -> "object-" + (char) letter).filter(key -> {
            try {
                return node.candidate(key).target().isPresent();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }).toList();
    }

    @Test
    void theColdestGoUntilThereWillBeRoom() throws Exception {
        node.room(TOTAL, 200_000);
        assertThat(planned(ROOM)).as("the pool is not full enough").isZero();

        node.room(TOTAL, 100_000);
        assertThat(planned(ROOM)).as("150,000 bytes are to go").isEqualTo(8);
        assertThat(planned(ROOM)).as("they are on their way").isZero();

        node.clock().advance(Duration.ofHours(2));
        assertThat(node.settle(node.clock().instant())).isTrue();
        node.clock().advance(Duration.ofHours(2));
        assertThat(node.settle(node.clock().instant())).isTrue();
        assertThat(movedOut()).containsExactly("object-m", "object-n", "object-o", "object-p", "object-q", "object-r",
                "object-s", "object-t");
        assertThat(planned(ROOM)).as("they are released, and their files outlive them for an hour").isZero();

        node.clock().advance(Duration.ofHours(2));
        assertThat(planned(ROOM)).as("the pool has filled up again meanwhile").isEqualTo(8);
    }

    @Test
    void whatWasReleasedWhileTheClockWasAheadIsNotLeavingForEver() throws Exception {
        node.room(TOTAL, 100_000);
        assertThat(planned(ROOM)).isEqualTo(8);
        for (int i = 0; i < 2; i++) {
            node.clock().advance(Duration.ofHours(2));
            assertThat(node.settle(node.clock().instant())).isTrue();
        }
        assertThat(planned(ROOM)).isZero();
        node.clock().advance(Duration.ofHours(-3));
        assertThat(planned(ROOM)).as("their files are still there").isZero();
        node.clock().advance(Duration.ofHours(2).plusMinutes(1));
        assertThat(planned(ROOM)).isEqualTo(8);
    }

    @Test
    void aDamagedBucketDoesNotKeepOthersFromMakingRoom() throws Exception {
        node.room(TOTAL, 100_000);
        var broken = new ContainerName("raw-broken");
        node.createBucket(broken);
        node.damage(node.directory().candidates().containers(Optional.empty(), 10).stream()
                .filter(container -> container.name().equals(broken)).findFirst().orElseThrow().ref());
        assertThat(planned(ROOM)).isEqualTo(8);
    }

    @Test
    void whatBeganToMakeRoomGoesOnAfterARestart() throws Exception {
        PolicyVersion one = policy("", "{ name: room, when: pool.used > 0.85 && object.key.endsWith(\"-a\"),"
                + " until: pool.used < 0.75, then: { tier: cold } }");
        node.room(TOTAL, 140_000);
        assertThat(planned(one)).isEqualTo(1);
        TestNode.Setup setup = new TestNode.Setup(new FolderTarget(), node.clock(), Failpoints.NONE,
                UnaryOperator.identity());
        node.close();
        node = TestNode.open(folder, setup);

        node.room(TOTAL, 200_000);
        assertThat(planned(ROOM)).as("between the marks, 50,000 bytes are to go and one object leaves").isEqualTo(2);
        node.room(TOTAL, 400_000);
        assertThat(planned(ROOM)).as("there is room").isZero();
        node.room(TOTAL, 170_000);
        assertThat(planned(ROOM)).as("between the marks, from the other side").isZero();
    }

    @Test
    void aMoveWaitsForItsWindow() throws Exception {
        Instant evening = node.clock().instant().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(44));
        node.clock().advance(Duration.between(node.clock().instant(), evening.minus(Duration.ofHours(8))));
        PolicyVersion nightly = policy("window: { from: \"20:00\", to: \"06:00\" }",
                "{ name: all, when: object.key.endsWith(\"-a\"), then: { tier: cold } }");

        assertThat(planned(nightly)).as("a window does not gate runs").isEqualTo(1);
        assertThat(node.settle(node.clock().instant())).as("nothing can be done now").isTrue();
        assertThat(movedOut()).isEmpty();

        node.clock().advance(Duration.ofHours(8));
        assertThat(node.settle(node.clock().instant())).isTrue();
        assertThat(movedOut()).containsExactly("object-a");
    }

    /** At this node's pace the second pack waits for six seconds, or until the engine ends. */
    @Test
    void aPackThatHasWaitedForClientsDoesNotGoWhenItsWindowHasClosed() throws Exception {
        node.close();
        node = TestNode.open(folder, TestNode.Setup.plain().withPacks(new PackLimits(8 << 20, 2, TestNode.DEAD)));
        for (char letter = 'a'; letter <= 'd'; letter++) {
            node.put("object-" + letter, new byte[3 << 20]);
        }
        Instant evening = node.clock().instant().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(44));
        node.clock().advance(Duration.between(node.clock().instant(), evening));
        node.haveClients();
        assertThat(planned(policy("window: { from: \"20:00\", to: \"21:00\" }",
                "{ name: large, when: object.size > 1000000, then: { tier: cold } }"))).isEqualTo(4);
        node.workUntil(() -> movedOut().size() >= 2);

        node.clock().advance(Duration.ofHours(1));
        node.engine().loop().close();

        assertThat(movedOut()).hasSize(2);
    }

    @Test
    void whatARuleBroughtBackStaysForItsTime() throws Exception {
        PolicyVersion out = policy("minStay: 7d",
                "{ name: out, when: object.key.endsWith(\"-a\"), then: { tier: cold } }");
        PolicyVersion back = policy("minStay: 7d",
                "{ name: back, when: object.key.endsWith(\"-a\"), then: { recall: {} } }");
        assertThat(planned(out)).as("written less than 7 days ago").isZero();
        node.clock().advance(Duration.ofDays(7));
        assertThat(planned(out)).isEqualTo(1);
        assertThat(node.settle(node.clock().instant())).isTrue();
        node.clock().advance(Duration.ofHours(2));
        assertThat(node.settle(node.clock().instant())).isTrue();

        assertThat(planned(back)).isEqualTo(1);
        assertThat(node.settle(node.clock().instant())).isTrue();
        assertThat(node.candidate("object-a").target()).isEqualTo(Optional.empty());

        node.clock().advance(Duration.ofDays(7).minusMinutes(5));
        assertThat(planned(out)).isZero();
        node.clock().advance(Duration.ofMinutes(5));
        assertThat(planned(out)).isEqualTo(1);
    }

    @Test
    void eachCopyOfAnObjectCountsAsFreed() throws Exception {
        node.room(TOTAL, 100_000, 2);
        assertThat(planned(ROOM)).isEqualTo(4);
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void anAlarmLastsWhileTheLowMarkIsOutOfReach() throws Exception {
        node.room(10 * TOTAL, TOTAL);
        assertThat(planned(ROOM)).isEqualTo(20);
        assertThat(node.engine().alarms()).singleElement().extracting(Alarm::message).asString().contains("90% full",
                "1.0 MiB more");

        node.room(10 * TOTAL, 3 * TOTAL);
        assertThat(node.engine().runs().isUnderPressure(ROOM.policy())).isFalse();
        assertThat(node.engine().alarms()).isEmpty();
    }
}
