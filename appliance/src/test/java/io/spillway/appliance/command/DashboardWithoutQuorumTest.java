package io.spillway.appliance.command;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;

import io.spillway.cluster.api.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static io.spillway.appliance.command.DashboardSite.find;
import static io.spillway.appliance.command.DisasterScenario.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The dashboard of a node that no longer reaches the other one of its cluster. */
@Isolated
@Tag("slow")
class DashboardWithoutQuorumTest {
    @TempDir
    private Path folder;
    private volatile Duration ahead = Duration.ZERO;

    @Test
    void theOverviewNamesTheLostQuorumAndEarlierSessionsEnd() throws Exception {
        InstantSource time = () -> Instant.now().plus(ahead);
        try (var site = new DashboardSite(folder.resolve("first"), time.withZone(ZoneOffset.UTC),
                "cluster.address=127.0.0.1:" + FreePorts.reserve())) {
            new Scene(folder.resolve("second"), Optional.of(find(site.succeed("node", "invite"), "--join (\\S+)")),
                    "cluster.address=127.0.0.1:" + FreePorts.reserve()).close();

            await(() -> site.text("/").contains("is down"));
            assertThat(site.text("/")).contains("Overview The cluster has lost its quorum: requests fail.",
                    "reaches only 1 of 2 nodes");

            await(() -> {
                ahead = ahead.plusMinutes(1);
                return !site.text("/").contains("Overview");
            });
            site.logIn();
            assertThat(site.text("/")).contains("lost its quorum");
        }
    }
}
