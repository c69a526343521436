package io.spillway.system.appliance;

import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.system.appliance.ApplianceProcess.Launch;

/**
 * A whole node with real ports inside the tests' JVM, where its classes are already loaded and compiled. Closing it is
 * an orderly stop, and all such nodes share their logs and transfer meters. So a test needs an {@link ApplianceProcess}
 * to crash a node, limit its heap, or read its logs, its {@code activity} or a single node's {@code cluster audit}.
 */
public final class EmbeddedAppliance implements RunningAppliance {
    private final Appliance appliance;

    private EmbeddedAppliance(Appliance appliance) {
        this.appliance = appliance;
    }

    public static EmbeddedAppliance start(Launch launch) throws IOException {
        return start(launch, Clock.systemUTC());
    }

    public static EmbeddedAppliance start(Launch launch, Clock clock) throws IOException {
        if (launch.needsProcess()) {
            throw new IllegalArgumentException("only a process can have its own JVM options, starter or build");
        }
        try {
            // The profile is the one that the heap of an ApplianceProcess selects.
            Configuration.Builder configuration = new Configuration.Builder().dataDirectory(launch.data().toString())
                    .s3(launch.s3()).set("admin.address=127.0.0.1:0").set("profile=small");
            for (String setting : launch.settings()) {
                configuration.set(setting);
            }
            return new EmbeddedAppliance(Appliance.start(configuration.build(), "test", Map.of(), clock,
                    Optional.of(launch.invitation()).filter(token -> !token.isEmpty())));
        } catch (ConfigurationException | StartException | DataDirectoryException | CredentialsException e) {
            throw new IOException("the appliance did not start: " + e.getMessage(), e);
        }
    }

    @Override
    public URI s3() {
        return appliance.s3();
    }

    @Override
    public URI admin() {
        return appliance.admin();
    }

    @Override
    public String logForFailure() {
        return "(the node's log is in the output file of the test class)";
    }

    @Override
    public void close() {
        appliance.close();
    }
}
