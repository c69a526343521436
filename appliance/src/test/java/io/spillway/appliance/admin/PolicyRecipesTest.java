package io.spillway.appliance.admin;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.InMemoryAdminKeyStore;
import io.spillway.appliance.tier.SetClock;
import io.spillway.appliance.wiring.SuppliedKey;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.tiering.PolicyPlanCommand;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.datadirectory.NodeIdentity;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Rules on folders, reads and records, from their plans to their runs. */
@Tag("slow")
class PolicyRecipesTest {
    private static final Secret TOKEN = new Secret("the-token-of-this-test");
    private static final ContainerName BUCKET = new ContainerName("raw");
    private static final String RETAIN = "{ name: lock, when: 'true', then: { retain: { mode: %s, until: endOfYear(object.created) + years(%d) } } }";
    private static final PrintWriter QUIET = new PrintWriter(Writer.nullWriter());

    @TempDir
    private Path folder;
    private final SetClock clock = new SetClock(Instant.parse("2027-03-01T12:00:00Z"));
    private TierOnDisk tier;
    private AdminServer server;
    private AdminKeys keys;
    private AdminClient operator;

    @BeforeEach
    void start() throws Exception {
        tier = TierOnDisk.open(folder, NodeIdentity.fresh(Clock.systemUTC()), clock);
        keys = new AdminKeys(new InMemoryAdminKeyStore(), TOKEN, new SecureRandom(), clock);
        server = AdminFixture.start(
                new AdminConfiguration(new HostPort("127.0.0.1", 0), Optional.empty(), AdminConfiguration.Metrics.OPEN),
                keys, OneObjectView.FACTS, new AdminFixture.Ports(new OneObjectView(), tier.keys(),
                        new AccessKeyGenerator(new SecureRandom()), tier.quotas(), clock, tier.routes(),
                        tier.metrics(new OneObjectView())));
        operator = AdminClient.at(server.address(), TOKEN, Optional.empty());
        operator.execute(AccessCalls.supplyRecoveryKey(SuppliedKey.TEXT));
        operator.post("/v1/targets", Map.of("name", "cold", "type", "directory", "settings",
                Map.of("path", folder.resolve("cold").toString())));
        tier.createBucket("raw");
    }

    @AfterEach
    void stop() {
        operator.close();
        server.close();
        tier.close();
    }

    @Test
    void aProjectMovesAsAWholeAndComesBackAsAWhole() throws Exception {
        put("apollo/a", "apollo/raw/b", "apollo2/a", "apollo2/raw/b", "gemini/a", "loose");
        pass(100);
        read("client", "apollo/raw/b", 0);
        put("gemini/new");
        pass(3);
        String rules = "{ name: out, when: folder(1).idle > days(90), then: { tier: cold } },"
                + "{ name: back, when: folder(1).idle < days(1), then: { recall: {} } }";

        assertThat(PolicyPlanCommand.simulate(operator, text(rules), QUIET).weeks())
                .filteredOn(week -> week.week() == 0)
                .extracting(BillAnswer.Week::objects).containsExactly(2L);
        assertThat(apply(rules)).containsExactly(2L, 0L);
        assertThat(run()).containsExactly(2L, 0L);
        awaitTiered("apollo2/a", "apollo2/raw/b");
        assertThat(explain("apollo/a")).contains("folder(1).idle > 90 days (it is 3 days for \"apollo/\")");

        read("client", "apollo2/a", 0);
        assertThat(run()).containsExactly(0L, 2L);
        awaitTiered();

        assertThat(apply(
                "{ name: large, when: folder(1).size > 150000 && folder(1).age > days(90), then: { tier: cold } }"))
                .containsExactly(4L);
        assertThat(run()).containsExactly(4L);
    }

