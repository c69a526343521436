package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.admin.AdminFixture;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.admin.OneObjectView;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.RunFile;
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
        server = AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                new AdminKeys(new InMemoryAdminKeyStore(), AdminToken.readOrCreate(folder, random), random, clock),
                OneObjectView.FACTS,
                new AdminFixture.Ports(tier.view(identity), tier.keys(), new AccessKeyGenerator(random), tier.quotas(),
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
        assertThat(run.code()).as(run.err()).isZero();
        return run.out().replaceAll("\\s+", " ");
    }

    /** Two objects, {@code a} and {@code b}, that share a pack. */
    private static void tiered(String name) throws Exception {
        tier.createBucket(name);
        tier.put(name, "a", new byte[30_000]);
        tier.put(name, "b", new byte[30_000]);
        spillway("target", "add", name, "--encryption", "off", "--type", "directory", "--path", folder.resolve(name));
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
        tier.routes().engine().auditor().requestAudit(target).orElseThrow();
        tier.routes().engine().auditor().runDueAudits();
    }

    private static Path pack(String target) throws Exception {
        try (Stream<Path> files = ChangingTree.files(folder.resolve(target))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).findFirst().orElseThrow();
        }
    }

    @Test
    void explainShowsTheLastProofAsAuditsChangeIt() throws Exception {
        tiered("proven");
        assertThat(spillway("object", "explain", "proven/a")).contains("last listed not yet")
                .containsPattern("last verified checksum reported by the target, [0-9]+ seconds? ago");

        audit("proven");
        assertThat(spillway("object", "explain", "proven/a")).contains("last verified a full read, ",
                "last listed present with the correct size, ");
        assertThat(spillway("object", "explain", "proven/b", "--json")).contains(
                "\"proof\":{\"grade\":\"whole\",\"at\":",
                "\"listed\":\"");

        Files.delete(pack("proven"));
        audit("proven");
        assertThat(spillway("object", "explain", "proven/a")).doesNotContain("last listed")
                .contains("last verified FAILED: the copy in the target is missing",
                        "last successful verification was a full read");
    }

    @Test
    void aRecallFromAMissingPackEndsWithTheCause() throws Exception {
        tiered("missing");
        Files.delete(pack("missing"));

        CommandRun failed = CommandRun.of("object", "recall", "missing/a", "--wait", "--timeout", "3m", "--data",
                folder);
        assertThat(failed.code()).isOne();
        assertThat(failed.err().replaceAll("\\s+", " ")).contains("recall failed", "target missing", "object explain");
    }

    @Test
    void aStayForGoodLastsUntilSomebodyNamesAnotherOne() throws Exception {
        tiered("kept");
        spillway("object", "recall", "kept/a", "--keep-local", "forever", "--wait");
        assertThat(spillway("object", "recall", "kept", "--prefix=", "--keep-local", "forever", "--wait", "--json"))
                .contains("\"stays\":\"forever\"", "\"state\":\"done\"");
        spillway("object", "recall", "kept/a");
        spillway("object", "recall", "kept", "--prefix=", "--wait");

        for (String object : List.of("kept/a", "kept/b")) {
            assertThat(spillway("object", "explain", object)).contains("stays indefinitely", "what next nothing")
                    .doesNotContain("9999-");
        }
        assertThat(spillway("policy", "run", "kept", "--at", "+99y", "--wait")).doesNotContain("released");
        assertThat(spillway("policy", "simulate", folder.resolve("kept.yaml"))).isNotEmpty();

        spillway("object", "recall", "kept/a", "--keep-local", "7d");
        assertThat(spillway("object", "explain", "kept/a")).contains("stays until");
        assertThat(spillway("object", "recall", "kept", "--prefix=", "--keep-local", "0s", "--wait"))
                .contains("2 objects are already local");
        assertThat(spillway("policy", "run", "kept", "--at", "+31d", "--wait")).contains("2 released");
    }

    @Test
    void aPlanTellsRequestsAndTimeAndLeavesNoRecallBehind() throws Exception {
        tiered("planned");

        assertThat(spillway("object", "recall", "planned", "--prefix=", "--plan")).contains(
                "takes 1 to 2 requests and about 1 second, by an assumed 100 MiB and 100 objects a second");
        spillway("target", "limit", "planned", "--bandwidth", "1MiB/s");
        assertThat(spillway("object", "recall", "planned", "--prefix=", "--plan"))
                .contains("by the target's limit of 1MiB/s, and an assumed 100 objects a second");
        assertThat(spillway("object", "recall", "planned", "--prefix=none", "--plan")).contains("no selected object");
        assertThat(spillway("job", "list", "--kind", "recall")).doesNotContain("planned");

        assertThat(CommandRun.of("object", "recall", "planned/a", "--plan", "--data", folder).err().replaceAll("\\s+",
                " "))
                .contains("nothing was recalled", "spillway object recall planned --prefix a --plan");
        assertThat(spillway("object", "explain", "planned/a")).doesNotContain("stays");
    }

    @Test
    void anEvacuationTellsBeforeItDecrypts() throws Exception {
        spillway("target", "add", "safe", "--type", "directory", "--path", folder.resolve("safe"), "--encryption",
                "on");
        spillway("target", "add", "open", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("open"));

        assertThat(CommandRun.of("target", "evacuate", "safe", "--to", "open", "--data", folder).err()
                .replaceAll("\\s+", " ")).contains("Target open is not encrypted");
        assertThat(CommandRun.of("target", "evacuate", "open", "--to", "safe", "--data", folder).err())
                .contains("This costs").doesNotContain("encrypted");
    }

    @Test
    void anEvacuationSaysWhyItWaits() throws Exception {
        tiered("leaving");
        spillway("target", "add", "next", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("next"), "--budget",
                "1 calls/month");
        assertThat(tier.routes().engine().backups().backUp("next", _ -> {})).isPresent();
        assertThat(spillway("target", "evacuate", "leaving")).doesNotContain("waits");

        assertThat(spillway("target", "evacuate", "leaving", "--to", "next", "--yes"))
                .contains("waiting: the budget of target next is used up until ");

        Files.move(folder.resolve("leaving"), folder.resolve("unmounted"));
        tier.routes().engine().targetChecks().checkTargets();
        assertThat(spillway("target", "evacuate", "leaving")).contains("waiting: target leaving: paused: ");
        assertThat(spillway("target", "evacuate", "leaving", "--json")).contains("\"waits\":[\"target leaving");
        spillway("job", "pause", "evacuation:leaving");
        assertThat(spillway("target", "evacuate", "leaving")).doesNotContain("waits");
    }

    @Test
    void aPackThatNothingRefersToIsCountedByAMetric() throws Exception {
        tiered("stray");
        Path stray = Files.copy(pack("stray"), pack("stray").resolveSibling("0123-1.pack.object"));
        Files.setLastModifiedTime(stray, FileTime.from(Instant.now().minus(Duration.ofDays(30))));

        audit("stray");

        try (Metrics metrics = tier.metrics(new OneObjectView())) {
            assertThat(metrics.scrape().lines()).contains("spillway_target_unowned_objects{target=\"stray\"} 1.0");
        }
    }
}
