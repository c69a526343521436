package io.spillway.system.packages;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The packages as an operator meets them: installed, started by the unit's own command as the unit's own user, brought to a
 * newer build and back. There is no service manager on the machine, so the unit's sandbox is checked by its own tool only.
 */
@Tag("packages") // They are made by the profile of that name.
class PackageIT {
    private static final String UNIT = "/usr/lib/systemd/system/spillway.service";
    private static final String CONFIGURATION = "/etc/spillway/spillway.yaml";
    private static final Pattern READY = Pattern.compile("^ready s3=(\\S+) ", Pattern.MULTILINE);

    @TempDir
    Path folder;

    private ThrowawayMachine machine;
    private Path built;
    private Process serving;
    private URI endpoint;

    @BeforeEach
    void boot() throws Exception {
        built = Artifacts.endingIn(".deb");
        machine = new ThrowawayMachine(folder.resolve("machine"));
    }

    private void install(String... command) throws Exception {
        succeed(command);
        // As an operator would set it; and so that tests can run side by side.
        Files.writeString(machine.changed(CONFIGURATION), """
                data: /var/lib/spillway
                s3.address: 127.0.0.1:0
                admin.address: 127.0.0.1:0
                """);
    }

    @Test
    void theUnitIsSoundAndTheDataIsItsUsersAlone() throws Exception {
        install("dpkg", "-i", built.toString());
        assertThat(succeed("systemd-analyze", "verify", UNIT)).isEmpty();
        assertThat(succeed("stat", "-c", "%U %a", "/var/lib/spillway")).isEqualTo("spillway 700\n");
        assertThat(succeed("spillway", "node", "version")).startsWith("spillway ").contains("data format ");
        assertThat(machine.run("spillway", "demo").output()).contains("the demo comes with the sources");
        assertShipsReader("/usr/lib/spillway", "/usr/share/doc/spillway");
    }

    @Test
    void objectsStayThroughAnUpgradeAndTheWayBack() throws Exception {
        install("dpkg", "-i", built.toString());
        byte[] body = "kept".getBytes(UTF_8);
        serve(bucket -> {
            bucket.create();
            bucket.put("first", body);
        });
        Path newer = rebuilt("newer", "s/^Version: .*/Version: 999/", "DEBIAN/control");
        succeed("dpkg", "-i", newer.toString());
        assertThat(succeed("dpkg-query", "-W", "spillway")).contains("999");
        serve(bucket -> {
            assertThat(bucket.read("first")).contains(body);
            bucket.put("second", body);
        });
        succeed("dpkg", "-i", built.toString());
        serve(bucket -> assertThat(bucket.keys()).containsExactly("first", "second"));
    }

    @Test
    void aBuildOfAnotherFormatIsRefusedAndTheInstalledOneGoesOn() throws Exception {
        install("dpkg", "-i", built.toString());
        serve(Bucket::create);
        String identity = Files.readString(machine.changed("/var/lib/spillway/identity"));

        Path other = rebuilt("other", "s/^newest=.*/newest=0/", "DEBIAN/preinst");
        ThrowawayMachine.Said refused = machine.run("dpkg", "-i", other.toString());

        assertThat(refused.code()).isNotZero();
        assertThat(refused.output()).contains("this package reads format").contains("nothing was changed");
        assertThat(machine.changed("/var/lib/spillway/identity")).hasContent(identity);
        serve(bucket -> assertThat(bucket.keys()).isEmpty());
    }

    @Test
    void aConfigurationWithARemovedKeyStopsTheInstallation() throws Exception {
        install("dpkg", "-i", built.toString());
        Files.writeString(machine.changed(CONFIGURATION), """
                # store.kept-changes: 1000
                tier: { beside-clients: 3MiB }
                """);

        ThrowawayMachine.Said refused = machine.run("dpkg", "-i", built.toString());

        assertThat(refused.code()).isNotZero();
        assertThat(refused.output()).contains("rename it to tier.busy-rate-limit", "nothing was changed")
                .doesNotContain("kept-changes");
    }

    @Test
    void theDebTiers() throws Exception {
        install("dpkg", "-i", built.toString());
        serve(bucket -> tier(bucket, ""));
    }

    @Test
    void fstabAndTheMountUnitMountABucketWithAFunction() throws Exception {
        install("dpkg", "-i", built.toString());
        assertThat(succeed("systemd-analyze", "verify", "spillway-mount@kept.service")).isEmpty();
        String script = Files.readString(Path.of("servers", "packaged_mount.sh"));
        serve(bucket -> {
            bucket.create();
            machine.runBeside(serving, "set -- " + endpoint + " '"
                    + Artifacts.TOP.resolve("core-cluster/functions/examples/wasm/redact.wasm") + "'\n" + script)
                    .successful();
            assertThat(bucket.read("file")).contains("[redacted]\nunit\n".getBytes(UTF_8));
        });
    }

