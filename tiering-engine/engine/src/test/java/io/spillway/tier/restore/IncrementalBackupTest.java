package io.spillway.tier.restore;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

class IncrementalBackupTest extends RestoreScenario {
    private void fill(TestNode node) throws Exception {
        node.createBucket();
        for (int i = 0; i < 150; i++) {
            node.put("x".repeat(900) + i, bytes(i, 8000));
        }
        backUp(node);
    }

    private void backUp(TestNode node) {
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
        clock.advance(Duration.ofMinutes(1));
    }

    private static List<StoredBackups.Entry> chain(TestNode node) throws Exception {
        String key = backups(node.cloud()).getFirst();
        StoredBackups stored = StoredBackups.list(node.cloud(), key.substring(0, key.lastIndexOf('/') + 1));
        return stored.chain(stored.all().getFirst().name());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackupLeavesOutInlineObjectsOnlyWhileTheTargetHasThemInPacks(boolean revoked) throws Exception {
        try (TestNode node = open()) {
            node.createBucket();
            for (int i = 0; i < 150; i++) {
                node.put("x".repeat(900) + i, bytes(i, 4000));
            }
            tier(node);
            node.put("untiered", bytes(150, 4000));
            backUp(node);
            assertThat(chain(node).getFirst().length()).isLessThan(150 * 1000);
            if (revoked) {
                for (Intent move : openIntents(node)) {
                    var committed = (TransitionState.Committed) move.state();
                    var _ = node.directory().transitions().advance(move, committed.revoke("its pack is missing"));
                }
                backUp(node);
                assertThat(chain(node)).hasSize(2);
            }
        }

        assertThat(LostNode.of(folder, clock).restore().unusable()).isEmpty();

        try (TestNode node = open()) {
            int inline = 0;
            for (int i = 0; i < 150; i++) {
                assertThat(node.read("x".repeat(900) + i)).isEqualTo(bytes(i, 4000));
                inline += location(node, "x".repeat(900) + i) instanceof Location.Inline ? 1 : 0;
            }
            assertThat(inline).isEqualTo(revoked ? 100 : 0);
            assertThat(node.read("untiered")).isEqualTo(bytes(150, 4000));
        }
    }

    @Test
    void aChainStaysShortAndRestoresItsLastState() throws Exception {
        Map<String, ObjectStat> before;
        try (TestNode node = open()) {
            fill(node);
            String base = chain(node).getFirst().toString();
            for (int i = 0; i < 18; i++) {
                node.put("k" + i % 2, new byte[0]);
                backUp(node);
                assertThat(chain(node)).hasSizeBetween(2, 16).first().hasToString(base);
                assertThat(chain(node).getLast().length()).isLessThan(chain(node).getFirst().length() / 5);
            }
            before = stats(node, "k0", "k1");
        }
        assertThat(LostNode.withVolume(folder, clock).restore().unusable()).isEmpty();
        try (TestNode node = open()) {
            assertThat(stats(node, "k0", "k1")).isEqualTo(before);
            assertThat(node.cluster().directory().recount(node.bucket().ref())).isEqualTo(Usage.NONE);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aViewOrRehearsalListsABucketAgainWhoseBackupWasPrunedMeanwhile(boolean rehearsal) throws Exception {
        try (TestNode node = open()) {
            node.createBucket();
            node.put("first", new byte[0]);
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
            String listed = containerBackup(node);
            var target = new Target("cold", "COLD", node.cloud(), () -> {}, new TestKeys(), Compression.off());
            var restore = new Restore(
                    new Restore.Source(target, TargetOwnership.of(node.cloud()), Restore.PlainBackups.TRUSTED, false),
                    Map::of, folder.resolve("view/scratch"), clock, (_, _) -> assertThatCode(() -> {
                        node.put("second", new byte[0]);
                        backUp(node);
                    }).doesNotThrowAnyException());

            var rebuild = DirectoryRebuilder
                    .begin(new DirectoryRebuilder.Settings(folder.resolve("view/directory"), Set.of(),
                            new Graces(TestNode.GARBAGE_GRACE), new DirectoryRebuilder.Secrets.Dropped()), clock);
            RestoreReport report = rehearsal
                    ? restore.rehearse(rebuild, _ -> {})
                    : restore.restoreReadOnly(Instant.MAX, rebuild, _ -> {});

            assertThat(backups(node.cloud())).doesNotContain(listed);
            assertThat(report.unusable()).isEmpty();
            assertThat(report.rebuilt().totals().objects()).isEqualTo(2);
        }
    }

    @Test
    @Tag("faults")
    void aChainThatHasLostItsBaseIsReplaced() throws Exception {
        try (TestNode node = open()) {
            fill(node);
            node.put("k", new byte[0]);
            backUp(node);
            assertThat(chain(node)).hasSize(2);
            node.cloud().delete(List.of(chain(node).getFirst().ref()));

            backUp(node);

            assertThat(chain(node)).hasSize(1);
        }
    }

    @Test
    void anUnchangedBucketCostsNoRequestToACloud() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        try (TestNode node = TestNode.open(folder, TestNode.Setup.plain().withCloud(store -> (CloudStore) Proxy
                .newProxyInstance(getClass().getClassLoader(), new Class<?>[]{CloudStore.class},
                        (_, method, arguments) -> {
                            requests.add(Arrays.toString(arguments));
                            return method.getName().equals("identity")
                                    ? new TargetIdentity("s3", "", "bucket", store.identity().prefix())
                                    : method.invoke(store, arguments);
                        })))) {
            node.createBucket();
            String bucket = node.bucket().ref().value();
            backUp(node);
            assertThat(requests).anyMatch(request -> request.contains(bucket));
            requests.clear();

            backUp(node);

            assertThat(requests).noneMatch(request -> request.contains(bucket));
        }
    }

    @Test
    @Tag("faults")
    void aDamagedBaseStartsANewChainAndThePreviousChainStays() throws Exception {
        try (TestNode node = open()) {
            fill(node);
            node.put("k", new byte[0]);
            backUp(node);
            List<String> previous = chain(node).stream().map(Object::toString).toList();
            try (Stream<Path> files = Files.walk(folder)) {
                Path base = files.filter(file -> file.endsWith(previous.getFirst() + ".object")).findAny()
                        .orElseThrow();
                FileTime modified = Files.getLastModifiedTime(base);
                byte[] bytes = Files.readAllBytes(base);
                bytes[bytes.length / 2] ^= 1;
                Files.setLastModifiedTime(Files.write(base, bytes), modified);
            }
            backUp(node);
            assertThat(chain(node)).hasSize(1);

            for (int day = 0; day < 8; day++) {
                clock.advance(Duration.ofDays(1));
                node.put("k", new byte[0]);
                backUp(node);
            }
            assertThat(backups(node.cloud())).containsAll(previous);
        }
    }
}
