package io.spillway.appliance.admin;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.BackupAnswer;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.Caveat;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.LostAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PlanAnswer.ObjectEffect;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.ProbeAnswer;
import io.spillway.admin.PromiseAnswer;
import io.spillway.admin.RecallAnswer;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.RunAnswer.AskedAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetAuditAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cloud.api.probe.LineSpeed;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.policy.check.CheckResult;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.TargetRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

/** The routes of the tier over a real cluster and a real folder as the target. */
class TierRoutesTest {
    private static final Secret TOKEN = new Secret("the-token-of-this-test");
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: default, containers: ["raw-*"] }
            rules:
              - name: notes stay
                when: object.extension == "md"
                then: { hold: {} }
              - name: old
                when: object.age > days(30)
                then: { tier: cold }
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
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        tier.close();
    }

    @Test
    void statusAndMetricsTellWhatIsPaused() throws Exception {
        addCold();
        apply(plan(Map.of("text", POLICY)));
        tier.createBucket("raw-1");
        assertThat(status().paused()).isEmpty();

        client.post("/v1/policies/archive/pause", Map.of());
        client.post("/v1/policies/lifecycles/pause", Map.of("bucket", "raw-1"));

        assertThat(status().paused()).extracting(StatusAnswer.Paused::what).containsExactly("policy archive",
                "S3 lifecycles of bucket raw-1");
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertThat(http.send(HttpRequest.newBuilder(server.address().resolve("/metrics")).build(),
                    HttpResponse.BodyHandlers.ofString()).body())
                    .containsPattern("spillway_policies_paused 2(\\.0)?\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lifecycles", "words"})
    void aPolicyWithTheNameOfAnotherResourceIsShownAndPausedAlone(String name) throws Exception {
        addCold();
        apply(plan(Map.of("text", POLICY.replace("policy: archive", "policy: " + name))));

        client.execute(PolicyCalls.pause(name));

        assertThat(status().paused()).extracting(StatusAnswer.Paused::what).containsExactly("policy " + name);
        assertThat(client.call(PolicyCalls.show(name)).state()).isEqualTo(PolicyAnswer.State.PAUSED);
        assertThat(client.call(PolicyCalls.resume(name)).state()).isEqualTo(PolicyAnswer.State.IN_FORCE);
    }

    @Test
    void aBudgetedPlanIsWhatMovesAndItsPromiseStandsBesideTheActualFigures() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        for (int i = 0; i < 5; i++) {
            tier.put("raw-1", "film" + i, new byte[100_000]);
        }
        String all = POLICY.replace("object.age > days(30)", "object.size > 0");
        PlanAnswer blocked = plan(Map.of("text", all + "budget: { month: 5 USD }"));
        PlanAnswer plan = plan(Map.of("text", all + "budget: { month: 200 KiB }"));
        apply(plan);
        assertThat(settled(run("archive", Instant.now())).settled()).isTrue();
        assertThat(tier.read("raw-1", "film0")).hasSize(100_000);
        PromiseAnswer promise = client.call(PolicyCalls.show("archive")).promise();

        assertThat(blocked.rules().getLast().now().objects()).isZero();
        assertThat(Caveat.about("moved", blocked.caveats()))
                .anyMatch(text -> text.startsWith("nothing moves to target cold"));
        assertThat(plan.rules().getLast().now().objects()).isEqualTo(2);
        assertThat(plan.rules().getLast().waiting().objects()).isEqualTo(3);
        assertThat(plan.finishes()).isAfter(Instant.now().plus(Duration.ofDays(27)));
        assertThat(promise.year().bytes()).isEqualTo(500_000);
        assertThat(promise.actual().bytes()).isEqualTo(200_000);
        assertThat(promise.actual().egress()).isPositive();
        assertThat(promise.actual().cost()).as("a folder has no prices").isNull();
    }

    private StatusAnswer status() throws Exception {
        return AdminClient.read(client.get("/v1/status", Map.of()), StatusAnswer.class);
    }

    @Test
    void aTargetIsAddedListedAndKeepsItsPlace() throws Exception {
        TargetAnswer added = addCold();

        assertThat(added.where()).isEqualTo(folder.resolve("target").toString());
        assertThat(added.storageClass()).isEqualTo("cold");
        assertThat(targets()).extracting(TargetAnswer::name).containsExactly("cold");
        assertThat(AdminClient.read(client.post("/v1/targets", target("cold", "target", "class", "FROZEN")),
                TargetAnswer.class).storageClass()).isEqualTo("FROZEN");
        assertThat(targets()).extracting(TargetAnswer::storageClass).containsExactly("FROZEN");
        assertThat(AdminClient.read(client.post("/v1/targets", target("cold", "target")), TargetAnswer.class)
                .storageClass()).as("what is not given stays as it was").isEqualTo("FROZEN");
        refused(target("cold", "elsewhere"), "a target's location cannot change");
        assertThat(folder.resolve("elsewhere")).as("nothing is left of what was refused").doesNotExist();
        refused(target("inside", "target/inside"), "are nested");
        assertThat(folder.resolve("target/inside")).doesNotExist();
        refused(target("second-name", "target"), "this place is target cold already");
    }

    @Test
    void aFolderKeepsNoVersionsSoNoObjectStandsThereUnderItsOwnName() throws Exception {
        refused(target("open", "open", "layout", "native"), "a folder keeps none");
        refused(target("open", "open", "layout", "flat"), "write --layout packs or --layout native");
        assertThat(folder.resolve("open")).as("nothing is left of what was refused").doesNotExist();
        assertThat(addCold().layout()).isEqualTo("packs");
    }

    @Test
    void aTargetHasPacksOfItsOwnSize() throws Exception {
        assertThat(addCold()).satisfies(usual -> {
            assertThat(usual.packBytes()).isEqualTo(16 << 20);
            assertThat(usual.packObjects()).isEqualTo(4096);
        });
        client.post("/v1/targets", target("cold", "target", "pack-size", "4MiB"));
        client.post("/v1/targets", target("cold", "target", "pack-objects", "2"));
        assertThat(targets()).singleElement().satisfies(small -> {
            assertThat(small.packBytes()).as("what is not given stays as it was").isEqualTo(4 << 20);
            assertThat(small.packObjects()).isEqualTo(2);
        });
        refused(target("cold", "target", "pack-size", "100KiB"), "choose 1 MiB to 64 MiB, or --pack-objects 1");
        refused(target("cold", "target", "pack-size", "large"), "--pack-size large: write a size with its unit");
        refused(target("cold", "target", "pack-objects", "4097"), "write one from 1 to 4096");

        tier.createBucket("raw-1");
        for (int i = 0; i < 5; i++) {
            tier.put("raw-1", "film-" + i, new byte[20_000]);
        }
        apply(plan(Map.of("text", POLICY)));
        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));
        client.post("/v1/policies/archive/runs/" + run.run() + "/settle", Map.of("seconds", 30));
        var held = tier.engine().remoteObjects()
                .usageByTarget(tier.engine().candidates().containers(Optional.empty(), 1).getFirst().ref()).get("cold");
        assertThat(held.objects()).isEqualTo(5);
        assertThat(held.remoteObjects()).as("two and two, and one alone").isEqualTo(3);
    }

    @Test
    @Tag("faults")
    void oneLargeObjectShowsItsProgressAndItsLimitBothWays() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        byte[] film = new byte[40 << 20];
        new Random(1).nextBytes(film);
        tier.put("raw-1", "film.mov", film);
        apply(plan(Map.of("text", POLICY)));
        limitCold("512KiB/s");

        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));

        assertProgress(run.at().truncatedTo(ChronoUnit.MILLIS).toString(), film.length);
        assertThat(settled(run).settled()).isTrue();

        String recall = recallJob("", Map.of("bucket", "raw-1")).recall();
        await("/" + recall, WorkState.READY);
        limitCold("512KiB/s");
        recallJob("/" + recall + "/resume", Map.of());
        assertProgress(recall, film.length);
    }

    @Test
    void aRunWhoseTargetIsDownIsWaitingAndNotOver() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[100 << 10]);
        apply(plan(Map.of("text", POLICY)));
        Files.move(folder.resolve("target"), folder.resolve("unmounted"));

        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));

        assertThat(
                awaitActivity(run.at().truncatedTo(ChronoUnit.MILLIS).toString(), ActivityAnswer::waiting).progress())
                .startsWith("waiting, 100 KiB left");
    }

    private void limitCold(String bandwidth) throws Exception {
        client.post("/v1/targets/paces", Map.of("name", "cold", "bandwidth", bandwidth));
    }

    private void assertProgress(String run, long size) throws Exception {
        ActivityAnswer midway = awaitActivity(run,
                now -> "rate-limit".equals(now.limitedBy()) && now.secondsLeft() != null);
        assertThat(midway.bytes()).isBetween(1L, size - 1).isEqualTo(size - midway.bytesLeft());
        assertThat(midway.progress()).matches(".* of 40 MiB, .*/s, .* left, limited by the rate limit");
        limitCold("none");
        assertThat(awaitActivity(run, now -> now.objects() > 0).summary()).startsWith("moved 1 object, 40 MiB in ");
    }

    private ActivityAnswer awaitActivity(String run, Predicate<ActivityAnswer> reached) throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            tier.routes().engine().loop().awaitRunMoves("archive", Instant.now(), Duration.ofMillis(100));
            List<ActivityAnswer> all = List.of(client.call(TransferCalls.activity()));
            Optional<ActivityAnswer> found = all.stream().filter(one -> one.run().equals(run)).filter(reached)
                    .findAny();
            if (found.isPresent()) {
                return found.get();
            }
            assertThat(System.nanoTime()).as("%s", all).isLessThan(deadline);
        }
    }

    @Test
    void plansUseTheMeasuredLine() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[100 << 10]);
        Map<String, String> change = Map.of("text", POLICY, "at", Instant.now().plus(Duration.ofDays(31)).toString());
        assertThat(plan(change).rules().getLast().time()).hasToString("about 1 second, by an assumed 100 MiB/s");

        ProbeAnswer probe = client.call(TargetCalls.startProbe(Map.of("name", "cold", "line", true)));
        while (!probe.over()) {
            probe = client.call(TargetCalls.probe(probe.id()));
        }
        assertThat(probe.line()).isNotNull().isEqualTo(addCold().line());
        assertThat(folder.resolve("target/spillway-probe")).doesNotExist();

        tier.routes().lines().save(tier.routes().targets().find("cold").orElseThrow().record(),
                new LineSpeed(Duration.ofMillis(60), 1, 1, 2048, 1024));
        limitCold("20MiB/s");
        assertThat(plan(change).rules().getLast().time())
                .hasToString("about 50 seconds, by the measured 2 KiB/s and the target's limit of 20MiB/s");
        assertThat(tier.routes().recalls().estimateReads("cold", 1, 100 << 10).download().seconds()).isEqualTo(100);

        client.execute(TargetCalls.remove("cold", /* lost= */ true));
        client.post("/v1/targets", target("cold", "elsewhere"));
        assertThat(targets()).singleElement().returns(null, TargetAnswer::line);
    }

    @Test
    void aTargetKeepsItsPaceUntilItIsLifted() throws Exception {
        addCold();

        TargetAnswer paced = AdminClient.read(client.post("/v1/targets/paces",
                Map.of("name", "cold", "bandwidth", "20MiB/s", "calls", "50")), TargetAnswer.class);
        assertThat(paced.pace()).isEqualTo("20MiB/s; 50 calls a second");
        assertThat(addCold().pace()).as("other settings leave it alone").isEqualTo("20MiB/s; 50 calls a second");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(
                () -> client.post("/v1/targets/paces", Map.of("name", "cold", "bandwidth", "fast")))
                .withMessageContaining("\"fast\" is not a valid bandwidth");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(
                () -> client.post("/v1/targets/paces", Map.of("name", "cald", "calls", "5")))
                .withMessageContaining("there is no target \"cald\"");
        client.post("/v1/targets/paces", Map.of("name", "cold", "bandwidth", "none", "calls", "none"));
        assertThat(targets()).extracting(TargetAnswer::pace).containsOnlyNulls();
    }

    @Test
    void aTargetIsOpenToTheLifecyclesOfTheAccountsThatItsOperatorNames() throws Exception {
        assertThat(addCold().accounts()).as("the operator's own").containsExactly("default");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.post("/v1/targets/accounts",
                Map.of("name", "cold", "add", List.of("reserch"))))
                .withMessageContaining("there is no account reserch");
        refused(target("cold", "target", "accounts", "reserch"), "there is no account reserch");
        for (String account : List.of("research", "media", "a", "b")) {
            tier.keys().add(
                    new AccessKey(account + "-key", new Secret("secret"), new AccountName(account), KeyRights.ALL),
                    Optional.empty());
        }
        TargetAnswer changed = AdminClient.read(client.post("/v1/targets/accounts",
                Map.of("name", "cold", "add", List.of("research", "media"), "remove", List.of("default"))),
                TargetAnswer.class);
        assertThat(changed.accounts()).containsExactly("media", "research");
        assertThat(addCold().accounts()).as("what is not given stays").containsExactly("media", "research");
        client.post("/v1/targets/accounts", Map.of("name", "cold", "remove", List.of("research", "media")));
        assertThat(addCold().accounts()).as("none is not the same as not given").isEmpty();
        assertThat(AdminClient.read(client.post("/v1/targets", target("cold", "target", "accounts", "a, b")),
                TargetAnswer.class).accounts()).containsExactly("a", "b");
        refused(target("cold", "target", "accounts", "a;b"), "account name \"a;b\" is not legal");
    }

    @Test
    void aBillIsMadeOverTheCatalogueAndOfWhatIsInForce() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "old.jpg", new byte[60 << 10]);
        tier.put("raw-1", "note.md", new byte[99]);
        String all = POLICY.replace("object.age > days(30)", "object.age >= days(0)");

        BillAnswer unknown = done(AdminClient.read(client.post("/v1/simulations", Map.of("text", all)),
                BillAnswer.class));
        BillAnswer priced = done(AdminClient.read(client.post("/v1/simulations", Map.of("text", all, "targets", Map.of(
                "cold", "aws:us-east-1:STANDARD"), "staying", "20")), BillAnswer.class));

        assertThat(unknown.objects()).isEqualTo(2);
        assertThat(unknown.total().objects()).isEqualTo(1);
        assertThat(unknown.total().complete()).isFalse();
        assertThat(unknown.warnings()).singleElement().asString().contains("no prices are known for target cold");
        assertThat(priced.total().complete()).isTrue();
        assertThat(priced.total().staying()).hasSize(12);
        assertThat(priced.weeks()).singleElement().satisfies(week -> assertThat(week.week()).isZero());
        assertThat(outlook().rules()).isEmpty();
        tier.routes().policies().register(
                ((CheckResult.Accepted) tier.routes().policies().check(NamespaceName.DEFAULT, all)).policy(), all);
        BillAnswer inForce = outlook();
        assertThat(inForce.rules()).singleElement().satisfies(rule -> assertThat(rule.objects()).isOne());
        assertThat(inForce.weeks()).as("one upload is no trend")
                .allSatisfy(week -> assertThat(week.expected()).isZero());
        assertThat(inForce.room()).satisfies(room -> assertThat(room.weekly()).isZero());
        assertThat(inForce.warnings()).anyMatch(warning -> warning.contains("is not taken as a trend"));
        client.post("/v1/policies/archive/pause", Map.of());
        assertThat(outlook().rules()).isEmpty();
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.post("/v1/simulations", Map.of("text",
                "policy: x"))).withMessageContaining("the policy is invalid");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.post("/v1/simulations", Map.of("text",
                all, "readRate", -1))).withMessageContaining("write a fraction");
    }

    private BillAnswer outlook() throws Exception {
        BillAnswer bill = AdminClient.read(client.get("/v1/outlook", Map.of()), BillAnswer.class);
        for (int i = 0; i < 2400 && bill.state() == WorkState.RUNNING; i++) {
            Thread.sleep(50);
            bill = AdminClient.read(client.get("/v1/outlook", Map.of()), BillAnswer.class);
        }
        assertThat(bill.state()).as(bill.problem()).isEqualTo(WorkState.DONE);
        return bill;
    }

    private BillAnswer done(BillAnswer begun) throws Exception {
        BillAnswer bill = begun;
        for (int i = 0; i < 2400 && bill.state() == WorkState.RUNNING; i++) {
            Thread.sleep(100);
            bill = AdminClient.read(client.get("/v1/simulations/" + begun.simulation(), Map.of()), BillAnswer.class);
        }
        assertThat(bill.state()).as(bill.problem()).isEqualTo(WorkState.DONE);
        return bill;
    }

    @Test
    void aBackupIsMadeInTheBackgroundAndTold() throws Exception {
        addCold();
        BackupAnswer backup = AdminClient.read(client.post("/v1/backups", Map.of("target", "cold")),
                BackupAnswer.class);
        for (int i = 0; i < 2400 && backup.state() == WorkState.RUNNING; i++) {
            Thread.sleep(100);
            backup = AdminClient.read(client.get("/v1/backups/" + backup.backup(), Map.of()), BackupAnswer.class);
        }
        assertThat(backup.state()).isEqualTo(WorkState.DONE);
        assertThat(backup.complete()).isTrue();
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.post("/v1/backups", Map.of("target", "warm")))
                .withMessageContaining("there is no target \"warm\"");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.get("/v1/backups/none", Map.of())).withMessageContaining("no backup none");
    }

    @Test
    void whatWouldBeIgnoredOrIsMissingIsRefused() throws Exception {
        refused(target("cold", "target", "bucket", "b"), "--bucket means nothing to a target of type directory");
        refused(Map.of("name", "cold", "type", "floppy"), "there is no type of target \"floppy\"");
        refused(Map.of("name", "cold", "type", "directory"), "needs --path");
        refused(Map.of("name", "cold", "type", "s3", "settings", Map.of("bucket", "b")), "needs --credentials");
        refused(target("No Name", "unmarked"), "cannot name a target");
        refused(target("cold", "unmarked", "prefix", "a//b"), "--prefix a//b/");
        assertThat(folder.resolve("unmarked")).as("nothing is left of what was refused").doesNotExist();
        refused(target("cold", "data/volume/inside"), "shares its folder with the appliance's own");
        refused(target("cold", "data/directory"), "shares its folder with the appliance's own");
        Files.createSymbolicLink(folder.resolve("link"), folder.resolve("data/volume"));
        refused(target("cold", "link"), "shares its folder with the appliance's own");
        refused(target("cold", "link/new/deeper"), "shares its folder with the appliance's own");
        Files.createSymbolicLink(folder.resolve("dangling"), folder.resolve("data/later"));
        refused(target("cold", "dangling"), "shares its folder with the appliance's own");
        Files.writeString(folder.resolve("file"), "no folder");
        refused(target("cold", "file"), "cannot be used as a target");
        refused(Map.of("name", "cold", "type", "s3", "settings", Map.of("bucket", "bucket", "class", "deep-archive"),
                "credentials", Map.of("aws_access_key_id", "a", "aws_secret_access_key", "b")),
                "S3 spells its storage classes as follows");
        assertThat(targets()).isEmpty();
    }

    @Test
    void aTargetIsRemovedOnceNothingNeedsIt() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[5000]);
        apply(plan(Map.of("text", POLICY)));
        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));
        client.post("/v1/policies/archive/runs/" + run.run() + "/settle", Map.of("seconds", 30));

        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.delete("/v1/targets/cold"))
                .withMessageContaining("policy archive has a rule that moves objects there")
                .withMessageContaining("1 object is stored there").withMessageContaining("spillway object recall");
        recall(Map.of("bucket", "raw-1", "key", "film.mov"));
        awaitLocal();
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.delete("/v1/targets/cold"))
                .withMessageContaining("1 deleted or recalled objects still have bytes there");
        assertThat(targets()).hasSize(1);

        assertThat(AdminClient.read(client.post("/v1/targets", target("unused", "elsewhere")), TargetAnswer.class)
                .owner()).isEqualTo("this node");
        client.delete("/v1/targets/unused");
        assertThat(targets()).extracting(TargetAnswer::name).containsExactly("cold");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.delete("/v1/targets/unused"))
                .withMessageContaining("there is no target \"unused\"");
    }

    @Test
    void anotherClustersPlaceIsRefused() throws Exception {
        try (TierOnDisk other = TierOnDisk.open(folder.resolve("other"))) {
            addCold();

            assertThatExceptionOfType(TierException.class)
                    .isThrownBy(() -> other.routes().targets()
                            .add(new TargetRequest("cold", "directory",
                                    Map.of("path", folder.resolve("target").toString()), Map.of())))
                    .withMessageContaining("it belongs to cluster");
        }
    }

    @Test
    void aCheckTellsPlaceAndRemedy() throws Exception {
        CheckAnswer found = check(POLICY);

        assertThat(found.accepted()).isFalse();
        assertThat(found.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.line()).isEqualTo(10);
            assertThat(problem.message()).contains("cold");
        });
        addCold();
        CheckAnswer accepted = check(POLICY);
        assertThat(accepted.accepted()).isTrue();
        assertThat(accepted.rules()).containsExactly("notes stay", "old");
        assertThat(accepted.problems()).singleElement().satisfies(
                warning -> assertThat(warning.message()).startsWith("account default has no bucket raw-* yet"));
        tier.createBucket("raw-1");
        assertThat(check(POLICY).problems()).isEmpty();
    }

    @Test
    void aRunMovesWhatIsDueAndARecallBringsItBack() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[5000]);
        tier.put("raw-1", "notes.md", new byte[100]);

        PlanAnswer plan = plan(Map.of("text", POLICY));
        assertThat(plan.gained()).containsExactly("raw-1");
        assertThat(plan.rules()).extracting(rule -> rule.holds().objects(), rule -> rule.now().objects(),
                rule -> rule.soon().objects()).containsExactly(tuple(1L, 0L, 0L), tuple(0L, 0L, 1L));
        assertThat(plan.examples()).extracting(ObjectEffect::key).containsExactly("film.mov");
        assertThat(client.get("/v1/policies", Map.of())).as("a plan changes nothing").isEqualTo("[]");
        apply(plan);
        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));
        assertThat(run.version()).isEqualTo(1);
        assertThat(run.rules().get(1).due()).isEqualTo(1);
        RunAnswer settled = settled(run);

        assertThat(settled.settled()).isTrue();
        assertThat(settled.rules().get(1).states()).containsExactly(Map.entry("released", 1L));
        assertThat(settled.rules().get(0).matched()).isEqualTo(1);
        assertThat(packs()).isEqualTo(1);
        HistoryAnswer.Transition last = history("film.mov").last();
        assertThat(last).isNotNull();
        assertThat(last.rule()).isEqualTo("old");
        assertThat(last.state()).isEqualTo("released");
        HistoryAnswer.Outlook outlook = history("notes.md").outlook();
        assertThat(outlook).isNotNull();
        assertThat(outlook.ruleNow()).isEqualTo("notes stay");
        assertThat(history("notes.md").last()).isNull();

        assertThat(recall(Map.of("bucket", "raw-1", "key", "film.mov")).planned()).isEqualTo(1);
        awaitLocal();
        assertThat(history("film.mov").stays()).as("a recall holds for 30 days")
                .isAfter(Instant.now().plus(Duration.ofDays(29)));
        assertThat(history("film.mov").outlook()).as("and the rule waits for that").isNotNull()
                .extracting(HistoryAnswer.Outlook::nextAt).isEqualTo(history("film.mov").stays());
    }

    @Test
    void aPlanSaysThatTheBrakeWillHoldWhatARuleDeletes() throws Exception {
        tier.createBucket("raw-1");
        for (int i = 0; i < 20; i++) {
            tier.put("raw-1", "export-" + i, new byte[10]);
        }
        String tidy = """
                apiVersion: spillway/v1
                policy: tidy
                applies: { account: default, containers: ["raw-*"] }
                brake: %d%%
                rules:
                  - name: exports
                    when: object.key.startsWith("export-1")
                    then: { expire: {} }
                """;

        PlanAnswer plan = plan(Map.of("text", tidy.formatted(10)));
        assertThat(plan.rules().getFirst().now().objects()).isEqualTo(11);
        assertThat(plan.warnings()).singleElement().asString().startsWith("11 of the 20 objects")
                .contains("in bucket raw-1 are due to be deleted now", "now. 10 go, and 1 waits",
                        "spillway object expired allow raw-1");
        assertThat(plan(Map.of("text", tidy.formatted(60))).warnings()).isEmpty();

        apply(plan);
        RunAnswer _ = run("tidy", Instant.now());
        assertThat(client.get("/v1/expired/raw-1", Map.of())).as("the brake did as the plan said")
                .contains("\"held\":[{\"policy\":\"tidy\"");
        HistoryAnswer gone = history("export-1");
        assertThat(gone.deleted()).isNull();
        assertThat(gone.expired()).singleElement().satisfies(expired -> {
            assertThat(expired.rule()).isEqualTo("exports");
            assertThat(expired.until()).isAfter(Instant.now().plus(Duration.ofDays(6)));
        });
    }

    @Test
    void aPlanSaysWhatHasToBeRestoredFromAnArchiveFirst() throws Exception {
        tier.supplyRecoveryKey();
        client.post("/v1/targets", target("cold", "target", "class", "DEEP_ARCHIVE"));
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[5000]);
        apply(plan(Map.of("text", POLICY)));
        RunAnswer _ = settled(run("archive", Instant.now().plus(Duration.ofDays(31))));

        assertThat(plan(Map.of("text", POLICY + " ")).warnings()).singleElement().asString()
                .contains("matched nothing");
        tier.put("raw-1", "note.md", new byte[99]);
        String back = POLICY.replace("{ tier: cold }", "{ recall: {} }").replace("days(30)", "days(0)");
        assertThat(plan(Map.of("text", back)).warnings()).singleElement().asString()
                .startsWith("1 object (4.9 KiB) must be restored from target cold before moving");
        assertThat(plan(Map.of("text", POLICY + " ")).warnings()).isEmpty();
    }

    @Test
    void aRunWhoseMovesWaitForABudgetSaysUntilWhen() throws Exception {
        addCold();
        client.post("/v1/targets/paces", Map.of("name", "cold", "budget", "1KB/day"));
        tier.createBucket("raw-1");
        tier.put("raw-1", "film-1.mov", new byte[5000]);
        apply(plan(Map.of("text", POLICY)));
        Instant later = Instant.now().plus(Duration.ofDays(31));
        assertThat(settled(run("archive", later)).waitsFor()).isEmpty();
        tier.put("raw-1", "film-2.mov", new byte[5000]);

        RunAnswer held = settled(run("archive", later));

        assertThat(held.settled()).as("nobody waits for tomorrow").isTrue();
        assertThat(held.rules().get(1).states()).containsEntry("planned", 1L);
        assertThat(held.waitsFor()).singleElement().asString()
                .startsWith("the budget of target cold is used up until ");
    }

    private RunAnswer settled(RunAnswer run) throws Exception {
        return AdminClient.read(client.post("/v1/policies/archive/runs/" + run.run() + "/settle",
                Map.of("seconds", 30)), RunAnswer.class);
    }

    @Test
    void aBooleanAsTextIsUnderstoodOrRefused() throws Exception {
        addCold();

        String declared = client.post("/v1/targets/locations", Map.of("name", "cold", "offSite", "True"));

        assertThat(AdminClient.read(declared, TargetAnswer.class).offSite()).isTrue();
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.post("/v1/targets/locations", Map.of("name", "cold", "offSite", "perhaps")))
                .withMessageContaining("true or false");
    }

    @Test
    void anAuditFindsWhatATargetHasLost() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[5000]);
        apply(plan(Map.of("text", POLICY)));
        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));
        client.post("/v1/policies/archive/runs/" + run.run() + "/settle", Map.of("seconds", 30));
        assertThat(audited().troubles()).isEmpty();
        assertThat(tier.metrics(new OneObjectView()).scrape()).contains("spillway_target_audited{target=\"cold\"} 1");
        assertThat(lost()).isEmpty();
        try (Stream<Path> files = ChangingTree.files(folder.resolve("target"))) {
            for (Path pack : files.filter(file -> file.toString().endsWith(".pack.object")).toList()) {
                Files.delete(pack);
            }
        }

        TargetAuditAnswer audit = audited();

        assertThat(audit.state()).isEqualTo(WorkState.DONE);
        assertThat(audit.assessment()).extracting(verdict -> verdict.holds()).isEqualTo(false);
        assertThat(audit.troubles()).extracting(TargetAuditAnswer.Trouble::cause,
                TargetAuditAnswer.Trouble::versions).containsExactly(tuple("missing", 1L));
        assertThat(lost()).extracting(LostAnswer.Lost::bucket, LostAnswer.Lost::key, LostAnswer.Lost::target)
                .containsExactly(tuple("raw-1", "film.mov", "cold"));
        assertThat(tier.metrics(new OneObjectView()).scrape())
                .contains("spillway_target_unproven_objects{cause=\"missing\",target=\"cold\"} 1");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.post("/v1/target-audits", Map.of("target", "cald")))
                .withMessageContaining("there is no target \"cald\"");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.get("/v1/lost-objects", Map.of("from", "#x")))
                .withMessageContaining("is not a valid cursor");
    }

    private TargetAuditAnswer audited() throws Exception {
        TargetAuditAnswer audit = AdminClient.read(client.post("/v1/target-audits", Map.of("target", "cold")),
                TargetAuditAnswer.class);
        for (int i = 0; i < 2400 && audit.state() == WorkState.RUNNING; i++) {
            Thread.sleep(50);
            audit = AdminClient.read(client.get("/v1/target-audits", Map.of()), TargetAuditAnswer[].class)[0];
        }
        return audit;
    }

    private List<LostAnswer.Lost> lost() throws Exception {
        List<LostAnswer.Lost> lost = new ArrayList<>();
        LostAnswer page = AdminClient.read(client.get("/v1/lost-objects", Map.of()), LostAnswer.class);
        lost.addAll(page.objects());
        while (page.next() != null) {
            page = AdminClient.read(client.get("/v1/lost-objects", Map.of("from", page.next())), LostAnswer.class);
            lost.addAll(page.objects());
        }
        return lost;
    }

    @Test
    void aBucketHasOnePolicy() throws Exception {
        addCold();
        apply(plan(Map.of("text", POLICY)));

        String other = POLICY.replace("policy: archive", "policy: other").replace("raw-*", "raw-1");
        assertThat(check(other).problems()).singleElement().satisfies(problem -> assertThat(problem.message())
                .contains("policy other would govern buckets raw-1", "policy archive, version 1, governs raw-*"));
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> plan(Map.of("text", other)))
                .withMessageContaining("a bucket has one policy");
        assertThat(plan(Map.of("text", POLICY)).next()).as("the same text is the same version").isEqualTo(1);
        assertThat(plan(Map.of("text", POLICY + "# revised\n")).next()).isEqualTo(2);
    }

    @Test
    void aPolicyHasAnotherSiteGetItsBucketsIfThereIsOne() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        String text = POLICY.replace("rules:", "replicate: cloud\nrules:");
        assertThat(check(text).problems()).singleElement().satisfies(problem -> assertThat(problem.message())
                .contains("there is no site cloud", "spillway site add cloud"));
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> plan(Map.of("text", text)))
                .withMessageContaining("spillway site add cloud");

        tier.pairWith("cloud");
        PlanAnswer plan = plan(Map.of("text", text));
        assertThat(plan.warnings()).contains("site cloud gets all that these buckets hold");
        apply(plan);
        assertThat(tier.routes().policies().isReplicated("default", "raw-1", "cloud")).isTrue();
        assertThat(tier.routes().policies().isReplicated("default", "films", "cloud")).isFalse();
        apply(plan(Map.of("text", text.replace("rules:", "order: strict\nrules:"))));
        assertThat(tier.routes().policies().isReplicated("default", "raw-1", "cloud")).isTrue();
        assertThat(plan(Map.of("remove", "archive")).warnings()).singleElement().asString()
                .contains("site cloud keeps its copies of the policy's buckets, and no later change reaches them");

        String copied = POLICY.replace("rules:", """
                rules:
                  - { name: copied, when: 'object.age > days(9)', then: { expire: { requires: { site: lyon } } } }""");
        assertThat(check(copied).problems()).singleElement().satisfies(problem -> assertThat(problem.message())
                .contains("\"requires: { site: lyon }\" in rule copied, and there is no site lyon",
                        "the other site is called cloud"));

        tier.pairWith("lyon");
        assertThat(check(copied).problems()).isEmpty();
        assertThat(check(text).problems()).singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("the other site is called lyon"));
    }

    @Test
    void aPlanNamesWhatAPolicyLoses() throws Exception {
        addCold();
        for (String bucket : List.of("raw-1", "raw-2")) {
            tier.createBucket(bucket);
            tier.put(bucket, "notes.md", new byte[100]);
        }
        apply(plan(Map.of("text", POLICY)));

        String narrow = POLICY.replace("raw-*", "raw-1");
        PlanAnswer plan = plan(Map.of("text", narrow));
        assertThat(plan.lost()).containsExactly("raw-2");
        assertThat(plan.kept()).containsExactly("raw-1");
        assertThat(plan.holdsEnding().objects()).isEqualTo(1);
        assertThat(plan.examples()).extracting(ObjectEffect::bucket, ObjectEffect::what)
                .containsExactly(tuple("raw-2", "its hold ends"));
        String objects = "/v1/policy-plans/" + plan.plan() + "/objects";
        assertThat(client.get(objects, Map.of())).as("a page of what stays as it is")
                .isEqualTo("{\"objects\":[],\"bucket\":\"raw-1\",\"after\":\"notes.md\"}");
        assertThat(client.get(objects, Map.of("bucket", "raw-1", "after", "notes.md"))).contains("its hold ends");
        assertThat(client.get(objects, Map.of("bucket", "raw-2", "after", "notes.md")))
                .isEqualTo("{\"objects\":[],\"bucket\":null,\"after\":null}");

        tier.createBucket("raw-3");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> apply(plan))
                .withMessageContaining("nothing was changed, because buckets that it concerns were made or deleted");
        PlanAnswer again = plan(Map.of("text", narrow));
        apply(plan(Map.of("text", POLICY + "# revised\n")));
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> apply(again))
                .withMessageContaining("version 2 of policy archive came in force");

        PlanAnswer end = plan(Map.of("remove", "archive"));
        assertThat(end.lost()).containsExactly("raw-1", "raw-2", "raw-3");
        assertThat(end.holdsEnding().objects()).isEqualTo(2);
        apply(end);
        assertThat(client.get("/v1/policies", Map.of())).isEqualTo("[]");
    }

    /** The move was asked for at a later instant, and its commit asks by the same. */
    @Test
    void aPlanOfTheSamePolicyGivesUpNoMoveThatWaits() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[100]);
        String day = LocalDate.now(ZoneOffset.UTC).plusDays(3).getDayOfWeek().name().substring(0, 3)
                .toLowerCase(Locale.ROOT);
        String closed = POLICY.replace("rules:", "window: { days: " + day + " }\nrules:");
        apply(plan(Map.of("text", closed)));
        run("archive", Instant.now().plus(Duration.ofDays(40)));

        assertThat(status().targets().getFirst().windowOpens()).isAfter(Instant.now().plus(Duration.ofDays(1)));
        assertThat(plan(Map.of("text", closed)).movesEnding().objects()).isZero();
        assertThat(plan(Map.of("remove", "archive")).movesEnding().objects()).isOne();
    }

    @Test
    void aPausedPolicyDoesNotRun() throws Exception {
        addCold();
        apply(plan(Map.of("text", POLICY)));

        assertThat(client.post("/v1/policies/archive/pause", Map.of())).contains("\"state\":\"paused\"",
                "\"next\":null");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> run("archive", Instant.now()))
                .withMessageContaining("spillway policy resume archive");
        assertThat(client.post("/v1/policies/archive/resume", Map.of())).contains("\"state\":\"in force\"");
        assertThat(run("archive", Instant.now()).state()).isEqualTo(WorkState.DONE);
    }

    @Test
    void whatIsNotThereIsNamed() throws Exception {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.get("/v1/policies/none", Map.of()))
                .withMessageContaining("no policy \"none\" is in force");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> recall(Map.of("bucket", "raw-9", "key", "k"))).withMessageContaining("raw-9");
        tier.createBucket("raw-1");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> recall(Map.of("bucket", "raw-1", "key", "k"))).withMessageContaining("k");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> recall(Map.of("bucket", "raw-1", "prefix", "k")))
                .withMessageContaining("/v1/recall-jobs");
        addCold();
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> client.post("/v1/policy-plans", Map.of()))
                .withMessageContaining("give either the text of a policy, or the name of one to remove");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> plan(Map.of("text", "policy: [")))
                .withMessageContaining("invalid, beginning with line 1");
    }

    @Test
    void manyObjectsAreCountedAndComeBackWhenSomebodyAgrees() throws Exception {
        addCold();
        tier.createBucket("raw-1");
        tier.put("raw-1", "film.mov", new byte[5000]);
        tier.put("raw-1", "film-2.mov", new byte[6000]);
        apply(plan(Map.of("text", POLICY)));
        RunAnswer run = run("archive", Instant.now().plus(Duration.ofDays(31)));
        client.post("/v1/policies/archive/runs/" + run.run() + "/settle", Map.of("seconds", 30));

        RecallJobAnswer job = recallJob("", Map.of("policy", "archive", "rule", "old"));
        String route = "/" + job.recall();
        job = await(route, WorkState.READY);

        assertThat(job.objects()).isEqualTo(2);
        assertThat(job.bytes()).isEqualTo(11_000);
        assertThat(job.targets()).singleElement()
                .satisfies(part -> assertThat(part.target()).isEqualTo("cold"));
        assertThat(history("film.mov").stays()).isNull();
        recallJob(route + "/resume", Map.of());
        assertThat(await(route, WorkState.DONE).left()).isZero();
        assertThat(recall(Map.of("bucket", "raw-1", "key", "film-2.mov")).local()).isEqualTo(1);
        assertThat(List.of(AdminClient.read(client.get("/v1/recall-jobs", Map.of()), RecallJobAnswer[].class)))
                .extracting(RecallJobAnswer::recall).containsExactly(job.recall());
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> recallJob(route + "/pause", Map.of()))
                .withMessageContaining("it is done");
        RecallJobAnswer tagged = recallJob("", Map.of("tags", List.of("project=apollo")));
        assertThat(await("/" + tagged.recall(), WorkState.DONE)).as("nothing has it")
                .returns(0L, RecallJobAnswer::objects)
                .returns(List.of("project=apollo"), RecallJobAnswer::tags);
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> recallJob("", Map.of()))
                .withMessageContaining("name a bucket, a policy, a time or a tag");
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> recallJob("", Map.of("bucket", "raw-1", "speed", "warp")))
                .withMessageContaining("bulk, standard or expedited");
    }

    private RecallJobAnswer recallJob(String route, Map<String, Object> body) throws Exception {
        return AdminClient.read(client.post("/v1/recall-jobs" + route, body), RecallJobAnswer.class);
    }

    private RecallJobAnswer await(String route, WorkState state) throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        RecallJobAnswer job;
        do {
            assertThat(System.nanoTime()).as("the recall is " + state).isLessThan(deadline);
            job = AdminClient.read(client.get("/v1/recall-jobs" + route, Map.of()), RecallJobAnswer.class);
        } while (job.state() != state);
        return job;
    }

    private void awaitLocal() throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (recall(Map.of("bucket", "raw-1", "key", "film.mov")).local() != 1) {
            assertThat(System.nanoTime()).as("the bytes come back").isLessThan(deadline);
            tier.routes().engine().loop().awaitRunMoves("archive", Instant.now(), Duration.ofMillis(200));
        }
    }

    private long packs() throws Exception {
        try (Stream<Path> files = ChangingTree.files(folder.resolve("target"))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).count();
        }
    }

    private TargetAnswer addCold() throws Exception {
        tier.supplyRecoveryKey();
        return AdminClient.read(client.post("/v1/targets", target("cold", "target")), TargetAnswer.class);
    }

    private Map<String, Object> target(String name, String path, String... more) {
        Map<String, String> settings = new HashMap<>(Map.of("path", folder.resolve(path).toString()));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return Map.of("name", name, "type", "directory", "settings", settings);
    }

    private void refused(Map<String, Object> target, String message) {
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> client.post("/v1/targets", target))
                .withMessageContaining(message);
    }

    private List<TargetAnswer> targets() throws Exception {
        return List.of(AdminClient.read(client.get("/v1/targets", Map.of()), TargetAnswer[].class));
    }

    private CheckAnswer check(String text) throws Exception {
        return AdminClient.read(client.post("/v1/policies/check", Map.of("text", text)), CheckAnswer.class);
    }

    private PlanAnswer plan(Map<String, String> change) throws Exception {
        PlanAnswer plan = AdminClient.read(client.post("/v1/policy-plans", change), PlanAnswer.class);
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (plan.state() == WorkState.RUNNING) {
            assertThat(System.nanoTime()).as("the plan is made").isLessThan(deadline);
            plan = AdminClient.read(client.get("/v1/policy-plans/" + plan.plan(), Map.of()), PlanAnswer.class);
        }
        assertThat(plan.state()).as(plan.problem()).isEqualTo(WorkState.DONE);
        return plan;
    }

    private void apply(PlanAnswer plan) throws Exception {
        client.post("/v1/policy-plans/" + plan.plan() + "/apply", Map.of());
    }

    private RunAnswer run(String policy, Instant at) throws Exception {
        RunAnswer run = AdminClient.read(
                client.post("/v1/policies/" + policy + "/runs", Map.of("at", at.toString())), AskedAnswer.class).run();
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (run.isOpen()) {
            assertThat(System.nanoTime()).as("the run ends").isLessThan(deadline);
            run = AdminClient.read(client.get("/v1/policies/" + policy + "/runs/" + run.run(), Map.of()),
                    RunAnswer.class);
        }
        return run;
    }

    private HistoryAnswer history(String key) throws Exception {
        return AdminClient.read(client.get("/v1/history", Map.of("bucket", "raw-1", "key", key)),
                HistoryAnswer.class);
    }

    private RecallAnswer recall(Map<String, String> wanted) throws Exception {
        return AdminClient.read(client.post("/v1/recalls", wanted), RecallAnswer.class);
    }
}
