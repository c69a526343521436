package io.spillway.system.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.release.Release;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** This build beside the last release, which is built from the repository's history. */
@Order(1)
class RollingUpgradeIT {
    @TempDir
    Path folder;

    private static CommandProcess ask(Path data, Object... words) {
        return CommandProcess.within(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
    }

    @Test
    void threeNodesAreUpgradedOneAtATimeUnderLoadAndCanGoBackUntilTheEnd() throws Exception {
        Path old = Release.latest().lib();
        Path current = PackagedAppliance.lib();
        try (Nodes nodes = Nodes.start(folder, 0)) {
            nodes.add(old);
            // Joins in both directions: a new node by an old leader, and an old one beside it.
            nodes.addEmbedded();
            nodes.add(old);
            assertThat(ask(nodes.data(1), "status").code()).isZero();
            CommandProcess early = ask(nodes.data(1), "cluster", "upgrade", "finish", "--yes");
            assertThat(early.code()).isOne();
            assertThat(early.err()).contains(nodes.address(0), nodes.address(2), "older release");

            underLoad(nodes, 2, "first", () -> nodes.restartWith(0, current));
            underLoad(nodes, 0, "last", () -> upgradeToEmbedded(nodes, 2));
            assertThat(nodes.spillway(2, "cluster", "upgrade", "status", "--json")).contains("READY");
            underLoad(nodes, 0, "back", () -> nodes.restartWith(1, old));
            assertThat(nodes.spillway(2, "cluster", "upgrade", "status", "--json")).contains("WAITING");
            nodes.awaitEqualFiles();
            underLoad(nodes, 2, "finish", () -> {
                upgradeToEmbedded(nodes, 1);
                assertThat(ask(nodes.data(1), "cluster", "upgrade", "finish", "--yes"))
                        .matches(finish -> finish.code() == 0);
            });
            nodes.awaitEqualFiles();

            Poll.awaitThat("the identity file", Duration.ofMinutes(1), () -> hasNewestFormat(nodes.data(0)));
            assertThatThrownBy(() -> nodes.add(old)).hasMessageContaining("install the cluster's release");
            assertThatThrownBy(() -> nodes.restartWith(0, old))
                    .hasMessageContaining("has format " + FormatLevel.NEWEST.number());
        }
    }

    /** Only node 0 runs the packaged jars of this build, which spares the other two their starts. */
    private static void upgradeToEmbedded(Nodes nodes, int index) throws IOException, InterruptedException {
        int _ = nodes.node(index).stop();
        nodes.restartEmbedded(index);
    }

    private static boolean hasNewestFormat(Path data) {
        try {
            return Files.readString(data.resolve("identity")).contains("format=" + FormatLevel.NEWEST.number());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface Step {
        void take() throws Exception;
    }

    /** No client of a node that stays up sees an error, and every node has all that was acknowledged. */
    private static void underLoad(Nodes nodes, int serving, String bucket, Step step) throws Exception {
        try (Clients clients = Clients.start(nodes, serving, bucket)) {
            clients.awaitMore();
            try {
                step.take();
            } catch (IOException e) {
                throw new AssertionError("the serving node said:\n" + nodes.running(serving).logForFailure(), e);
            }
            clients.awaitMore();
            clients.stopWithoutErrors();
            for (int node = 0; node < 3; node++) {
                clients.audit(node);
            }
        }
    }

    @Test
    void twoSitesOfDifferentReleasesReplicateInBothDirections() throws Exception {
        Launch newer = Launch.on(folder.resolve("newer"));
        Launch older = Launch.on(folder.resolve("older")).of(Release.latest().lib());
        byte[] large = new byte[5_000_000];
        new Random(1).nextBytes(large);
        try (RunningAppliance a = EmbeddedAppliance.start(newer);
                ApplianceProcess b = ApplianceProcess.start(older);
                Bucket atA = new Bucket(a.s3(), ApplianceCredentials.of(newer.data()), "both", 3);
                Bucket atB = new Bucket(b.s3(), ApplianceCredentials.of(newer.data()), "both", 3)) {
            String invitation = new ObjectMapper().readTree(ask(older.data(), "site", "invite", "--json").out())
                    .get("token").asText();
            assertThat(ask(newer.data(), "site", "add", "b", "--endpoint", b.s3(), "--invitation", invitation).code())
                    .isZero();
            assertThat(ask(newer.data(), "site", "replicate", "--buckets", "*").code()).isZero();
            atA.create();
            atA.put("from-newer", large);
            assertThat(ask(newer.data(), "site", "verify", "--json").out()).contains("\"equal\":true");

            List<String> promote = new ArrayList<>(
                    PackagedAppliance.command(Release.latest().lib(), PackagedAppliance.Cache.COMMANDS, List.of()));
            promote.addAll(List.of("site", "promote", "--yes", "--data", older.data().toString()));
            assertThat(new ProcessBuilder(promote).redirectErrorStream(true)
                    .redirectOutput(folder.resolve("promote.log").toFile())
                    .start().waitFor()).isZero();
            assertThat(atB.read("from-newer")).contains(large);
            atB.put("from-older", large);
            assertThat(ask(newer.data(), "site", "fail-back", "--yes").code()).isZero();
            assertThat(atA.read("from-older")).contains(large);
        }
    }
}