    @Test
    void theRpmTiersAndKeepsDataAndConfigurationWhenItIsReinstalledOrRemoved() throws Exception {
        String rpm = Artifacts.endingIn(".rpm").toString();
        // The RPM database of a Debian machine knows none of the dependencies.
        install("rpm", "--install", "--nodeps", rpm);
        assertThat(succeed("stat", "-c", "%U %a", "/var/lib/spillway")).isEqualTo("spillway 700\n");
        succeed("env", "SPILLWAY_JAVA_OPTS=-XX:AOTMode=on", "spillway", "node", "version");
        serve(bucket -> tier(bucket, ""));

        succeed("rpm", "--reinstall", "--nodeps", rpm);
        assertThat(machine.changed(CONFIGURATION)).content().contains("127.0.0.1:0");
        serve(bucket -> assertThat(bucket.read(TieringJob.KEY)).contains(TieringJob.body()));

        succeed("rpm", "--erase", "spillway");
        succeed("sed", "-i", "s/^format=.*/format=999/", "/var/lib/spillway/identity");
        assertThat(machine.run("rpm", "--install", "--nodeps", rpm).output()).contains("nothing was changed");
        assertThat(machine.changed("/usr/lib/spillway")).doesNotExist();
    }

    @Test
    void theArchiveTiers() throws Exception {
        succeed("mkdir", "/opt/spillway");
        succeed("tar", "-C", "/opt/spillway", "--strip-components=1", "-xzf", Artifacts.endingIn(".tar.gz").toString());
        assertShipsReader("/opt/spillway", "/opt/spillway/doc");
        serve(bucket -> tier(bucket, "export PATH=/opt/spillway:$PATH SPILLWAY_DATA=/var/lib/spillway\n"),
                "/opt/spillway/spillway", "serve", "--data", "/var/lib/spillway", "--s3", "127.0.0.1:0", "--admin",
                "127.0.0.1:0");
    }

    private void assertShipsReader(String program, String documents) throws Exception {
        succeed("test", "-x", program + "/reader/spillway-reader.py");
        succeed("ls", program + "/reader/requirements.txt", program + "/reader/spillway_reader/cli.py",
                documents + "/docs/operations/reader.md", documents + "/docs/internals/formats/remote-pack.md");
    }

    private void tier(Bucket bucket, String profile) throws Exception {
        bucket.create();
        machine.runBeside(serving, "install -d -m 777 /mnt/archive").successful();
        TieringJob.run(bucket, "/mnt/archive/cold", script -> machine.runBeside(serving, profile + script));
    }

    private interface Use {
        void of(Bucket bucket) throws Exception;
    }

    /** Runs what the unit's ExecStart says, as the unit's User, until the bucket has been used; then it is killed. */
    private void serve(Use use) throws Exception {
        String unit = succeed("cat", UNIT);
        String[] command = Stream.concat(
                Stream.of("setpriv", "--reuid", value(unit, "User"), "--regid", value(unit, "Group"), "--clear-groups"),
                Arrays.stream(value(unit, "ExecStart").split(" "))).toArray(String[]::new);
        serve(use, command);
    }

    private void serve(Use use, String... command) throws Exception {
        Path output = Files.createTempFile(folder, "serve-", ".log");
        serving = machine.start(output, command);
        try {
            Optional<URI> s3 = Poll.until(Duration.ofMinutes(2), () -> {
                Matcher ready = READY.matcher(Files.readString(output));
                return ready.find() ? Optional.of(URI.create(ready.group(1))) : Optional.empty();
            }, serving::isAlive);
            assertThat(s3).as("it said: %s", Files.readString(output)).isPresent();
            endpoint = s3.get();
            Path data = machine.changed("/var/lib/spillway");
            try (Bucket bucket = new Bucket(s3.get(), ApplianceCredentials.of(data), "kept")) {
                use.of(bucket);
            }
        } finally {
            serving.destroyForcibly().waitFor();
        }
    }

    private static String value(String unit, String key) {
        return unit.lines().filter(line -> line.startsWith(key + "=")).findFirst().orElseThrow()
                .substring(key.length() + 1);
    }

    /** The same package with one of its control files edited. */
    private Path rebuilt(String name, String edit, String file) throws IOException, InterruptedException {
        Path made = folder.resolve(name + ".deb");
        Path content = folder.resolve(name);
        for (List<String> step : List.of(List.of("dpkg-deb", "-R", built.toString(), content.toString()),
                List.of("sed", "-i", edit, content.resolve(file).toString()),
                List.of("dpkg-deb", "--root-owner-group", "-Znone", "--build", content.toString(), made.toString()))) {
            assertThat(new ProcessBuilder(step).inheritIO().start().waitFor()).as("%s", step).isZero();
        }
        return made;
    }

    private String succeed(String... command) throws IOException, InterruptedException {
        ThrowawayMachine.Said said = machine.run(command);
        assertThat(said.code()).as("%s said: %s", String.join(" ", command), said.output()).isZero();
        return said.output();
    }
}
