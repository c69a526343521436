package io.spillway.appliance.admin;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;

import io.spillway.admin.AdminClient;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.tiering.PolicyPlanCommand;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tiering.status.TierStatistics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A policy's {@code protect} through the admin API. */
class ProtectRoutesTest {
    private static final Secret TOKEN = new Secret("the-token-of-this-test");

    @TempDir
    private Path folder;
    private TierOnDisk tier;
    private AdminServer server;
    private AdminClient operator;
    private AdminClient author;

    @BeforeEach
    void start() throws Exception {
        tier = TierOnDisk.open(folder);
        var keys = new AdminKeys(new InMemoryAdminKeyStore(), TOKEN, new SecureRandom(), Clock.systemUTC());
        server = AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                keys, OneObjectView.FACTS, new AdminFixture.Ports(new OneObjectView(), tier.keys(),
                        new AccessKeyGenerator(new SecureRandom()), tier.quotas(), Clock.systemUTC(), tier.routes(),
                        tier.metrics(new OneObjectView())));
        operator = AdminClient.at(server.address(), TOKEN, Optional.empty());
        author = AdminClient.at(server.address(), keys.create("anna", AdminKeys.Role.AUTHOR), Optional.empty());
        tier.createBucket("raw-1");
    }

    @AfterEach
    void stop() {
        author.close();
        operator.close();
        server.close();
        tier.close();
    }

    @Test
    void onlyAnOperatorShortensOrEndsAHistory() throws Exception {
        apply(author, plan(text("raw-1", "{ history: 1d }")));
        apply(author, plan(text("raw-*", "{ history: 7d }")));
        Map<String, Object> rulesOnly = Map.of("text", policy("raw-*")
                + "rules: [{ name: all, when: 'true', then: { hold: {} } }]");

        for (Map<String, Object> cut : List.of(text("raw-*", "{ history: 6d }"), text("raw-?", "{ history: 8d }"),
                rulesOnly, Map.<String, Object>of("remove", "safe"))) {
            PlanAnswer plan = plan(cut);
            assertThat(plan.warnings()).anyMatch(warning -> warning.contains("only an operator"));
            assertThatThrownBy(() -> apply(author, plan)).hasMessageContainingAll("history of policy safe",
                    "role operator");
        }
        assertThat(history()).isEqualTo(Duration.ofDays(7));

        apply(operator, plan(text("raw-*", "{ history: 6d }")));
        assertThat(history()).isEqualTo(Duration.ofDays(6));
    }

    @Test
    void aTargetHasToBeFitForProtectionAndStaysWhileItIsUsed() throws Exception {
        addTarget("cold");
        addTarget("old");
        tier.put("raw-1", "a", new byte[2048]);
        assertThatThrownBy(() -> plan(text("*", "{ target: cold, history: 7d, lock: true }")))
                .hasMessageContainingAll("target cold, which has no object lock", "leave \"lock\" out");

        PlanAnswer plan = plan(text("*", "{ target: cold }"));
        assertThat(plan.warnings().getFirst()).startsWith("protection copies 1 object (2.0 KiB) to target cold");
        assertThat(plan(Map.of("text",
                text("*", "{ target: cold }").get("text")
                        + "\nrules: [{ name: all, when: 'true', then: { tier: old } }]"))
                .warnings())
                .anyMatch(warning -> warning
                        .startsWith("objects that rule \"all\" moves lose their copy in target cold"));
        apply(author, plan);

        assertThatThrownBy(() -> tier.routes().targets().remove("cold")).hasMessageContaining("policy safe protects");
        tier.routes().targets().setEvacuation("old", Optional.of(new Evacuation("cold", false)));
        assertThatThrownBy(() -> plan(text("*", "{ target: old }"))).hasMessageContaining("is being emptied");
        operator.post("/v1/targets", Map.of("name", "deep", "type", "directory", "settings",
                Map.of("path", folder.resolve("deep").toString(), "class", "DEEP_ARCHIVE")));
        assertThatThrownBy(() -> plan(text("*", "{ target: deep }"))).hasMessageContaining("class is an archive");
        assertThatThrownBy(() -> operator.post("/v1/targets", Map.of("name", "cold", "type", "directory", "settings",
                Map.of("class", "DEEP_ARCHIVE"))))
                .hasMessageContainingAll("policy safe protects", "add another target");
    }

    @Test
    void theCountsOfATargetIncludeProtectingCopies() throws Exception {
        addTarget("cold");
        byte[] noise = new byte[20_000];
        new Random(1).nextBytes(noise);
        tier.put("raw-1", "a", noise);
        apply(author, plan(text("*", "{ target: cold }")));

        // A round that is running in the background makes the call skip its bucket.
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        TierStatistics.TargetTotals there;
        do {
            tier.routes().engine().protector().runRoundsNow();
            there = tier.routes().census().recent(Optional.empty()).of("cold");
        } while (there.objects() == 0 && Instant.now().isBefore(deadline));

        assertThat(there.objects()).isOne();
        assertThat(there.bytes()).isBetween(20_000L, 21_000L);
        assertThat(there.bytesOnlyThere()).isZero();
    }

    @Test
    void aStoredHoldStillKeepsItsObjectsAtTheSiteAndItsBucketDoesNotPass() throws Exception {
        addTarget("cold");
        operator.execute(TargetCalls.declareOffSite("cold", true));
        tier.put("raw-1", "a", new byte[20_000]);
        String text = policy("*")
                + "protect: { target: cold }\nrules: [{ name: stay, when: 'true', then: { hold: %s } }]";
        assertThatThrownBy(() -> plan(Map.of("text", text.formatted("{}"))))
                .hasMessageContaining("does not say whether");

        var _ = tier.routes().records().register("safe", text.formatted("{}"));
        ProtectionAnswer stored = awaitProtection(bucket -> bucket.state() == ProtectionAnswer.State.PARTIAL);
        assertThat(stored.held().versions()).isOne();
        assertThat(stored.verdict().unmet()).containsExactly(ProtectionClaims.HELD);
        assertThat(tier.routes().census().recent(Optional.empty()).of("cold").objects()).isZero();

        apply(operator, plan(Map.of("text", text.formatted("{ copy: false }"))));
        assertThat(awaitProtection(bucket -> bucket.verdict().holds()).verdict().headline()).contains("except", "held");

        apply(operator, plan(Map.of("text", text.formatted("{ copy: true }"))));
        assertThat(awaitProtection(bucket -> bucket.wouldLose().equals("nothing")).verdict().holds()).isTrue();
    }

    private ProtectionAnswer awaitProtection(Predicate<ProtectionAnswer> wanted) throws Exception {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        ProtectionAnswer bucket;
        do {
            tier.routes().engine().protector().runRoundsNow();
            bucket = author.call(ProtectionCalls.show("raw-1"));
        } while (!wanted.test(bucket) && Instant.now().isBefore(deadline));
        assertThat(bucket).matches(wanted);
        return bucket;
    }

    @Test
    void onlyAnOperatorEndsTheCopies() throws Exception {
        addTarget("cold");
        apply(author, plan(text("*", "{ target: cold, history: 1d }")));
        PlanAnswer plan = plan(text("*", "{ history: 1d }"));
        assertThat(plan.warnings())
                .anyMatch(warning -> warning.contains("ends the copies of policy safe to target cold"));
        assertThatThrownBy(() -> apply(author, plan)).hasMessageContaining("role operator");
    }

    @Test
    void aHistoryIsListedAndPurgedButNotByMistake() throws Exception {
        apply(author, plan(text("*", "{ history: 1d }")));
        tier.put("raw-1", "a", new byte[10]);
        tier.put("raw-1", "a", new byte[20]);
        assertThat(author.call(ProtectionCalls.activity("raw-1", Map.of()))).singleElement()
                .extracting(ProtectionAnswer.Activity::overwrites).isEqualTo(1L);

        assertThatThrownBy(() -> operator
                .call(ProtectionCalls.plan(Map.of("bucket", "raw-1", "to", Instant.now().toString(), "prefix", ""))))
                .hasMessageContainingAll("prefix", "empty");
        assertThatThrownBy(() -> author.call(ProtectionCalls.purge("raw-1", Instant.now())))
                .hasMessageContaining("operator");
        assertThatThrownBy(() -> operator.call(ProtectionCalls.purge("raw-1", Instant.now().plus(Duration.ofHours(1)))))
                .hasMessageContaining("in the future");
        assertThat(author.call(ProtectionCalls.show("raw-1")).history().kept())
                .isEqualTo(new ProtectionAnswer.Amount(1, 10));
        assertThat(
                operator.call(ProtectionCalls.purge("raw-1", Instant.now().plusSeconds(1))).history().kept().versions())
                .isZero();
    }

    private void addTarget(String name) throws Exception {
        tier.supplyRecoveryKey();
        operator.post("/v1/targets",
                Map.of("name", name, "type", "directory", "settings", Map.of("path", folder.resolve(name).toString())));
    }

    private Duration history() {
        return tier.routes().policies().newest("safe").orElseThrow().policy().protect().history();
    }

    private static String policy(String buckets) {
        return "apiVersion: spillway/v1\npolicy: safe\napplies: { containers: ['" + buckets + "'] }\n";
    }

    private static Map<String, Object> text(String buckets, String protect) {
        return Map.of("text", policy(buckets) + "protect: " + protect);
    }

    private PlanAnswer plan(Map<String, Object> change) throws Exception {
        return PolicyPlanCommand.planAndWait(author, change, new PrintWriter(Writer.nullWriter()));
    }

    private static void apply(AdminClient client, PlanAnswer plan) throws Exception {
        client.post("/v1/policy-plans/" + plan.plan() + "/apply", Map.of());
    }
}