    @Test
    void onlyRepeatedReadsOfClientsRecall() throws Exception {
        put("hot", "parts", "scanned", "stray");
        String rules = "{ name: hot, when: object.reads(days(7)) >= 2, then: { recall: {} } }, { name: out, when: 'true', then: { tier: cold } }";
        assertThat(apply(rules)).containsExactly(0L, 4L);
        assertThat(run()).containsExactly(0L, 4L);
        awaitTiered("hot", "parts", "scanned", "stray");
        pass(2);
        read("client", "hot", 0, 0);
        assertThat(explain("hot")).contains("nextAt=" + clock.instant());
        read("client", "stray", 0);
        read("client", "parts", 10);
        read("client", "parts", 0, 20);
        read("client", "parts", 30);
        String first = operator.call(AccessCalls.createKey(Map.of("account", "default", "scanner", true)))
                .accessKeyId();
        String scanner = operator.call(AccessCalls.rotateKey(first, "0s")).accessKeyId();
        read(scanner, "scanned", 0, 0, 0);

        assertThat(objects()).extracting(object -> object.readTimes().size()).containsExactly(2, 1, 0, 1);
        assertThat(objects().get(2).lastRead()).isEmpty();
        assertThat(explain("stray")).contains("object.reads(7 days) >= 2 (it is 1)");
        assertThat(PolicyPlanCommand.simulate(operator, text(rules), QUIET).weeks())
                .filteredOn(week -> week.week() == 0)
                .extracting(BillAnswer.Week::objects).containsExactly(1L);
        assertThat(apply(rules)).containsExactly(1L, 0L);
        assertThat(run()).containsExactly(1L, 0L);
        awaitTiered("parts", "scanned", "stray");

        pass(8);
        assertThat(run()).as("it has cooled").containsExactly(0L, 1L);
        assertThat(operator.call(AccessCalls.unmarkScanner(scanner)).scanner()).isFalse();
        read(scanner, "scanned", 0, 0);
        read("client", "stray", 0);
        assertThat(apply(rules.substring(0, rules.indexOf(", { name: out")))).containsExactly(1L);
        assertThat(run()).as("found by the query alone").containsExactly(1L);
    }

