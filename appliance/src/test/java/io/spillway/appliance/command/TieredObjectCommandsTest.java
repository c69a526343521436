package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.admin.OneObjectView;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminToken;
import io.spillway.appliance.datadirectory.NodeIdentity;
import io.spillway.appliance.datadirectory.RunFile;
import io.spillway.appliance.node.TierOnDisk;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** What commands say of objects that are in a target. Each test has a bucket, a policy and a target of one name. */
class TieredObjectCommandsTest {
    @TempDir
    private static Path folder;
    private static TierOnDisk tier;
    private static AdminServer server;

    @BeforeAll
    static void start() throws Exception {
        SecureRandom random = new SecureRandom();
        Clock clock = Clock.systemUTC();
        NodeIdentity identity = NodeIdentity.fresh(clock);
        tier = TierOnDisk.open(folder, identity, clock);
        tier.routes().runs().start();
        server = AdminServer.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                AdminKeys.open(folder, AdminToken.ensure(folder, random), random, clock), OneObjectView.FACTS,
                new AdminServer.Ports(tier.view(identity), tier.keys(), new AccessKeyGenerator(random), tier.quotas(),
                        clock, tier.routes(), tier.metrics(new OneObjectView())));
        new RunFile(OneObjectView.FACTS.s3(), server.address(), 1, Optional.empty()).write(folder);
    }

    @AfterAll
    static void stop() {
        server.close();
        tier.close();
    }

    /** What the command prints, in one line. */
    private static String spillway(Object... words) {
        CommandRun run = CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--data", folder)).toArray());
        assertThat(run.err()).doesNotContain("spillway:");
        return run.out().replaceAll("\\s+", " ");
    }

    /** Two objects, {@code a} and {@code b}, that share a pack. */
    private static void tiered(String name) throws Exception {
        tier.createBucket(name);
        tier.put(name, "a", new byte[30_000]);
        tier.put(name, "b", new byte[30_000]);
        spillway("target", "add", name, "--type", "directory", "--path", folder.resolve(name));
        spillway("policy", "apply", Files.writeString(folder.resolve(name + ".yaml"), """
                apiVersion: spillway/v1
                policy: NAME
                applies: { containers: [NAME] }
                rules:
                  - { name: old, when: 'object.age > days(30)', then: { tier: NAME } }
                """.replace("NAME", name)), "--yes");
        assertThat(spillway("policy", "run", name, "--at", "+31d", "--wait")).contains("2 released");
    }

    private static void audit(String target) throws Exception {
        tier.routes().engine().auditor().ask(target).orElseThrow();
        tier.routes().engine().auditor().look();
    }

    private static Path pack(String target) throws Exception {
        try (Stream<Path> files = Files.walk(folder.resolve(target))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).findFirst().orElseThrow();
        }
    }

    @Test
    void explainShowsTheLastProofAsAuditsChangeIt() throws Exception {
        tiered("proven");
        assertThat(spillway("explain", "proven/a")).contains("last listed not yet")
                .containsPattern("last proof the target's stored digest, [0-9]+ seconds? ago");

        audit("proven");
        assertThat(spillway("explain", "proven/a")).contains("last proof a full read, ",
                "last listed there with its length, ");
        assertThat(spillway("explain", "proven/b", "--json")).contains("\"proof\":{\"grade\":\"whole\",\"at\":",
                "\"listed\":\"");

        Files.delete(pack("proven"));
        audit("proven");
        assertThat(spillway("explain", "proven/a")).doesNotContain("last listed")
                .contains("last proof FAILED: the copy in the target is missing", "last good proof was a full read");
    }
}
