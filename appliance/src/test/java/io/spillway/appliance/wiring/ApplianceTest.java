package io.spillway.appliance.wiring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.StartException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Isolated, because an appliance takes over the process's logging. */
@Isolated
class ApplianceTest {
    @TempDir
    Path folder;

    private Appliance start(int adminPort) throws Exception {
        Configuration configuration = new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:" + adminPort).build();
        return Appliance.start(configuration, "test", Map.of(), Clock.systemUTC(), Optional.empty());
    }

    @Test
    void portsCloseFirstAndTheDataDirectoryIsUnlockedLast() throws Exception {
        try (Appliance appliance = start(0)) {
            assertThat(appliance.stopOrder()).containsExactly("run file", "access alarms", "share credentials",
                    "ledger upgrade", "quarantine alarms",
                    "offload schedules", "recovery points", "recovery test schedule", "recovery tests", "catch-ups",
                    "surveys",
                    "restore", "job alarms",
                    "admin port",
                    "admin certificate",
                    "calls of the peer site", "S3 port", "bucket reports", "function triggers", "function runtime",
                    "metrics", "statistics", "lag history",
                    "site replication",
                    "imports and exports", "free-source jobs", "alerts", "stored alarms", "webhooks", "rollbacks",
                    "evacuations",
                    "backup scheduler",
                    "insights", "cost estimates",
                    "policy plans", "policy promises",
                    "policy scheduler", "mount monitor", "service alarms", "tiering engine", "move counters", "targets",
                    "target budgets",
                    "usage counter", "object store", "cluster port", "Vault client", "logs", "data directory",
                    "context");
        }
    }

    @Test
    void aFailureOfTheLastServiceStopsAllOthersAndKeepsItsMessage() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start(taken.getLocalPort()).close()).isInstanceOf(StartException.class)
                    .hasMessageStartingWith("admin.address 127.0.0.1:" + taken.getLocalPort());
        }
        try (Appliance again = start(0)) {
            assertThat(again.admin().getPort()).isPositive();
        }
    }

    @Test
    void aServiceThatFailsToStopDoesNotKeepOthersRunning() {
        List<String> stopped = new ArrayList<>();
        try (ShutdownStack shutdown = new ShutdownStack()) {
            shutdown.add("first", () -> stopped.add("first"));
            shutdown.add("second", () -> {
                throw new IOException("refused");
            });
            shutdown.add("third", () -> stopped.add("third"));
        }
        assertThat(stopped).containsExactly("third", "first");
    }
}