    @Test
    void recordsAreLockedFromTheirOwnDatesOnceAnOperatorHasConfirmed() throws Exception {
        tier.keepVersions("raw");
        put("over");
        pass(3 * 366);
        put("twice", "twice");
        PlanAnswer plan = plan(RETAIN.formatted("governance", 2));
        assertThat(plan.examples()).hasSize(2)
                .allMatch(example -> example.what().startsWith("locked until 2033-01-01"));
        assertThat(plan.problems()).singleElement().asString().contains("raw has no object lock");
        assertThat(plan.warnings())
                .anyMatch(warning -> warning.contains("locks 2 existing versions, the last until 2033-01-01"));
        assertThatThrownBy(() -> operator.call(PolicyCalls.applyPlan(plan.plan())))
                .hasMessageContaining("confirmRetention");
        assertThatThrownBy(() -> plan(RETAIN.formatted("compliance", 100)))
                .hasMessageContaining("store.max-retention");
        try (AdminClient author = AdminClient.at(server.address(), keys.create("anna", AdminKeys.Role.AUTHOR),
                Optional.empty())) {
            assertThatThrownBy(() -> author.call(PolicyCalls.applyConfirmed(plan)))
                    .hasMessageContaining("role operator");
        }
        operator.execute(PolicyCalls.applyConfirmed(plan));
        assertThat(run()).containsExactly(0L);
        assertThat(report().problems()).singleElement().asString().contains("raw has no object lock");

        tier.store().setObjectLock(context("client"), BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        assertThat(run()).containsExactly(2L);
        assertThat(run()).containsExactly(0L);
        assertThat(apply(RETAIN.formatted("compliance", 2) + ", { name: end, when: 'true', then: { expire: {} } }"))
                .containsExactly(2L, 1L);
        assertThat(run()).containsExactly(2L, 1L);
        assertThat(explain("twice")).contains("retains until 2033-01-01");

        assertThat(apply(RETAIN.formatted("governance", 9).replace("'true'", "object.key == 'twice'")))
                .containsExactly(0L);
        assertThat(run()).containsExactly(0L);
        assertThat(report().problems()).singleElement().asString()
                .contains("2 of its versions keep a lock in the other mode");
        assertThat(tier.store().stat(context("client"), ObjectRef.current(BUCKET, new ObjectKey("twice"))).lock()
                .retention())
                .contains(new ObjectLock.Retention(ObjectLock.Mode.COMPLIANCE, Instant.parse("2033-01-01T00:00:00Z")));
    }

    @Test
    void neitherALifecycleNorALongerGovernanceRuleWeakensARetention() throws Exception {
        tier.keepVersions("raw");
        tier.store().setObjectLock(context("client"), BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        put("twice", "twice");
        String rules = RETAIN.formatted("governance", 9).replace("lock", "all") + ","
                + RETAIN.formatted("compliance", 2);
        PlanAnswer later = PolicyPlanCommand.planAndWait(operator,
                Map.of("text", text(rules).get("text"), "at", "2040-01-01T00:00:00Z"), QUIET);
        SoftAssertions softly = new SoftAssertions();
        softly.assertThatThrownBy(() -> operator.call(PolicyCalls.applyConfirmed(later)))
                .hasMessageContaining("as of now");
        softly.assertThat(apply(rules)).containsExactly(0L, 2L);

        operator.execute(PolicyCalls.pause("p"));
        tier.setLifecycle("raw", "<Rule><ID>old</ID><Filter/><Status>Enabled</Status><NoncurrentVersionExpiration>"
                + "<NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>");
        pass(3);
        assertThat(tier.routes().runs().runDue()).isOne();
        softly.assertThat(tier.routes().runs().history("s3-lifecycle").getFirst().report().rules())
                .allMatch(rule -> rule.planned() == 0);

        operator.execute(PolicyCalls.resume("p"));
        softly.assertThat(run()).containsExactly(0L, 2L);
        pass(3 * 366);
        softly.assertThat(run()).as("governance follows").containsExactly(2L, 0L);
        softly.assertAll();
    }

    @Test
    void theCapacityPolicyIsExplainedAndInTheOutlook() throws Exception {
        put("a", "b");
        pass(2);
        PlanAnswer plan = PolicyPlanCommand.planAndWait(operator, Map.of("text", """
                apiVersion: spillway/v1
                policy: room
                applies: { account: "*", containers: ["*"] }
                rules: [{ name: full, when: pool.free < 900*TiB, until: pool.free > 901*TiB, then: { tier: cold } }]
                """), QUIET);
        operator.execute(PolicyCalls.applyConfirmed(plan));
        BillAnswer outlook = operator.call(PolicyCalls.outlook());
        while (outlook.state() == WorkState.RUNNING) {
            outlook = operator.call(PolicyCalls.outlook());
        }
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(outlook.weeks()).extracting(week -> week.policy() + " " + week.objects())
                .containsExactly("room 2");
        softly.assertThat(outlook.objects()).as("no bucket counts twice").isEqualTo(2);
        softly.assertThat(explain("a")).contains("true     eligible").doesNotContain("unknown", "true     true");
        softly.assertAll();
    }

    @Test
    void aRunKnowsTheReadsOfTheLastMinute() throws Exception {
        put("read/a", "read/b", "unread/a");
        pass(100);
        assertThat(plan("{ name: end, when: object.reads(days(7)) == 0, then: { expire: {} } }").warnings())
                .anyMatch(warning -> warning.contains("DELETES by read counts"));
        assertThat(apply("{ name: end, when: folder(1).idle > days(90), then: { expire: {} } }")).containsExactly(3L);
        assertThat(tier.read("raw", "read/a")).isNotEmpty();
        assertThat(run()).containsExactly(1L);
    }

    private void put(String... objects) throws Exception {
        for (String key : objects) {
            tier.put("raw", key, new byte[100_000]);
        }
    }

    private void pass(int days) {
        clock.now = clock.instant().plus(Duration.ofDays(days));
    }

    private void read(String accessKey, String key, int... offsets) throws Exception {
        for (int offset : offsets) {
            try (ObjectContent content = tier.store().get(context(accessKey),
                    ObjectRef.current(BUCKET, new ObjectKey(key)))) {
                content.select(new ObjectContent.ByteRange(offset, 10));
                assertThat(content.read(ByteBuffer.allocate(10))).isPositive();
            }
        }
        tier.routes().reads().flush(tier.engine());
    }

    private static RequestContext context(String accessKey) {
        return new RequestContext(new Principal.AccountPrincipal(AccountName.DEFAULT, accessKey, KeyRights.ALL), "test",
                Instant.MAX);
    }

    private static Map<String, Object> text(String rules) {
        return Map.of("text",
                "apiVersion: spillway/v1\npolicy: p\napplies: { containers: [raw] }\nrules: [" + rules + "]");
    }

    private PlanAnswer plan(String rules) throws Exception {
        return PolicyPlanCommand.planAndWait(operator, text(rules), QUIET);
    }

    /** Returns what the plan has promised for each rule. */
    private List<Long> apply(String rules) throws Exception {
        return operator.call(PolicyCalls.applyConfirmed(plan(rules))).rules().stream().map(rule -> rule.now().objects())
                .toList();
    }

    /** Returns what each rule has done. */
    private List<Long> run() throws Exception {
        if (tier.routes().runs().runDue() == 0) {
            tier.routes().runs().requestRun("p", Optional.empty());
            assertThat(tier.routes().runs().runDue()).isOne();
        }
        return report().rules().stream().map(RunReport.RuleCount::planned).toList();
    }

    private RunReport report() {
        return tier.routes().runs().history("p").getFirst().report();
    }

    private String explain(String key) throws Exception {
        return operator.call(ObjectCalls.history(Map.of("bucket", "raw", "key", key))).toString();
    }

    private List<Candidate> objects() throws Exception {
        return tier.engine().candidates().page(tier.engine().findContainer(BUCKET).orElseThrow().ref(),
                CandidateFilter.ALL, Optional.empty(), 100);
    }

    private void awaitTiered(String... expected) throws Exception {
        assertThat(operator.call(PolicyCalls.settle("p", operator.call(PolicyCalls.runs("p"))[0].run(), 60)).settled())
                .isTrue();
        assertThat(
                objects().stream().filter(object -> !object.local()).map(object -> object.generation().key().value()))
                .containsExactly(expected);
    }
}
