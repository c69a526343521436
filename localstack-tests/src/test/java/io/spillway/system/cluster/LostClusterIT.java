package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The procedures of docs/operations/recovery.md, with erasure-coded objects: each needs the volumes of two nodes. */
@Order(2)
class LostClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int OBJECTS = 10;

    @TempDir
    Path folder;

    private final byte[] bytes = new byte[1 << 20];
    private final List<RunningAppliance> started = new ArrayList<>();
    private final List<Path> volumes = new ArrayList<>();
    private Nodes nodes;

    @BeforeEach
    void fill() throws Exception {
        new Random(1).nextBytes(bytes);
        // Root reads everything, unless it gives up the capabilities for that.
        String[] starter = Files.getAttribute(folder, "unix:uid").equals(0)
                ? new String[]{"setpriv", "--bounding-set=-dac_override,-dac_read_search"}
                : new String[0];
        nodes = Nodes.start(folder, 3, _ -> starter, "storage-policies.coded=erasure(2+1)",
                "storage-policy.default=coded");
        for (int node = 0; node < 3; node++) {
            volumes.add(nodes.data(node).resolve("volume"));
        }
        try (Bucket bucket = nodes.bucket(0, "data")) {
            bucket.create();
            for (int i = 0; i < OBJECTS; i++) {
                bucket.put("key-" + i, bytes);
            }
        }
        Poll.awaitThat("all fragments", TIMEOUT,
                () -> Stream.of(0, 1, 2).allMatch(node -> nodes.chunks(node).size() == OBJECTS));
    }

    @AfterEach
    void stop() throws IOException {
        for (RunningAppliance node : started) {
            node.close();
        }
        nodes.close();
    }

    private ApplianceProcess start(Launch launch) throws Exception {
        ApplianceProcess process = ApplianceProcess.start(launch);
        started.add(process);
        return process;
    }

    private RunningAppliance embed(Launch launch) throws IOException {
        started.add(EmbeddedAppliance.start(launch));
        return started.getLast();
    }

    /** The machine of a node, with another data directory. */
    private Launch machine(int node, String data, Integer... disks) {
        return Launch.on(folder.resolve(data)).with(nodes.launch(node).settings().toArray(String[]::new))
                .with(volumes(disks));
    }

    private String volumes(Integer... disks) {
        return "volumes=" + Stream.of(disks).map(disk -> volumes.get(disk).toString()).collect(Collectors.joining(","));
    }

    private String[] peers() throws IOException {
        return new String[]{"cluster.peers=" + Stream.of(0, 1, 2).map(nodes::address).collect(Collectors.joining(",")),
                "cluster.secret-file=" + Files.writeString(folder.resolve("secret"), "0123456789abcdef".repeat(2))};
    }

    private NodeId id(int node) throws Exception {
        return DataDirectory.identityOf(nodes.data(node)).orElseThrow().node();
    }

    private static String said(Object... command) {
        CommandProcess run = CommandProcess.within(command);
        return (run.out() + run.err()).replaceAll("\\s+", " ");
    }

    private void assertReadable(RunningAppliance node, Path data) throws Exception {
        try (Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(data), "data", 10)) {
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(bucket.read("key-" + i)).hasValue(bytes);
            }
        }
    }

    private static void awaitRedundancy(Path data) throws Exception {
        Poll.awaitThat("redundancy", TIMEOUT,
                () -> said("cluster", "status", "--data", data).contains("on one node only: nothing."));
    }

    @Test
    @Tag("faults")
    void oneSurvivorContinuesAndTheOthersReturnOnlyWithTheirVolumes() throws Exception {
        Path data = nodes.data(0);
        try (Bucket bucket = nodes.bucket(0, "data")) {
            bucket.put("last", new byte[10]);
        }
        nodes.spillway(0, "target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("cold").toString());
        nodes.node(0).kill();
        assertThat(CommandProcess.run("cluster", "recover", "--yes", "--data", data).err())
                .contains("other members are running");
        nodes.restart(0);
        nodes.node(1).kill();
        nodes.node(2).kill();
        Poll.awaitThat("no quorum", TIMEOUT,
                () -> said("cluster", "status", "--data", data).contains("cluster recover"));
        CommandProcess replace = CommandProcess.within("node", "replace", id(1), "--data", data);
        assertThat(replace.code()).isOne();
        assertThat(replace.err()).containsIgnoringWhitespaces("cluster recover");
        nodes.node(0).kill();
        Process waiting = CommandProcess
                .builder(Map.of(), "serve", "--data", data, "--s3", "127.0.0.1:0", "--admin", "127.0.0.1:0").start();
        try {
            Poll.awaitThat("the wait to be named", TIMEOUT,
                    () -> said("status", "--data", data).contains("waiting for its peers"));
        } finally {
            waiting.destroyForcibly().waitFor();
        }

        CommandProcess asked = CommandProcess.run("cluster", "recover", "--data", data);
        assertThat(asked.code()).isOne();
        assertThat(asked.out()).contains("other volumes return: " + OBJECTS, "take over afterwards: cold",
                id(1).toString(), id(2).toString());
        assertThat(CommandProcess.run("cluster", "recover", "--yes", "--data", data)).matches(run -> run.code() == 0);
        ApplianceProcess survivor = start(nodes.launch(0).with(peers()));
        try (Bucket bucket = nodes.bucket(0, "data")) {
            assertThat(bucket.read("last")).isPresent();
            bucket.createAnother("new");
            assertThatThrownBy(() -> bucket.put("new", new byte[10])).hasMessageContaining("needs 2 writable volumes");
        }
        Poll.awaitThat("the unreadable objects to be listed", TIMEOUT,
                () -> CommandProcess.within("object", "lost", "--data", data).code() == 4);
        assertThatThrownBy(() -> nodes.restart(1)).hasMessageContaining("the cluster was recovered");

        // Only a leader with the cluster secret admits a peer, so the node without it comes last.
        ApplianceProcess third = start(machine(2, "third", 2).with(peers()));
        start(machine(1, "second", 1).joining(nodes.invitation("invite")));
        awaitRedundancy(data);
        survivor.kill();
        assertReadable(third, data);
    }

    @Test
    void aRestoreUsesTheVolumesOfAllNodes() throws Exception {
        Path cold = folder.resolve("cold");
        nodes.spillway(0, "target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                cold.toString());
        nodes.spillway(0, "backup", "create", "--to", "cold");
        Path unmounted = Files.move(cold, folder.resolve("unmounted"));
        Poll.awaitThat("an alarm", TIMEOUT,
                () -> said("status", "--data", nodes.data(1)).contains("cold is not mounted on 3 of 3"));
        Files.setAttribute(Files.move(unmounted, cold), "unix:mode", 0);
        Poll.awaitThat("the true cause", TIMEOUT,
                () -> said("status", "--data", nodes.data(1)).contains("folder of target cold is denied"));
        Files.setAttribute(cold, "unix:mode", 0700);
        Poll.awaitThat("its end", TIMEOUT,
                () -> !said("status", "--data", nodes.data(1)).contains("the folder of target cold"));
        nodes.close();

        Path data = folder.resolve("restored");
        assertThat(CommandProcess.within("backup", "restore", "--from", "cold", "--type", "directory", "--path", cold,
                "--yes", "--master-key", nodes.data(0).resolve("master.key"), "--set", volumes(0, 1), "--data", data))
                .matches(run -> run.code() == 0);
        ApplianceProcess restored = start(machine(1, "restored", 0, 1).with(peers()));
        assertReadable(restored, data);
        assertThatThrownBy(() -> embed(machine(0, "twice", 1).with(peers()))).hasMessageContaining("is in use on node");

        volumes.add(folder.resolve("new-disk"));
        embed(machine(0, "empty", 3).with(peers()));
        RunningAppliance third = embed(machine(2, "third", 2).with(peers()));
        awaitRedundancy(data);
        restored.kill();
        assertReadable(third, data);
    }

    @Test
    @Tag("faults")
    void aCorruptNodeIsRemovedAndRevokedAndItsVolumeJoinsAgain() throws Exception {
        assertThat(nodes.node(2).stop()).isZero();
        Files.write(nodes.data(2).resolve("directory/directory.db"), new byte[8192]);
        assertThatThrownBy(() -> nodes.restart(2)).message()
                .containsIgnoringWhitespaces("spillway node replace " + id(2));

        try (NodeClient client = new NodeClient(NodeAddress.parse(nodes.address(1)),
                NodeCertificates.open(nodes.data(2).resolve("cluster/node.p12")))) {
            assertThat(isRefused(client)).isFalse();
            nodes.spillway(0, "node", "remove", id(2).toString(), "--yes");
            Poll.awaitThat("the revocation", TIMEOUT, () -> isRefused(client));
        }

        Launch join = machine(2, "again", 2).joining(nodes.invitation("invite"));
        start(join).kill();
        ApplianceProcess again = start(join);
        awaitRedundancy(nodes.data(0));
        nodes.node(0).kill();
        assertReadable(again, join.data());
    }

    private static boolean isRefused(NodeClient client) {
        try {
            byte[] _ = client.call("GET", "/facts", new byte[0], TIMEOUT);
            return false;
        } catch (IOException e) {
            return e instanceof RefusedCall refused && refused.status() == RefusedCall.FORBIDDEN;
        }
    }
}
