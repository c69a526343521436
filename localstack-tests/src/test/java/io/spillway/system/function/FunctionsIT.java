package io.spillway.system.function;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The life cycle of functions, by the command line. */
class FunctionsIT {
    @TempDir
    private static Path folder;
    @AutoClose
    private static EmbeddedAppliance appliance;
    private static CommandLine cli;

    @BeforeAll
    static void start() throws Exception {
        Path data = folder.resolve("data");
        appliance = EmbeddedAppliance.start(Launch.on(data));
        cli = CommandLine.of(data);
        try (var bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "notes")) {
            bucket.create();
            bucket.put("a", "ask anna@example.com\033[2J".getBytes(UTF_8));
        }
    }

    @Test
    void aFunctionIsDeployedTestedRolledBackAndRemoved() throws Exception {
        cli.done("function deploy --name f --on get:notes --env TOKEN=top-secret",
                CommandLine.padded(folder, "redact", 70));
        assertThat(cli.done("function test f notes/a")).contains("Get succeeded", "| ask [redacted]?[2J");
        cli.done("function deploy --name f --on created:notes/new/", CommandLine.example("tagger"));
        assertThat(cli.done("function test f notes/a")).contains("not carried out", "kind");
        assertThat(cli.done("function show f --json")).contains("TOKEN").doesNotContain("top-secret");
        assertThat(cli.done("function rollback f")).contains("version 3", "get:notes");
        for (int i = 0; i < 8; i++) {
            cli.done("function rollback f");
        }
        assertThat(cli.json("function versions f")).hasSize(10);
        assertThat(cli.refused("function rollback f --to 1")).contains("no earlier version 1");
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("top-secret")).as("%s", file)
                        .isFalse();
            }
        }
        cli.done("function delete f");
        assertThat(cli.refused("function logs f")).contains("has no function f");
    }

    @Test
    void badInputIsRefusedWithItsRemedy() throws Exception {
        assertThat(cli.refused("function deploy --name bad pom.xml")).contains("wasm32-wasip1");
        assertThat(cli.refused("function deploy --name bad", CommandLine.padded(folder, "hello", 1024)))
                .contains("release mode");
        Map.of("a/b", "letters", "bad --on created:absent", "has no bucket", "bad --on sometimes", "schedule:CRON",
                "bad --role absent", "create-role",
                "bad --host 127.0.0.1:" + appliance.s3().getPort(), "functions.allowed-hosts", "bad --memory 2GiB",
                "1GiB", "bad --timeout soon", "500ms", "bad --account absent", "key create")
                .forEach((options,
                        remedy) -> assertThat(
                                cli.refused("function deploy --name " + options, CommandLine.example("hello")))
                                .contains(remedy));
        assertThat(cli.done("function list")).doesNotContain("bad");
    }

    @Test
    void anAccountManagesItsOwnFunctionsWithinItsQuotas() throws Exception {
        JsonNode key = cli.json("key create --account lab");
        var tenant = new CommandLine(List.of("--admin", appliance.admin(), "--token",
                "s3:" + key.findValue("accessKeyId").asText() + ":" + key.findValue("secretAccessKey").asText()));
        Path hello = CommandLine.example("hello");
        assertThat(tenant.refused("function deploy --name hi --on get:notes", hello))
                .contains("lab has no bucket notes");
        assertThat(tenant.refused("function list --account default")).contains("another account");
        var credentials = StaticCredentialsProvider.create(AwsBasicCredentials
                .create(key.findValue("accessKeyId").asText(), key.findValue("secretAccessKey").asText()));
        try (var own = new Bucket(appliance.s3(), credentials, "reused");
                var foreign = new Bucket(appliance.s3(), ApplianceCredentials.of(folder.resolve("data")), "reused")) {
            own.create();
            tenant.done("function deploy --name hi --on get:reused", hello);
            own.remove();
            foreign.create();
            foreign.put("a", new byte[3]);
            assertThat(foreign.read("a").orElseThrow()).hasSize(3);
            assertThat(tenant.done("function list")).contains("no longer has the bucket");
        }
        assertThat(tenant.done("function test hi")).contains("hello, world");
        assertThat(tenant.refused("function test hi notes/a")).doesNotContain("hello");
        tenant.refused("function quota --functions 100");

        cli.done("function quota --account lab --functions 1 --modules 30KiB --run-time 0s");
        assertThat(tenant.refused("function deploy --name second", hello)).contains("quota of functions");
        assertThat(tenant.refused("function deploy --name hi --on", "", CommandLine.example("tagger")))
                .contains("quota of 30 KiB");
        assertThat(tenant.refused("function test hi")).contains("deferred", "run time");

        cli.done("account delete lab --yes");
        assertThat(cli.json("function list --account lab")).isEmpty();
    }
}
