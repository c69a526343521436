package io.spillway.appliance.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.check.CheckResult;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.tiering.targets.admin.TargetReferences;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Objects are in several targets, one of which is not there for weeks, or never again. */
class MissingTargetTest {
    @TempDir
    Path folder;
    private Duration ahead = Duration.ZERO;
    private final Clock clock = new Clock() {
        @Override
        public Instant instant() {
            return Instant.now().plus(ahead);
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    };
    private TierOnDisk node;

    @BeforeEach
    void open() throws Exception {
        node = TierOnDisk.open(folder, NodeIdentity.fresh(clock), clock);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void addTargets(String... names) throws Exception {
        for (String name : names) {
            node.addFolderTarget(name, folder.resolve(name));
        }
    }

    private void put(String bucket, String key) throws Exception {
        node.put(bucket, key, new byte[20_000]);
    }

    private void register(String rules) throws Exception {
        String text = """
                apiVersion: spillway/v1
                policy: both
                applies: { account: default, containers: ["*"] }
                rules:
                """ + rules;
        CheckResult checked = node.routes().policies().check(NamespaceName.DEFAULT, text);
        assertThat(checked).as(checked.toString()).isInstanceOf(CheckResult.Accepted.class);
        node.routes().policies().register(((CheckResult.Accepted) checked).policy(), text);
    }

    private void moveEverything() throws Exception {
        ahead = Duration.ofDays(2);
        node.routes().runs().requestRun("both", Optional.empty());
        assertThat(node.routes().runs().runDue()).isPositive();
        assertThat(node.routes().engine().loop().awaitRunMoves("both", clock.instant(), Duration.ofMinutes(2)))
                .isTrue();
    }

    private long packs(String target) throws IOException {
        try (Stream<Path> files = ChangingTree.files(folder.resolve(target))) {
            return files.filter(file -> file.toString().contains(".pack")).count();
        }
    }

    private void collectAfter(int days) throws Exception {
        ahead = ahead.plusDays(days);
        var _ = node.routes().engine().collector().run();
    }

    /** Deleted bytes have to leave in time, whatever another target does. */
    @Test
    void garbageLeavesOneTargetWhileTheOtherIsAwayAndThatOneWhenItIsBack() throws Exception {
        addTargets("near", "far");
        node.createBucket("one");
        put("one", "near");
        put("one", "far");
        register("""
                  - { name: near, when: 'object.key.startsWith("near") && object.age > days(1)', then: { tier: near } }
                  - { name: far, when: 'object.key.startsWith("far") && object.age > days(1)', then: { tier: far } }
                """);
        moveEverything();
        for (String target : List.of("near", "far")) {
            assertThat(node.routes().engine().backups().backUp(target, _ -> {}).orElseThrow().isComplete()).isTrue();
            assertThat(packs(target)).isOne();
        }
        Files.move(folder.resolve("far"), folder.resolve("unmounted"));
        node.delete("one", "near");
        node.delete("one", "far");
        collectAfter(10);
        assertThat(packs("near")).isZero();
        Files.move(folder.resolve("unmounted"), folder.resolve("far"));
        assertThat(packs("far")).isOne();
        collectAfter(1);
        assertThat(packs("far")).isZero();
    }

    /** A rule keeps copies in two targets, and one of them burns down. */
    @Test
    void aTargetThatIsLostIsRemovedWhenNothingPointsThere() throws Exception {
        addTargets("burnt", "safe", "fresh");
        for (String bucket : List.of("kept", "deleted")) {
            node.createBucket(bucket);
            put(bucket, "object");
        }
        register("  - { name: old, when: 'object.age > days(1)', then: { tier: [burnt, safe] } }\n");
        moveEverything();
        assertThat(packs("burnt")).isEqualTo(2).isEqualTo(packs("safe"));

        TargetAdministration targets = node.routes().targets();
        node.delete("deleted", "object");
        Files.move(folder.resolve("burnt"), folder.resolve("ashes"));
        assertThatExceptionOfType(TierException.class).isThrownBy(() -> targets.removeLost("burnt"))
                .withMessageContaining("policy both has a rule that moves objects there")
                .withMessageContaining("1 object has one of two copies there");

        register("  - { name: old, when: 'object.age > days(1)', then: { tier: [fresh, safe] } }\n");
        targets.setEvacuation("burnt", Optional.of(new Evacuation("fresh", false)));
        assertThat(node.routes().engine().loop().evacuate()).isTrue();
        assertThat(packs("fresh")).isOne();

        assertThatExceptionOfType(TierException.class).isThrownBy(() -> targets.remove("burnt"))
                .withMessageContaining("spillway target remove burnt --lost");
        TargetReferences.PendingGarbage left = targets.pendingGarbage("burnt");
        assertThat(left.objects()).isEqualTo(2);
        assertThat(left.bytes()).isPositive();
        targets.removeLost("burnt");
        assertThat(targets.list()).extracting(target -> target.record().name()).containsExactly("fresh", "safe");

        collectAfter(10);
        assertThat(packs("safe")).as("the other copy of what was deleted goes").isOne();
        collectAfter(2);
        Garbage garbage = node.engine().garbage();
        Instant ever = Instant.ofEpochMilli(Long.MAX_VALUE);
        for (ContainerRef container : garbage.containersWithGarbage(ever, Optional.empty(), 10)) {
            assertThat(garbage.dueRemoteNotes(container, ever, Optional.empty(), 10)).isEmpty();
        }
        assertThat(node.read("kept", "object")).isEqualTo(new byte[20_000]);
    }
}
