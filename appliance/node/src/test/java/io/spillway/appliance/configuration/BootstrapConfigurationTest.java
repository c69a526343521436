package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.link.NodeAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class BootstrapConfigurationTest {
    @Test
    void unknownAndEmptyVariablesSetNothing() throws Exception {
        assertThat(new Configuration.Builder().environment(Map.of("SPILLWAY_BUCKETS", "", "SPILLWAY_PORT", "tcp://a:1"))
                .build().bootstrap())
                .isEqualTo(new BootstrapConfiguration(List.of(), Optional.empty(), List.of()));
    }

    @Test
    void variablesSetTheKeysThatNothingElseSets() throws Exception {
        assertThat(new Configuration.Builder().set("buckets=logs").environment(Map.of("SPILLWAY_BUCKETS", "other",
                "SPILLWAY_CLUSTER_PEERS", "a:1, [::1]:3", "SPILLWAY_CLUSTER_SECRET_FILE", "/secret")).build()
                .bootstrap())
                .isEqualTo(new BootstrapConfiguration(List.of(new NodeAddress("a", 1), new NodeAddress("::1", 3)),
                        Optional.of(Path.of("/secret")), List.of(new ContainerName("logs"))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"cluster.secret-file=|set both", "cluster.peers=a:1|list every node",
            "cluster.peers=a:1,a:1|list every node",
            "cluster.peers=a,b|HOST:PORT", "cluster.peers=a:1,a:2|two apart",
            "cluster.address=c:1|is not in cluster.peers", "buckets=Logs|bucket name"})
    void settingsThatCannotWorkAreRejected(String assignment, String message) {
        assertThatThrownBy(() -> new Configuration.Builder().set("cluster.peers=a:1,b:1")
                .set("cluster.secret-file=/secret").set(assignment).build())
                .isInstanceOf(ConfigurationException.class).hasMessageContaining(message);
    }
}
