package io.spillway.appliance.admin;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.EvacuationAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetGarbage;
import io.spillway.admin.TargetState;
import io.spillway.admin.WorkState;
import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.policy.check.CheckResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Emptying a target as an operator does it, while the engine runs by itself. */
@Tag("slow")
class EvacuationRoutesTest {
    private static final Secret TOKEN = new Secret("the-token-of-this-test");
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: default, containers: [raw] }
            rules:
              - { name: old, when: 'object.age > days(30)', then: { tier: cold } }
            """;

    @TempDir
    private Path folder;
    private TierOnDisk tier;
    private AdminServer server;
    private AdminClient client;

    @BeforeEach
    void start() throws Exception {
        tier = TierOnDisk.open(folder);
        server = AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                new AdminKeys(new InMemoryAdminKeyStore(), TOKEN, new SecureRandom(), Clock.systemUTC()),
                OneObjectView.FACTS, new AdminFixture.Ports(new OneObjectView(), tier.keys(),
                        new AccessKeyGenerator(new SecureRandom()), tier.quotas(), Clock.systemUTC(), tier.routes(),
                        tier.metrics(new OneObjectView())));
        client = AdminClient.at(server.address(), TOKEN, Optional.empty());
        for (String target : List.of("cold", "deep")) {
            client.post("/v1/targets", Map.of("name", target, "type", "directory", "settings",
                    Map.of("path", folder.resolve(target).toString(), "encryption", "off")));
        }
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        tier.close();
    }

    private EvacuationAnswer until(Predicate<EvacuationAnswer> wanted) throws Exception {
        EvacuationAnswer now = look(Map.of());
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!wanted.test(now)) {
            assertThat(System.nanoTime()).as(now.toString()).isLessThan(deadline);
            Thread.sleep(50);
            now = look(Map.of());
        }
        return now;
    }

    private EvacuationAnswer look(Map<String, String> to) throws Exception {
        return AdminClient.read(client.get("/v1/evacuations/cold", to), EvacuationAnswer.class);
    }

    @Test
    void aTargetIsEmptiedIntoAnotherAndReadsAsBefore() throws Exception {
        byte[] film = new byte[5000];
        film[4000] = 7;
        tier.createBucket("raw");
        tier.put("raw", "film.mov", film);
        tier.routes().policies().register(
                ((CheckResult.Accepted) tier.routes().policies().check(NamespaceName.DEFAULT, POLICY)).policy(),
                POLICY);
        client.post("/v1/policies/archive/runs", Map.of("at", Instant.now().plus(Duration.ofDays(31)).toString()));

        EvacuationAnswer before = until(now -> now.objects() == 1);
        assertThat(before.state()).isEqualTo(WorkState.NONE);
        assertThat(before.objects()).isOne();
        assertThat(before.policies()).containsExactly("archive");
        client.post("/v1/evacuations", Map.of("target", "cold", "to", "deep"));

        assertThat(until(now -> now.state() == WorkState.DONE).to()).isEqualTo("deep");
        assertThat(AdminClient.read(client.get("/v1/evacuations/deep", Map.of()), EvacuationAnswer.class).objects())
                .as("it is read from there now").isOne();
        assertThat(tier.read("raw", "film.mov")).isEqualTo(film);
    }

    @Test
    void aPolicyThatNamesATargetWhichIsBeingEmptiedIsWarnedOf() throws Exception {
        String warning = "target cold is being emptied, so policy archive moves nothing there";
        assertThat(client.post("/v1/policies/check", Map.of("text", POLICY))).doesNotContain(warning);
        client.post("/v1/evacuations", Map.of("target", "cold", "to", "deep"));

        assertThat(client.post("/v1/policies/check", Map.of("text", POLICY))).contains(warning);
        PlanAnswer plan = AdminClient.read(client.post("/v1/policy-plans", Map.of("text", POLICY)), PlanAnswer.class);
        while (plan.state() == WorkState.RUNNING) {
            plan = AdminClient.read(client.get("/v1/policy-plans/" + plan.plan(), Map.of()), PlanAnswer.class);
        }
        assertThat(plan.warnings()).singleElement().asString().startsWith(warning);
        assertThat(status().alarms()).isEmpty();
        client.post("/v1/policy-plans/" + plan.plan() + "/apply", Map.of());
        assertThat(status().alarms()).singleElement().satisfies(alarm -> assertThat(alarm.message())
                .startsWith(warning));
        assertThat(status().targets()).extracting(StatusAnswer.Target::state).containsExactly(TargetState.BEING_EMPTIED,
                TargetState.IN_SERVICE);

        client.delete("/v1/evacuations/cold");
        assertThat(status().alarms()).isEmpty();
    }

    @Test
    void lifecycleRulesThatNameATargetWhichIsBeingEmptiedAreAnAlarm() throws Exception {
        client.post("/v1/targets", Map.of("name", "glacier", "type", "directory", "settings",
                Map.of("path", folder.resolve("glacier").toString(), "encryption", "off")));
        for (String bucket : List.of("logs", "raw")) {
            tier.createBucket(bucket);
            tier.setLifecycle(bucket, "<Rule><ID>old</ID><Filter/><Status>Enabled</Status><Transition><Days>30</Days>"
                    + "<StorageClass>GLACIER</StorageClass></Transition></Rule>");
        }
        client.post("/v1/evacuations", Map.of("target", "cold", "to", "deep"));
        assertThat(status().alarms()).isEmpty();
        client.delete("/v1/evacuations/cold");
        client.post("/v1/evacuations", Map.of("target", "glacier", "to", "deep"));
        assertThat(status().alarms()).singleElement().satisfies(alarm -> assertThat(alarm.message()).startsWith(
                "target glacier is being emptied, so lifecycle rules of 2 buckets, such as logs, move nothing there"));

        client.delete("/v1/evacuations/glacier");
        assertThat(status().alarms()).isEmpty();
    }

    private StatusAnswer status() throws Exception {
        return AdminClient.read(client.get("/v1/status", Map.of()), StatusAnswer.class);
    }

    @Test
    void whatIsFetchedToBeRecalledCountsForTheBudgetOfItsTarget() throws Exception {
        client.post("/v1/targets/paces", Map.of("name", "cold", "budget", "1GiB/day"));
        byte[] film = new byte[4 << 20];
        new Random(7).nextBytes(film);
        Instant later = moveToCold(film);
        assertThat(used()).startsWith("4");

        client.post("/v1/recalls", Map.of("bucket", "raw", "key", "film.mov"));
        assertThat(tier.routes().engine().loop().awaitRunMoves("archive", later, Duration.ofMinutes(2))).isTrue();

        assertThat(used()).startsWith("8");
    }

    /** Answers the time as of which it has moved, and its local bytes are gone. */
    private Instant moveToCold(byte[] film) throws Exception {
        tier.createBucket("raw");
        tier.put("raw", "film.mov", film);
        tier.routes().policies().register(
                ((CheckResult.Accepted) tier.routes().policies().check(NamespaceName.DEFAULT, POLICY)).policy(),
                POLICY);
        Instant later = Instant.now().plus(Duration.ofDays(31));
        client.post("/v1/policies/archive/runs", Map.of("at", later.toString()));
        until(now -> now.objects() == 1);
        assertThat(tier.routes().engine().loop().awaitRunMoves("archive", later, Duration.ofMinutes(2))).isTrue();
        return later;
    }

    private String used() throws Exception {
        return List.of(AdminClient.read(client.get("/v1/targets", Map.of()), TargetAnswer[].class)).stream()
                .filter(target -> target.name().equals("cold")).findFirst().orElseThrow().budget().getFirst();
    }

    @Test
    void aTargetThatIsLostIsRemoved() throws Exception {
        assertThat(AdminClient.read(client.get("/v1/targets/deep/garbage", Map.of()), TargetGarbage.class))
                .isEqualTo(new TargetGarbage(0, 0));
        client.delete("/v1/targets/deep?lost=true");
        assertThat(AdminClient.read(client.get("/v1/targets", Map.of()), TargetAnswer[].class))
                .extracting(TargetAnswer::name).containsExactly("cold");
    }

    private void encrypt(String target) throws Exception {
        tier.supplyRecoveryKey();
        client.post("/v1/targets", Map.of("name", target, "type", "directory", "settings",
                Map.of("path", folder.resolve(target).toString(), "encryption", "on")));
    }

    private List<Path> keysIn(String target) throws Exception {
        try (Stream<Path> files = ChangingTree.files(folder.resolve(target))) {
            return files.filter(file -> file.getParent().endsWith("keys")).toList();
        }
    }

    @Test
    void theKeysLeaveATargetThatIsRemoved() throws Exception {
        encrypt("deep");
        assertThat(tier.routes().engine().backups().backUp("deep", _ -> {}).orElseThrow().isComplete()).isTrue();
        assertThat(keysIn("deep")).isNotEmpty();
        Files.move(folder.resolve("deep"), folder.resolve("away"));
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.delete("/v1/targets/deep"))
                .withMessageContaining("--lost");
        Files.move(folder.resolve("away"), folder.resolve("deep"));

        client.delete("/v1/targets/deep");

        assertThat(keysIn("deep")).isEmpty();
    }

    @Test
    void anEvacuationSaysThatShreddedObjectsStay() throws Exception {
        encrypt("cold");
        moveToCold(new byte[5000]);
        var _ = tier.routes().encryption().shred(new AccountName("default"), Optional::empty);

        client.post("/v1/evacuations", Map.of("target", "cold", "to", "deep"));

        assertThat(look(Map.of()).waits()).anyMatch(why -> why.contains("1 object of shredded accounts"));
        assertThat(List.of(AdminClient.read(client.get("/v1/targets", Map.of()), TargetAnswer[].class)))
                .as("the counts go on, though the target was opened anew")
                .anyMatch(target -> target.originalBytes() == 5000
                        && target.bytesStored() > 0);
    }

    @Test
    void aPlainBackupInAnEncryptedTargetIsUsedOnlyIfTheOperatorTrustsIt() throws Exception {
        tier.createBucket("raw");
        assertThat(tier.routes().engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        encrypt("cold");
        Path key = Files.writeString(folder.resolve("key"),
                tier.routes().encryption().rotateRecoveryKey().result().text());
        List<String> words = new ArrayList<>(
                List.of("backup", "restore", "--rehearse", "--from", "cold", "--type", "directory",
                        "--path", folder.resolve("cold").toString(), "--recovery-key", key.toString(), "--data",
                        folder.resolve("again").toString()));
        StringWriter said = new StringWriter();

        assertThat(SpillwayCommand.run(new PrintWriter(said), new PrintWriter(said), words.toArray(String[]::new)))
                .isNotIn(0, 4);
        assertThat(said.toString()).contains("is not encrypted", "--trust-plain-backups")
                .doesNotContain("would recover");

        words.add("--trust-plain-backups");
        int _ = SpillwayCommand.run(new PrintWriter(said), new PrintWriter(said), words.toArray(String[]::new));
        assertThat(said.toString()).contains("would recover", "raw");
    }

    @Test
    void whatCannotBeIsRefusedBeforeAnythingIsPlanned() {
        for (String to : List.of("cold", "cald")) {
            String message = to.equals("cold") ? "cannot be emptied into itself" : "there is no target \"cald\"";
            assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> look(Map.of("to", to)))
                    .withMessageContaining(message);
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> client.post("/v1/evacuations", Map.of("target", "cold", "to", to)))
                    .withMessageContaining(message);
        }
    }

    @Test
    @Tag("faults")
    void anEvacuationIsNotDoneWhileAnUploadToItsTargetRuns() throws Exception {
        client.post("/v1/targets/paces", Map.of("name", "cold", "bandwidth", "512KiB/s"));
        byte[] film = new byte[32 << 20];
        new Random(7).nextBytes(film);
        tier.createBucket("raw");
        tier.put("raw", "film.mov", film);
        tier.routes().policies().register(
                ((CheckResult.Accepted) tier.routes().policies().check(NamespaceName.DEFAULT, POLICY)).policy(),
                POLICY);
        client.post("/v1/policies/archive/runs", Map.of("at", Instant.now().plus(Duration.ofDays(31)).toString()));
        while (!client.get("/v1/policies/archive/runs/1", Map.of()).contains("uploading")) {
            Thread.sleep(20);
        }

        client.post("/v1/evacuations", Map.of("target", "cold", "to", "deep"));

        assertThat(look(Map.of()).state()).isEqualTo(WorkState.RUNNING);
        client.post("/v1/targets/paces", Map.of("name", "cold", "bandwidth", "none"));
        assertThat(until(now -> now.state() == WorkState.DONE).objects()).isZero();
    }
}
