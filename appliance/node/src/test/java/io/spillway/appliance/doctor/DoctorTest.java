package io.spillway.appliance.doctor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.doctor.Doctor.Finding;
import io.spillway.appliance.doctor.Doctor.Severity;
import io.spillway.appliance.node.NodeFolders;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class DoctorTest {
    private static final Path TLS = Path.of("..", "..", "connectors", "s3-gateway", "src", "test", "resources", "tls");

    @TempDir
    private Path folder;
    private Path processes;

    @BeforeEach
    void make() throws Exception {
        new NodeFolders(configuration().node(), Clock.systemUTC()).initialise();
        processes = folder.resolve("proc");
        Files.writeString(Files.createDirectories(processes.resolve("7")).resolve("comm"), "chronyd\n");
        Files.writeString(Files.createDirectories(processes.resolve("8/fd")).getParent().resolve("limits"),
                "Max open files            1024                 4096                 files\n");
    }

    @Test
    void aSoundNodeHasNoFailure() throws Exception {
        List<Finding> findings = examine(Clock.systemUTC());

        assertThat(findings).noneMatch(finding -> finding.grade() == Severity.FAILURE);
        assertThat(findings).anyMatch(finding -> finding.what().contains("a time service synchronizes the clock"));
        try (Stream<Path> left = Files.list(folder.resolve("data"))) {
            assertThat(left.map(Path::toString)).noneMatch(name -> name.contains("doctor"));
        }
    }

    @Test
    void eachFaultIsFoundWithItsRemedy() throws Exception {
        Path token = Files.writeString(folder.resolve("data/admin-token"), "x");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
        Files.delete(processes.resolve("7/comm"));

        List<Finding> findings = examine(Clock.systemUTC(), "volumes=" + folder.resolve("unmounted"),
                "s3.address=0.0.0.0:9320");

        assertThat(findings).contains(new Finding(Severity.FAILURE, "others can read or change " + token,
                "chmod 600 " + token));
        assertThat(findings).anyMatch(finding -> finding.grade() == Severity.FAILURE
                && finding.what().equals("there is no volume at " + folder.resolve("unmounted")));
        assertThat(findings).anyMatch(finding -> finding.what().contains("no time service runs"));
        assertThat(findings).anyMatch(finding -> finding.what().contains("plain HTTP to other machines")
                && finding.remedy().equals("set s3.tls.certificate and s3.tls.key"));
        assertThat(findings).anyMatch(finding -> finding.what().contains("has opened 0 files and may open 1024"));
    }

    @Test
    void anOldCertificateAndAWrongClockAreFailures() throws Exception {
        String certificate = "admin.tls.certificate=" + TLS.resolve("ec.crt");
        String key = "admin.tls.key=" + TLS.resolve("ec.key");

        assertThat(examine(Clock.fixed(Instant.parse("2999-01-01T00:00:00Z"), ZoneOffset.UTC), certificate, key))
                .anyMatch(finding -> finding.grade() == Severity.FAILURE
                        && finding.what().startsWith("the certificate of admin.address expired on"));
        assertThat(examine(Clock.fixed(Instant.parse("1999-01-01T00:00:00Z"), ZoneOffset.UTC)))
                .anyMatch(finding -> finding.grade() == Severity.FAILURE
                        && finding.what().startsWith("the clock shows 1999"));
    }

    private List<Finding> examine(Clock clock, String... settings) throws Exception {
        return new Doctor(configuration(settings), clock, processes).examine(Optional.of(8L));
    }

    private Configuration configuration(String... settings) throws Exception {
        Configuration.Builder builder = new Configuration.Builder().dataDirectory(folder.resolve("data").toString());
        for (String setting : settings) {
            builder.set(setting);
        }
        return builder.build();
    }
}
