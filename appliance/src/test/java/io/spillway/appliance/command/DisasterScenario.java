package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.keys.RecoveryKey;
import io.spillway.policy.check.CheckResult;
import io.spillway.tiering.targets.TargetRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Appliances with folder targets, which are lost and restored by the command. */
abstract class DisasterScenario {
    @TempDir
    Path folder;
    private final List<TierOnDisk> running = new ArrayList<>();
    private int restores;
    volatile Duration ahead = Duration.ZERO;

    @AfterEach
    void stop() {
        running.forEach(TierOnDisk::close);
    }

    TierOnDisk start(String name) throws Exception {
        return start(name, NodeIdentity.fresh(Clock.systemUTC()));
    }

    TierOnDisk start(String name, NodeIdentity identity) throws Exception {
        InstantSource time = () -> Instant.now().plus(ahead);
        running.add(TierOnDisk.open(folder.resolve(name), identity, time.withZone(ZoneOffset.UTC)));
        return running.getLast();
    }

    /** Starts what the last restore has made. */
    TierOnDisk start(CommandRun restore) throws Exception {
        var answer = answer(restore);
        return start("restored-" + restores,
                new NodeIdentity(NodeIdentity.FORMAT, new ClusterId(UUID.fromString(answer.cluster())),
                        new NodeId(UUID.fromString(answer.node())), Instant.now()));
    }

    static RestoreCommand.RestoreAnswer answer(CommandRun restore) throws Exception {
        assertThat(restore.code()).as(restore.err()).isIn(ExitCode.DONE, ExitCode.PARTLY);
        return AdminClient.read(restore.out(), RestoreCommand.RestoreAnswer.class);
    }

    void addTarget(TierOnDisk node, String name, String option, String value) throws Exception {
        addTarget(node, name, Map.of(option, value));
    }

    void addTarget(TierOnDisk node, String name, Map<String, String> options) throws Exception {
        Map<String, String> settings = new HashMap<>(options);
        settings.put("path", folder.resolve(name).toString());
        var added = node.routes().targets().add(new TargetRequest(name, "directory", settings, Map.of()));
        if (added.recoveryKey().isPresent()) {
            keep(node, added.recoveryKey().get());
        }
    }

    void renewRecoveryKey(TierOnDisk node) throws Exception {
        keep(node, node.routes().encryption().rotateRecoveryKey().result());
    }

    private void keep(TierOnDisk node, RecoveryKey key) throws Exception {
        Files.writeString(folder.resolve("recovery"), key.text());
        assertThat(node.routes().encryption().confirm(key.publicHalf())).isPresent();
    }

    /** Gives a bucket a policy of its own name, with one rule. */
    static void rule(TierOnDisk node, String bucket, String when, String then) throws Exception {
        String text = """
                apiVersion: spillway/v1
                policy: %s
                applies: { account: default, containers: [%s] }
                rules:
                  - { name: only, when: '%s', then: { %s } }
                """.formatted(bucket, bucket, when, then);
        node.routes().policies().register(
                ((CheckResult.Accepted) node.routes().policies().check(NamespaceName.DEFAULT, text)).policy(), text);
    }

    /** Writes an object, and waits until it is in the target alone. */
    static void tier(TierOnDisk node, String bucket, String key, String target) throws Exception {
        tier(node, bucket, key, content(key), target);
    }

    static void tier(TierOnDisk node, String bucket, String key, byte[] bytes, String target) throws Exception {
        if (node.engine().findContainer(new ContainerName(bucket)).isEmpty()) {
            node.createBucket(bucket);
        }
        node.put(bucket, key, bytes);
        ContainerRef ref = node.engine().findContainer(new ContainerName(bucket)).orElseThrow().ref();
        Candidates versions = node.engine().candidates();
        node.routes().engine().requestedMoves().plan(versions.container(ref).orElseThrow(), new ObjectKey(key),
                versions.current(ref, new ObjectKey(key)).orElseThrow().generation().version(), target);
        assertThat(node.routes().engine().loop().awaitRunMoves("none", Instant.now().plusSeconds(3600),
                Duration.ofMinutes(2)))
                .isTrue();
        await(() -> node.routes().engine().loop().awaitRunMoves("none", Instant.now(), Duration.ofMinutes(2))
                && !versions.current(ref, new ObjectKey(key)).orElseThrow().local());
    }

    static void deleteBucket(TierOnDisk node, String bucket) throws Exception {
        node.store()
                .deleteContainer(new RequestContext(
                        new RequestContext.Principal.AccountPrincipal(AccountName.DEFAULT, "test", KeyRights.ALL),
                        "test", Instant.now().plusSeconds(120)), new ContainerName(bucket));
    }

    static void await(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + Duration.ofMinutes(3).toNanos();
        // Many conditions run a whole command, which takes the processor from the work that is awaited.
        for (long pause = 20; !condition.call(); pause = Math.min(pause * 3 / 2, 500)) {
            assertThat(System.nanoTime()).isLessThan(end);
            Thread.sleep(pause);
        }
    }

    static byte[] content(String key) {
        byte[] bytes = new byte[20_000];
        new Random(key.hashCode()).nextBytes(bytes);
        return bytes;
    }

    static void backUp(TierOnDisk node, String... targets) {
        for (String target : targets) {
            assertThat(node.routes().engine().backups().backUp(target, _ -> {}).orElseThrow().problem()).isEmpty();
        }
    }

    static boolean isFenced(TierOnDisk node, String target) {
        return node.routes().engine().backups().backUp(target, _ -> {}).orElseThrow().problem()
                .filter(why -> why.contains("take")).isPresent();
    }

    /** With the current recovery key, if there is one. */
    CommandRun restore(String target, Object... more) {
        List<Object> words = new ArrayList<>(
                List.of("backup", "restore", "--from", target, "--type", "directory", "--path", folder.resolve(target),
                        "--data", folder.resolve("restored-" + ++restores + "/data"), "--yes", "--json"));
        if (Files.exists(folder.resolve("recovery"))) {
            words.addAll(List.of("--recovery-key", folder.resolve("recovery")));
        }
        words.addAll(List.of(more));
        return CommandRun.of(words.toArray());
    }

    List<Path> files(String target, String part) throws IOException {
        try (Stream<Path> all = ChangingTree.files(folder.resolve(target))) {
            return all.filter(file -> file.toString().contains(part) && Files.isRegularFile(file)).sorted().toList();
        }
    }
}
