package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.appliance.credentials.RootCredentials;
import io.spillway.cluster.api.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static io.spillway.appliance.command.DashboardSite.find;
import static org.assertj.core.api.Assertions.assertThat;

/** A root key that was replaced through the environment stays invalid in a cluster, at a second site and after a restore. */
@Isolated
@Tag("slow")
class RootKeyReplacementTest {
    private static final Key LEAKED = new Key("root", "leaked-secret");
    private static final Key NEW_SECRET = new Key("root", "second-secret");
    private static final Key NEW_ID = new Key("other", "third-secret");

    @TempDir
    private Path folder;

    private record Key(String id, String secret) {
        Map<String, String> environment() {
            return Map.of("SPILLWAY_ROOT_ACCESS_KEY", id, "SPILLWAY_ROOT_SECRET_KEY", secret);
        }

        boolean worksAt(Scene node) {
            try (S3Client s3 = S3Client.builder().endpointOverride(node.appliance.s3()).region(Region.US_EAST_1)
                    .credentialsProvider(() -> AwsBasicCredentials.create(id, secret)).build()) {
                var _ = s3.listBuckets();
                return true;
            } catch (S3Exception e) {
                assertThat(e.statusCode()).isIn(403, 503);
                return false;
            }
        }
    }

    @Test
    void nodesTakeANewKeyOneByOneOrAllAtOnceAndAnOutdatedNodeUndoesNothing() throws Exception {
        try (Scene first = startMember("first", Optional.empty());
                Scene second = startMember("second", invitationOf(first));
                Scene third = startMember("third", invitationOf(first))) {
            List<Scene> nodes = List.of(first, second, third);

            restart(third, NEW_SECRET);
            awaitReplacement(LEAKED, NEW_SECRET, nodes);
            DisasterScenario.await(
                    () -> Files.readString(folder.resolve("second/data/credentials")).contains(NEW_SECRET.secret));
            restart(second, LEAKED);
            awaitReplacement(LEAKED, NEW_SECRET, nodes);
            restart(first, NEW_SECRET);
            awaitReplacement(LEAKED, NEW_SECRET, nodes);

            nodes.forEach(Scene::stop);
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (Future<Scene> start : threads.invokeAll(
                        nodes.stream().<Callable<Scene>>map(node -> () -> start(node, NEW_ID)).toList())) {
                    assertThat(start.get()).isIn(nodes);
                }
            }
            awaitReplacement(NEW_SECRET, NEW_ID, nodes);

            first.await("cluster audit --json", out -> out.contains("accessKeyId other") && out.contains("409"));
            assertThat(first.must("cluster audit --json").out()).contains("replace root key", "refused (409)",
                    "accessKeyId other, former root").doesNotContain("-secret");
        }
    }

    @Test
    void aKeyThatEitherSiteHasReplacedEndsAtBoth() throws Exception {
        var own = new Key("paris", "secret-of-paris");
        try (Scene home = start("home", LEAKED); Scene paris = start("paris", own)) {
            home.must("site add paris --endpoint " + paris.appliance.s3() + " --buckets * --invitation "
                    + paris.field("site invite", "token"));
            DisasterScenario.await(() -> LEAKED.worksAt(paris));

            restart(home, NEW_SECRET);
            awaitReplacement(LEAKED, NEW_SECRET, List.of(home, paris));
            paris.await("site promote --yes");
            awaitReplacement(LEAKED, NEW_SECRET, List.of(home, paris));

            var third = new Key("root", "third-secret");
            restart(home, third);
            // A change makes the primary compare the settings now, instead of within 30 seconds.
            paris.must("key create --account lab");
            DisasterScenario.await(() -> !NEW_SECRET.worksAt(paris));
            assertThat(own.worksAt(paris)).isTrue();

            home.await("site promote --yes");
            awaitReplacement(NEW_SECRET, third, List.of(home, paris));
        }
    }

    @Test
    void aRestoredNodeWithAnOutdatedEnvironmentRevivesNothing() throws Exception {
        try (Scene lost = start("lost", LEAKED)) {
            lost.must("target add cold --type directory --encryption off --path @/cold");
            restart(lost, NEW_SECRET);
            lost.await("backup create --to cold");
        }
        try (Scene restored = restore(LEAKED)) {
            assertThat(LEAKED.worksAt(restored)).isFalse();
            assertThat(NEW_SECRET.worksAt(restored)).isTrue();

            restart(restored, LEAKED);
            assertThat(LEAKED.worksAt(restored)).isFalse();

            restart(restored, NEW_ID);
            awaitReplacement(NEW_SECRET, NEW_ID, List.of(restored));
        }
    }

    /** A first start that is killed may leave the file with the new key, and nothing else. */
    @ParameterizedTest
    @CsvSource({"root, false", "root, true", "other, false", "other, true"})
    void aNewKeyReplacesTheOneOfAnOlderBackup(String id, boolean afterAKilledStart) throws Exception {
        var key = new Key(id, NEW_SECRET.secret);
        try (Scene lost = start("lost", LEAKED)) {
            lost.must("target add cold --type directory --encryption off --path @/cold");
            lost.await("backup create --to cold");
        }
        restoreFiles();
        if (afterAKilledStart) {
            var _ = RootCredentials.loadOrCreate(folder.resolve("restored/data"), key.environment(), () -> null);
        }
        try (Scene restored = start("restored", key)) {
            assertThat(LEAKED.worksAt(restored)).isFalse();
            assertThat(key.worksAt(restored)).isTrue();
        }
    }

    @Test
    void aKeyFromTheEnvironmentEndsTheKeyOfTheBackupAlsoAfterAStartWithAGeneratedOne() throws Exception {
        try (Scene lost = start("lost", LEAKED)) {
            lost.must("target add cold --type directory --encryption off --path @/cold");
            lost.await("backup create --to cold");
        }
        restoreFiles();
        try (Scene restored = new Scene(folder.resolve("restored"), Map.of(), Optional.empty())) {
            assertThat(LEAKED.worksAt(restored)).isTrue();

            restart(restored, NEW_ID);
            awaitReplacement(LEAKED, NEW_ID, List.of(restored));
        }
    }

    private Scene restore(Key key) throws Exception {
        restoreFiles();
        return start("restored", key);
    }

    private void restoreFiles() throws Exception {
        var _ = DisasterScenario.answer(CommandRun.of("backup", "restore", "--from", "cold", "--type", "directory",
                "--path", folder.resolve("lost/cold"), "--master-key", folder.resolve("lost/data/master.key"),
                "--data", folder.resolve("restored/data"), "--yes", "--json"));
    }

    private Scene start(String name, Key key) throws Exception {
        return new Scene(folder.resolve(name), key.environment(), Optional.empty());
    }

    private Scene startMember(String name, Optional<String> invitation) throws Exception {
        return new Scene(folder.resolve(name), LEAKED.environment(), invitation, "profile=small",
                "cluster.address=127.0.0.1:" + FreePorts.reserve());
    }

    private static Optional<String> invitationOf(Scene member) {
        return Optional.of(find(member.must("node invite").out(), "--join (\\S+)"));
    }

    private static void restart(Scene node, Key key) throws Exception {
        node.stop();
        var _ = start(node, key);
    }

    private static Scene start(Scene node, Key key) throws Exception {
        node.environment = key.environment();
        node.restart();
        return node;
    }

    private static void awaitReplacement(Key former, Key current, List<Scene> nodes) throws Exception {
        for (Scene node : nodes) {
            DisasterScenario.await(() -> current.worksAt(node));
            assertThat(former.worksAt(node)).as("%s at %s", former, node.folder).isFalse();
        }
    }
}
