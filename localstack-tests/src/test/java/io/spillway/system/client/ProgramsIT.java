package io.spillway.system.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.pages.Chromium;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the scripts in {@code programs/} against one appliance, over TLS because pgBackRest requires it. Each script
 * installs a program, compares the data of a round trip, and reports its row of the compatibility table.
 */
@Tag("programs")
class ProgramsIT {
    static final List<String> PROGRAMS = List.of("barman", "chromium", "duckdb", "hadoop", "iceberg", "opentofu",
            "pgbackrest", "registry", "restic");

    @TempDir
    static Path node;
    private static ApplianceProcess appliance;

    @BeforeAll
    static void start() throws Exception {
        run(new ProcessBuilder("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost",
                "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1", "-keyout", "s3.key", "-out", "s3.crt"), node);
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(node.resolve("data"))
                .with("s3.tls.certificate=" + node.resolve("s3.crt"), "s3.tls.key=" + node.resolve("s3.key")));
    }

    @AfterAll
    static void stop() throws IOException {
        if (appliance != null) {
            appliance.close();
        }
    }

    @ParameterizedTest
    @FieldSource("PROGRAMS")
    void aProgramReadsBackWhatItWrote(String program, @TempDir Path work) throws Exception {
        Files.copy(node.resolve("s3.crt"), work.resolve("s3.crt"));
        ProcessBuilder script = new ProcessBuilder("timeout", "--verbose", "15m",
                Path.of("programs", program + ".sh").toAbsolutePath().toString());
        Map<String, String> environment = script.environment();
        if (program.equals("chromium")) {
            Chromium chromium = Chromium.find();
            environment.putAll(chromium.environment());
            environment.put("CHROMIUM", chromium.program().toString());
        }
        AwsCredentials key = ApplianceCredentials.of(node.resolve("data")).resolveCredentials();
        environment.putAll(Map.of("S3_PORT", String.valueOf(appliance.s3().getPort()), "S3_ACCESS_KEY",
                key.accessKeyId(), "S3_SECRET_KEY", key.secretAccessKey(), "JAVA_HOME",
                System.getProperty("java.home")));

        run(script, work);

        assertThat(documentedRows()).as("the table of programs in docs/reference/s3.md")
                .contains(Files.readString(work.resolve("row.md")).strip());
    }

    @Test
    void theManualListsOnlyProgramsThatRun() throws IOException {
        assertThat(documentedRows()).hasSameSizeAs(PROGRAMS);
    }

    private static List<String> documentedRows() throws IOException {
        return Files.readAllLines(Path.of("../docs/reference/s3.md")).stream()
                .dropWhile(line -> !line.startsWith("| Program |"))
                .skip(2).takeWhile(line -> line.startsWith("|")).toList();
    }

    private static void run(ProcessBuilder command, Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("output.log");
        int code = command.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start()
                .waitFor();
        assertThat(code).as("%s printed:%n%s", command.command(), Files.readString(log)).isZero();
    }
}
