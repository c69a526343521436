package io.spillway.system.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.release.Release;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

/** A cluster below format level 26 refuses a rolling upgrade, and is upgraded with all nodes stopped. */
class OldClusterUpgradeIT {
    @TempDir
    Path folder;

    @Test
    void aClusterThatTheLastReleaseRunsAtLevel25() throws Exception {
        Release.FORMAT_25.unpack(folder);
        Files.move(folder.resolve("data"), folder.resolve("node-0"));
        upgrade(Release.latest(), 25, 3);
    }

    /** The fourth node gives the cluster a group map. */
    @ParameterizedTest
    @Tag("releases")
    @CsvSource({"FORMAT_23,23,3", "FORMAT_24,24,3", "FORMAT_25,25,4"})
    void aClusterOfAnOldRelease(Release release, int level, int count) throws Exception {
        upgrade(release, level, count);
    }

    private void upgrade(Release release, int level, int count) throws Exception {
        Path old = release.lib();
        try (Nodes nodes = Nodes.start(folder, 0, _ -> new String[]{"env", "-C", folder.toString()})) {
            for (int i = 0; i < count; i++) {
                nodes.add(old);
            }
            try (Clients clients = Clients.start(nodes, 0, "written")) {
                clients.awaitMore();
                int _ = nodes.node(2).stop();

                assertThatThrownBy(() -> ApplianceProcess.start(nodes.launch(2).of(PackagedAppliance.lib())).close())
                        .hasMessageContainingAll(nodes.address(0), "Nothing was changed", "Stop all nodes");
                assertThat(nodes.data(2).resolve("identity")).content().contains("format=" + level);
                nodes.restart(2);
                assertThatThrownBy(nodes::add)
                        .hasMessageContaining(
                                level == 23 ? "another release" : "the cluster is at format level " + level);

                // This node later gets entries of the old level, which the others have applied with the old release.
                nodes.node(2).kill();
                clients.awaitMore();
                clients.stopWithoutErrors();
                for (int i = 0; i < count; i++) {
                    nodes.node(i).kill();
                }

                // The last release can run at level 26, so a member that was left on it rises with the others.
                nodes.restartAllWith(i -> i == 1 && release == Release.latest() ? old : PackagedAppliance.lib());

                for (int i = 0; i < count; i++) {
                    Path identity = nodes.data(i).resolve("identity");
                    Poll.awaitThat(identity + " at format 26", Duration.ofMinutes(1),
                            () -> contentOf(identity.toFile()).contains("format=26"));
                    clients.audit(i);
                }
            }
            if (release != Release.latest()) {
                assertThat(nodes.spillway(2, "cluster", "upgrade", "finish", "--yes", "--json")).contains("FINISHED");
            }
            try (Clients clients = Clients.start(nodes, 2, "later")) {
                clients.awaitMore();
                clients.stopWithoutErrors();
                clients.audit(1);
            }
        }
    }

}
