package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Period;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.CompletedPart;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.salvage.SalvageStatus;
import io.spillway.cluster.salvage.SalvageStatus.Result;
import io.spillway.cluster.salvage.Salvages;
import io.spillway.tier.node.BytesSource;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SalvageTest extends RestoreScenario {
    private static final ContainerName INTO = new ContainerName(TestNode.BUCKET + "-salvaged");

    private static RemoteRemains.Finder targets(TestNode node) {
        return (bucket, problems) -> new TargetRemains(new Targets() {
            @Override
            public Optional<Target> find(String name) {
                return Optional.of(new Target(name, "COLD", node.cloud(), () -> {}, new TestKeys(), Compression.off()));
            }

            @Override
            public List<String> names() {
                return List.of("cold");
            }
        }, TestNode.CLUSTER, bucket, problems);
    }

    private static SalvageStatus salvage(TestNode node) throws Exception {
        node.cluster().salvages().start(targets(node));
        node.cluster().salvages().salvage(TestNode.BUCKET, Optional.empty(), false);
        return result(node);
    }

    private static SalvageStatus result(TestNode node) throws Exception {
        Salvages salvages = node.cluster().salvages();
        node.workUntil(() -> salvages.list().getFirst().status().state() != SalvageStatus.State.RUNNING);
        assertThat(salvages.list().getFirst().status().problem()).isEmpty();
        return salvages.list().getFirst().status();
    }

    private Path file(TestNode node) throws Exception {
        return ContainerFiles.pathOf(TestNode.directory(folder).resolve("containers"), node.bucket().ref());
    }

    private static ObjectRef salvaged(String key) {
        return ObjectRef.current(INTO, new ObjectKey(key));
    }

    @Test
    void anUntieredInlineObjectComesFromTheBackup() throws Exception {
        Path file;
        try (TestNode node = open()) {
            node.createBucket();
            node.put("inline", bytes(4, 10));
            node.engine().backups().backUp("cold", _ -> {});
            file = file(node);
        }
        Files.writeString(file, "no database");
        try (TestNode node = open()) {
            assertThat(salvage(node).counts()).isEqualTo(Map.of(Result.RESTORED, 1L));
            assertThat(node.read(salvaged("inline"))).isEqualTo(bytes(4, 10));
        }
    }

    @Test
    void backupPacksAndChunksAddUpAndADiscardLeavesNothing() throws Exception {
        Path file;
        Map<String, ObjectStat> before;
        try (TestNode node = open()) {
            release(node, 300_000);
            node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
            putWithAttributes(node, "described", bytes(2, 200_000));
            node.put("deleted", bytes(3, 20_000));
            node.delete("deleted");
            node.put("inline", bytes(4, 10));
            node.engine().backups().backUp("cold", _ -> {});
            clock.advance(Duration.ofMinutes(1));
            putInParts(node, "parts", bytes(5, 200_000));
            tier(node);
            node.put("later", bytes(6, 300_000));
            before = stats(node, "k", "described", "inline", "parts", "later");
            assertThatThrownBy(() -> salvage(node)).hasMessageContaining("is not lost");
            file = file(node);
        }
        Files.writeString(file, "no database");
        try (TestNode node = open()) {
            Salvages salvages = node.cluster().salvages();
            assertThatThrownBy(() -> salvages.discard(TestNode.BUCKET, false))
                    .hasMessageContaining("salvage it first");
            assertThat(salvage(node).counts())
                    .isEqualTo(Map.of(Result.RESTORED, 5L, Result.REBUILT, 1L, Result.DOUBTFUL, 1L))
                    .isEqualTo(salvage(node).counts());

            salvages.discard(TestNode.BUCKET, false);

            assertThat(result(node).findings()).isEmpty();
            assertThat(node.cloud().list(TestNode.CLUSTER + "/", ListCursor.START, 100).items())
                    .allMatch(item -> item.key().value().contains("namespace"));
            for (var old : before.entrySet()) {
                assertThat(node.cluster().store().stat(node.context(), salvaged(old.getKey())))
                        .usingRecursiveComparison()
                        .comparingOnlyFields("etag", "size", "attributes", "tags").isEqualTo(old.getValue());
            }
            assertThat(node.read(salvaged("k"))).isEqualTo(bytes(1, 300_000));
            assertThat(node.read(salvaged("inline"))).isEqualTo(bytes(4, 10));
            assertThatThrownBy(() -> node.read(salvaged("deleted"))).isInstanceOf(ObjectStoreException.NoSuchKey.class);
            node.createBucket();
        }
    }

    @Test
    void withoutABackupAPackIsEnough() throws Exception {
        Path file;
        try (TestNode node = open()) {
            release(node, 300_000);
            node.cluster().collector().run();
            removeBackups(node.cloud(), "");
            file = file(node);
        }
        Files.delete(file);
        try (TestNode node = open()) {
            assertThat(salvage(node).findings()).singleElement().asString().contains("ciphertext");
            assertThat(node.read(salvaged("k"))).isEqualTo(bytes(1, 300_000));
        }
    }

    private static RemoteRemains.Finder unreachable() {
        return (bucket, problems) -> new TargetRemains(new Targets() {
            @Override
            public Optional<Target> find(String name) {
                return Optional.empty();
            }

            @Override
            public List<String> names() {
                return List.of("cold");
            }
        }, TestNode.CLUSTER, bucket, problems);
    }

    @Test
    void nothingThatIsStillNeededCountsAsSalvaged() throws Exception {
        Path file;
        try (TestNode node = open()) {
            node.createBucket();
            var store = node.cluster().store();
            putWithAttributes(node, "described", bytes(1, 200_000));
            store.putPart(node.context(), upload(node, "k"), 1, new BytesSource(bytes(2, 200_000)));
            clock.advance(Duration.ofMinutes(1));
            node.put("k", bytes(3, 200_000));
            node.engine().backups().backUp("cold", _ -> {});
            UploadRef gaps = upload(node, "gaps");
            String etag = store.putPart(node.context(), gaps, 7, new BytesSource(bytes(4, 200_000))).etag();
            store.completeUpload(node.context(), gaps, Completion.of(new CompletedPart(7, etag, List.of())));
            file = file(node);
        }
        Files.delete(file);
        try (TestNode node = open()) {
            Salvages salvages = node.cluster().salvages();
            salvages.start(unreachable());
            salvages.salvage(TestNode.BUCKET, Optional.of(new ContainerName("forced")), true);
            assertThat(result(node).count(Result.SKIPPED)).isPositive();
            assertThat(salvage(node).findings()).anyMatch(line -> line.startsWith("pending: described"));

            salvages.salvage(TestNode.BUCKET, Optional.of(INTO), false);
            assertThat(result(node).counts()).isEqualTo(Map.of(Result.RESTORED, 2L, Result.DOUBTFUL, 2L));
            assertThat(node.read(salvaged("k"))).isEqualTo(bytes(3, 200_000));
            assertThat(node.read(salvaged("gaps"))).isEqualTo(bytes(4, 200_000));
            assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();

            var directory = node.cluster().directory();
            ContainerRef into = directory.findContainer(INTO).orElseThrow().ref();
            node.cluster().store().delete(node.context(),
                    node.cluster().store().stat(node.context(), salvaged("gaps")).ref(), WriteCondition.ALWAYS);
            var locking = new ObjectLock.Settings(
                    Optional.of(new ObjectLock.DefaultRetention(ObjectLock.Mode.COMPLIANCE, Period.ofDays(1))));
            directory.propose(new FileCommand.LockContainer(into, locking)).applied();
            salvage(node);
            assertThat(node.cluster().store().stat(node.context(), salvaged("gaps")).lock()).isEqualTo(ObjectLock.NONE);
            assertThat(directory.objectLockSettings(into)).contains(locking);

            salvages.start(unreachable());
            salvages.discard(TestNode.BUCKET, true);
            node.workUntil(() -> salvages.list().getFirst().status().state() != SalvageStatus.State.RUNNING);
            assertThat(directory.findContainer(TestNode.BUCKET)).isPresent();
        }
    }

    @Test
    void aSalvageFromARestoredBackupLeavesAnIntactBucketAlone() throws Exception {
        try (TestNode node = open()) {
            node.createBucket();
            node.cluster().directory().stateStore().save("salvage/" + TestNode.BUCKET.value(),
                    Cbor.encodeBase64(new SalvageStatus(node.bucket().ref(), TestNode.BUCKET, Optional.of(INTO),
                            SalvageStatus.State.RUNNING,
                            Optional.empty(), Optional.empty(), Map.of(), List.of(), "", clock.instant())));
            Salvages salvages = node.cluster().salvages();
            salvages.start(targets(node));

            JobContract.await(() -> salvages.list().getFirst().state().isOver());
            assertThat(node.cluster().directory().findContainer(INTO)).isEmpty();
            assertThat(salvages.list().getFirst().problem().orElseThrow()).contains("is readable again");
        }
    }

    @Nested
    class AsAJob implements JobContract {
        private TestNode node;

        @BeforeEach
        void loseTheBucket() throws Exception {
            node = open();
            node.createBucket();
            node.put("k", bytes(1, 20_000));
            Path file = file(node);
            node.close();
            Files.delete(file);
            restart();
        }

        private void restart() throws Exception {
            node = open();
            node.cluster().salvages().start(targets(node));
        }

        @AfterEach
        void close() {
            node.close();
        }

        @Test
        void afterARestartASalvageContinuesButADiscardDoesNot() throws Exception {
            runner().close();
            node.cluster().salvages().discard(TestNode.BUCKET, true);
            close();
            restart();
            JobContract.await(() -> runner().list().getFirst().state() == JobState.FAILED);

            runner().close();
            create();
            close();
            restart();
            assertThat(result(node).state()).isEqualTo(SalvageStatus.State.DONE);
            assertThat(hasWorked()).isTrue();
        }

        @Test
        void aDiscardCannotBePausedOrCancelledSinceItWouldDeleteAnyway() throws Exception {
            runner().close();
            node.cluster().salvages().discard(TestNode.BUCKET, true);
            for (JobAction action : List.of(JobAction.PAUSE, JobAction.CANCEL)) {
                assertThatThrownBy(() -> runner().control(TestNode.BUCKET.value(), action))
                        .isInstanceOf(JobRefusedException.class);
            }
        }

        @Override
        public JobRunner<?> runner() {
            return node.cluster().salvages();
        }

        @Override
        public String create() throws Exception {
            return node.cluster().salvages().salvage(TestNode.BUCKET, Optional.empty(), false).bucket().value();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return node.cluster().directory().findContainer(INTO).isPresent()
                    && Arrays.equals(node.read(salvaged("k")), bytes(1, 20_000));
        }
    }
}
