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
    void aMemberThatIsLeftOnTheLastReleaseRisesWithTheOthers() throws Exception {
        Release.FORMAT_25.unpack(folder);
        Files.move(folder.resolve("data"), folder.resolve("node-0"));
        Path old = Release.latest().lib();
        try (Nodes nodes = Nodes.start(folder, 0, _ -> new String[]{"env", "-C", folder.toString()})) {
            nodes.add(old);
            nodes.add(old);
            try (Clients clients = Clients.start(nodes, 0, "written")) {
                clients.awaitMore();
                clients.stopWithoutErrors();
                assertThatThrownBy(nodes::add).hasMessageContaining("the cluster is at format level 25");
                assertRollingUpgradeIsRefused(nodes, 1, 25);
                nodes.node(0).kill();

                nodes.restartAllWith(i -> i == 0 ? old : PackagedAppliance.lib());

                assertMigrated(nodes, 2, clients);
            }
        }
    }

    /** The fourth node gives the cluster a group map. */
    @ParameterizedTest
    @Tag("releases")
    @CsvSource({"FORMAT_23,23,3", "FORMAT_24,24,3", "FORMAT_25,25,4"})
    void aKilledClusterIsUpgradedAlthoughAMemberLags(Release release, int level, int count) throws Exception {
        try (Nodes nodes = Nodes.start(folder, 0)) {
            for (int i = 0; i < count; i++) {
                nodes.add(release.lib());
            }
            assertThatThrownBy(nodes::add)
                    .hasMessageContaining(level == 23 ? "another release" : "the cluster is at format level " + level);
            assertRollingUpgradeIsRefused(nodes, 2, level);
            // The stopped node later gets these entries, which the others have applied with the old release.
            try (Clients clients = Clients.start(nodes, 0, "written")) {
                clients.awaitMore();
                clients.stopWithoutErrors();
                for (int i = 0; i < count; i++) {
                    nodes.node(i).kill();
                }

                nodes.restartAllWith(_ -> PackagedAppliance.lib());

                assertMigrated(nodes, count, clients);
            }
            assertThat(nodes.spillway(2, "cluster", "upgrade", "finish", "--yes", "--json")).contains("FINISHED");
            try (Clients clients = Clients.start(nodes, 2, "later")) {
                clients.awaitMore();
                clients.stopWithoutErrors();
                clients.audit(1);
            }
        }
    }

    private static void assertRollingUpgradeIsRefused(Nodes nodes, int index, int level) throws Exception {
        int _ = nodes.node(index).stop();
        assertThatThrownBy(() -> ApplianceProcess.start(nodes.launch(index).of(PackagedAppliance.lib())).close())
                .hasMessageContainingAll(nodes.address(0), "Nothing was changed", "Stop all nodes");
        assertThat(nodes.data(index).resolve("identity")).content().contains("format=" + level);
    }

    private static void assertMigrated(Nodes nodes, int count, Clients clients) throws Exception {
        for (int i = 0; i < count; i++) {
            Path identity = nodes.data(i).resolve("identity");
            Poll.awaitThat(identity + " at format 26", Duration.ofMinutes(1),
                    () -> contentOf(identity.toFile()).contains("format=26"));
            clients.audit(i);
        }
    }
}
