package io.spillway.appliance.tier;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.RuleCount;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.check.CheckResult;
import io.spillway.tiering.status.ObjectHistory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Rules that keep objects by another storage policy, such as on disks instead of flash. */
class StorageRuleTest {
    private static final Instant BEGIN = Instant.parse("2027-03-01T00:00:00Z");
    private static final String RULES = """
            - { name: kept, when: 'object.key.startsWith("legal/")', then: { hold: {} } }
            - { name: cool down, when: object.age > days(30), then: { store: %s } }
            """;

    @TempDir
    private Path folder;
    private final SetClock clock = new SetClock(BEGIN);
    private final byte[] content = new byte[100_000];
    private TierOnDisk node;

    @BeforeEach
    void open() throws Exception {
        new Random(1).nextBytes(content);
        node = TierOnDisk.open(folder, NodeIdentity.fresh(Clock.systemUTC()), clock);
        node.createBucket("raw");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void aRunChangesTheStoragePolicyOnceAndTheObjectReadsTheSame() throws Exception {
        node.put("raw", "old", content);
        node.put("raw", "legal/old", content);
        clock.now = BEGIN.plus(Duration.ofDays(20));
        node.put("raw", "young", content);
        apply(RULES.formatted(TierOnDisk.STORAGE_POLICY));
        clock.now = BEGIN.plus(Duration.ofDays(31));
        assertThat(prospect("old").next().orElseThrow().then()).isEqualTo(new Action.Store(TierOnDisk.STORAGE_POLICY));
        assertThat(prospect("old").alreadyApplied()).isFalse();

        assertThat(cooled(run())).isEqualTo(new RuleCount("cool down", 1, 100_000, 1, 100_000, 1, 0));

        assertThat(storagePolicy("old")).isEqualTo(TierOnDisk.STORAGE_POLICY);
        assertThat(storagePolicy("legal/old")).isEqualTo("single");
        assertThat(storagePolicy("young")).isEqualTo("single");
        assertThat(node.read("raw", "old")).isEqualTo(content);
        assertThat(prospect("old").alreadyApplied()).isTrue();

        clock.now = clock.now.plus(Duration.ofDays(1));
        RunReport later = run();
        assertThat(cooled(later).matched()).as("nobody looks at it again").isZero();
        assertThat(later.passed()).isEqualTo(3);
        apply(RULES.formatted(TierOnDisk.STORAGE_POLICY) + "# anew\n");
        assertThat(cooled(run())).as("a new version finds nothing to do")
                .isEqualTo(new RuleCount("cool down", 1, 100_000, 0, 0, 0, 0));
    }

    private void moveOut() throws Exception {
        node.addFolderTarget("cold", folder.resolve("target"));
        node.put("raw", "old", content);
        apply("- { name: out, when: object.size > 5, then: { tier: cold } }\n");
        run();
        assertThat(tier().engine().loop().awaitRunMoves("p", clock.now, Duration.ofMinutes(2))).isTrue();
        assertThat(candidate("old").local()).isFalse();
    }

    private void recall() throws Exception {
        tier().engine().requestedRecalls().recall(bucket(), new ObjectKey("old"), "test");
        assertThat(tier().engine().loop().awaitRunMoves("p", clock.now, Duration.ofMinutes(2))).isTrue();
        assertThat(candidate("old").target()).isEmpty();
        assertThat(node.read("raw", "old")).isEqualTo(content);
    }

    /** It came from another site, or is no longer in the configuration. */
    @Test
    void anObjectWhoseStoragePolicyIsNotKnownHereComesBackAllTheSame() throws Exception {
        moveOut();
        assertThat(node.engine().transitions().setStoragePolicy(bucket(), new StoragePolicyName("elsewhere"),
                List.of(candidate("old")))).isOne();

        recall();
        assertThat(storagePolicy("old")).isEqualTo("elsewhere");
    }

    @Test
    void anObjectInATargetStaysThereAndComesBackToTheNewPolicy() throws Exception {
        moveOut();
        apply(RULES.formatted(TierOnDisk.STORAGE_POLICY));
        clock.now = BEGIN.plus(Duration.ofDays(31));
        assertThat(cooled(run()).planned()).isOne();
        assertThat(candidate("old").local()).isFalse();

        recall();
        assertThat(storagePolicy("old")).isEqualTo(TierOnDisk.STORAGE_POLICY);
    }

    @Test
    void whatSomebodyRecalledIsLeftAsItIsForItsTime() throws Exception {
        node.put("raw", "old", content);
        apply(RULES.formatted(TierOnDisk.STORAGE_POLICY));
        clock.now = BEGIN.plus(Duration.ofDays(31));
        Instant until = clock.now.plus(Duration.ofDays(2));
        node.engine().transitions().pinLocal(bucket(), List.of(candidate("old").generation()), until);

        assertThat(cooled(run()).due()).isZero();
        assertThat(prospect("old").next().orElseThrow().at()).isEqualTo(until);
        clock.now = until;
        assertThat(cooled(run()).planned()).isOne();
    }

    @Test
    void aStoragePolicyThatThereIsNotIsRefused() {
        assertThat(tier().policies().check(NamespaceName.DEFAULT, text(RULES.formatted("archive-disk"))))
                .isInstanceOfSatisfying(CheckResult.Rejected.class, refused -> {
                    assertThat(refused.problems().getFirst().message())
                            .isEqualTo("unknown storage policy \"archive-disk\"");
                    assertThat(refused.problems().getFirst().remedy()).contains("did you mean \"archive-disks\"?");
                });
    }

    private TierOnDisk.Tier tier() {
        return node.routes();
    }

    private ContainerRef bucket() {
        return node.engine().findContainer(new ContainerName("raw")).orElseThrow().ref();
    }

    private Candidate candidate(String key) throws Exception {
        return node.engine().candidates().current(bucket(), new ObjectKey(key)).orElseThrow();
    }

    private String storagePolicy(String key) throws Exception {
        return candidate(key).storagePolicy().map(StoragePolicyName::value).orElseThrow();
    }

    private ObjectHistory.PolicyEvaluation prospect(String key) throws Exception {
        return tier().history().of(new ContainerName("raw"), new ObjectKey(key), Optional.empty()).outlook()
                .orElseThrow();
    }

    /** The run that is due by the clock, else one that is asked for. */
    private RunReport run() throws Exception {
        if (tier().runs().runDue() == 0) {
            tier().runs().requestRun("p", Optional.empty());
            assertThat(tier().runs().runDue()).isOne();
        }
        return tier().runs().history("p").getFirst().report();
    }

    private static RuleCount cooled(RunReport report) {
        assertThat(report.problems()).isEmpty();
        return report.rules().stream().filter(rule -> rule.rule().equals("cool down")).findFirst().orElseThrow();
    }

    private static String text(String rules) {
        return """
                apiVersion: spillway/v1
                policy: p
                applies: { account: default, containers: [raw] }
                rules:
                """ + rules;
    }

    private void apply(String rules) throws Exception {
        switch (tier().policies().check(NamespaceName.DEFAULT, text(rules))) {
            case CheckResult.Accepted(Policy policy) -> tier().policies().register(policy, text(rules));
            case CheckResult.Rejected(var problems) -> throw new AssertionError(problems.toString());
        }
    }
}
