package io.spillway.appliance.tier;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.policy.check.CheckResult;
import io.spillway.tiering.policy.BucketLifecycles;
import io.spillway.tiering.status.ObjectHistory;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.TargetAdministration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The engine carries out what S3 clients have set for their buckets. */
class BucketLifecyclesTest {
    private static final Instant MONDAY = Instant.parse("2027-03-01T10:00:00Z");
    private static final String MOVES = "<Rule><ID>cold</ID><Status>Enabled</Status><Filter/><Transition><Days>1</Days>"
            + "<StorageClass>GLACIER</StorageClass></Transition></Rule>";
    @TempDir
    private Path folder;
    private final NodeIdentity identity = NodeIdentity.fresh(Clock.systemUTC());
    private final SetClock clock = new SetClock(MONDAY);
    private TierOnDisk node;

    @BeforeEach
    void open() throws Exception {
        node = TierOnDisk.open(folder, identity, clock);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private TierOnDisk.Tier tier() {
        return node.routes();
    }

    private Optional<Intent> intent(String bucket, String key) throws Exception {
        return tier().history().of(new ContainerName(bucket), new ObjectKey(key), Optional.empty()).latest();
    }

    private void fill(String... buckets) throws Exception {
        node.addFolderTarget("glacier", folder.resolve("target"));
        for (String bucket : buckets) {
            node.createBucket(bucket);
            node.put(bucket, "large", new byte[200_000]);
            node.put(bucket, "small", new byte[100_000]);
        }
    }

    /** Folders and services other than AWS have it from the operator only. */
    @Test
    void aTargetIsFoundByTheClassThatItWasGiven() throws Exception {
        node.supplyRecoveryKey();
        tier().targets().add(new TargetRequest("shelf", "directory",
                Map.of("path", folder.resolve("target").toString(), "class", "GLACIER_IR"), Map.of()));
        assertThat(tier().policies().targets().targetOf(NamespaceName.DEFAULT, "GLACIER_IR")).contains("shelf");
        assertThat(tier().policies().targets().targetOf(NamespaceName.DEFAULT, "STANDARD_IA")).isEmpty();
    }

    @Test
    void objectsMoveAtTheFirstMidnightAfterTheirTimeAlsoAfterARestart() throws Exception {
        fill("logs", "other");
        assertThat(tier().runs().runDue()).as("no bucket has a lifecycle").isZero();
        node.setLifecycle("logs", MOVES);

        clock.now = Instant.parse("2027-03-02T23:59:00Z");
        assertThat(tier().runs().runDue()).as("midnight has passed").isOne();
        assertThat(intent("logs", "large")).as("a day old, but not at midnight").isEmpty();
        assertThat(tier().runs().runDue()).isZero();

        node.close();
        clock.now = Instant.parse("2027-03-03T09:00:00Z");
        open();
        assertThat(tier().runs().runDue()).as("it is made up for").isOne();
        Intent planned = intent("logs", "large").orElseThrow();
        assertThat(planned.movement()).isInstanceOfSatisfying(Movement.Tier.class,
                move -> assertThat(move.target()).isEqualTo("glacier"));
        assertThat(planned.cause()).isEqualTo(new Intent.Cause.ByRule("s3-lifecycle:logs",
                tier().policies().newest("s3-lifecycle:logs").orElseThrow().number(), "cold: to GLACIER",
                Instant.parse("2027-03-03T00:00:00Z")));
        assertThat(intent("logs", "small")).isEmpty();
        assertThat(intent("other", "large")).isEmpty();
        assertThat(tier().engine().loop().awaitRunMoves("s3-lifecycle:logs", clock.now, Duration.ofMinutes(2)))
                .isTrue();
        assertThat(intent("logs", "large").orElseThrow().state().toString()).contains("Released");

        PolicyRunRecord run = tier().runs().history(BucketLifecycles.NAME).getFirst();
        assertThat(run.state()).isEqualTo(PolicyRunRecord.State.DONE);
        assertThat(run.report().containers()).isOne();
        assertThat(run.report().rules()).singleElement().satisfies(rule -> {
            assertThat(rule.rule()).isEqualTo("logs/cold: to GLACIER");
            assertThat(rule.planned()).isOne();
        });
    }

    @Test
    void rulesMoveNothingToATargetThatTheirAccountMayNotUse() throws Exception {
        fill("logs");
        node.setLifecycle("logs", MOVES);
        node.keys().add(new AccessKey("research-key", new Secret("secret"), new AccountName("research"), KeyRights.ALL),
                Optional.empty());
        assertThat(tier().targets().accounts("glacier", List.of("research"), List.of("default")).accounts())
                .containsExactly("research");
        clock.now = Instant.parse("2027-03-03T09:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        assertThat(intent("logs", "large")).isEmpty();
        assertThat(tier().runs().history(BucketLifecycles.NAME).getFirst().report().problems()).singleElement()
                .asString().contains("spillway target accounts glacier --add default");

        tier().targets().accounts("glacier", List.of("*"), List.of());
        clock.now = Instant.parse("2027-03-04T09:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        assertThat(intent("logs", "large")).as("nothing else has changed").isPresent();
        assertThat(tier().policies().newest("s3-lifecycle:logs")).isPresent();
        tier().targets().accounts("glacier", List.of(), List.of("*"));
        assertThat(tier().policies().newest("s3-lifecycle:logs")).as("what has not begun is given up").isEmpty();
    }

    @Test
    void movesByLifecyclesUseTheTargetsBudget() throws Exception {
        fill("logs");
        byte[] random = new byte[200_000];
        new Random(1).nextBytes(random);
        node.put("logs", "random", random);
        node.setLifecycle("logs", MOVES);
        TargetAdministration.TargetDescription _ = tier().targets().setRateLimit("glacier",
                Map.of("budget", "150KiB/month"));
        clock.now = Instant.parse("2027-03-03T09:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        assertThat(tier().engine().loop().awaitRunMoves("s3-lifecycle:logs", clock.now, Duration.ofMinutes(2)))
                .isTrue();
        assertThat(tier().engine().runs().waitReason("glacier")).as("used up").isPresent();

        node.put("logs", "more", new byte[200_000]);
        clock.now = Instant.parse("2027-03-06T09:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        boolean _ = tier().engine().loop().awaitRunMoves("s3-lifecycle:logs", clock.now, Duration.ofSeconds(2));
        assertThat(intent("logs", "more").orElseThrow().state()).isInstanceOf(TransitionState.Planned.class);
    }

    @Test
    void aHoldOfTheBucketsPolicyWinsAlsoWhenItComesLate() throws Exception {
        fill("held", "late");
        node.setLifecycle("held", MOVES);
        node.setLifecycle("late", MOVES);
        hold("held");
        clock.now = Instant.parse("2027-03-05T01:00:00Z");
        // The policy's own run is one of them.
        assertThat(tier().runs().runDue()).isEqualTo(2);

        assertThat(intent("held", "large")).isEmpty();
        assertThat(intent("late", "large")).isPresent();
        hold("late");
        assertThat(tier().engine().loop().awaitRunMoves("s3-lifecycle:late", clock.now, Duration.ofMinutes(2)))
                .isTrue();
        assertThat(intent("late", "large").orElseThrow().state()).isInstanceOf(TransitionState.Abandoned.class);

        tier().policies().remove("held");
        clock.now = Instant.parse("2027-03-06T01:00:00Z");
        tier().runs().runDue();
        assertThat(intent("held", "large")).as("the hold has ended, and nothing else has changed").isPresent();
    }

    @Test
    void aBucketWhoseRulesAreDamagedIsPassedOver() throws Exception {
        fill("logs", "other");
        node.setLifecycle("logs", MOVES.replace("cold", "damaged"));
        node.setLifecycle("other", MOVES);
        node.close();
        int damaged = 0;
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("data/directory"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (text.startsWith("SQLite") && text.contains("<ID>damaged")) {
                    Files.writeString(file, text.replace("<ID>damaged", "<ID>damages"), StandardCharsets.ISO_8859_1);
                    damaged++;
                }
            }
        }
        assertThat(damaged).isOne();
        clock.now = Instant.parse("2027-03-03T09:00:00Z");
        open();

        assertThat(tier().runs().runDue()).isOne();
        assertThat(intent("other", "large")).isPresent();
        assertThat(tier().runs().history(BucketLifecycles.NAME).getFirst().report().problems())
                .singleElement().asString().contains("bucket logs was passed over: ");
        node.close();
        open();
        assertThat(tier().engine().alarms()).filteredOn(alarm -> alarm.subject().contains("in its last run"))
                .singleElement().satisfies(alarm -> assertThat(alarm.message())
                        .startsWith("bucket logs was passed over: "));

        node.setLifecycle("logs", MOVES);
        clock.now = Instant.parse("2027-03-04T09:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        assertThat(tier().engine().alarms()).noneMatch(alarm -> alarm.subject().contains("in its last run"));
    }

    @Test
    void objectsExpireAtMidnightAndAreToldOfBefore() throws Exception {
        fill("logs");
        node.setLifecycle("logs", "<Rule><ID>old</ID><Status>Enabled</Status><Filter><Prefix>la</Prefix></Filter>"
                + "<Expiration><Days>2</Days></Expiration></Rule>");
        ObjectHistory.PolicyEvaluation prospect = tier().history()
                .of(new ContainerName("logs"), new ObjectKey("large"), Optional.empty())
                .lifecycle().orElseThrow();
        assertThat(prospect.next().orElseThrow().at()).isEqualTo("2027-03-04T00:00:00Z");
        assertThat(prospect.next().orElseThrow().then()).hasToString("expire");

        clock.now = Instant.parse("2027-03-03T23:59:00Z");
        tier().runs().runDue();
        assertThat(node.read("logs", "large")).hasSize(200_000);
        clock.now = Instant.parse("2027-03-04T00:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        assertThatThrownBy(() -> node.read("logs", "large")).isInstanceOf(ObjectStoreException.NoSuchKey.class);
        assertThat(node.read("logs", "small")).hasSize(100_000);
    }

    @Test
    void anOperatorPausesTheLifecyclesOfABucketOfAnAccountOrAll() throws Exception {
        fill("logs", "other");
        node.setLifecycle("logs", MOVES);
        node.setLifecycle("other", MOVES);
        BucketLifecycles lifecycles = tier().policies().lifecycles();
        Optional<ContainerName> logs = Optional.of(new ContainerName("logs"));
        Optional<AccountName> account = Optional.of(new AccountName("default"));
        lifecycles.pause(Optional.empty(), logs);
        clock.now = Instant.parse("2027-03-04T09:00:00Z");
        assertThat(tier().runs().runDue()).isOne();
        assertThat(intent("logs", "large")).isEmpty();
        assertThat(intent("other", "large")).as("others go on").isPresent();
        assertThat(tier().history().of(logs.get(), new ObjectKey("large"), Optional.empty()).lifecycle().orElseThrow()
                .waits().orElseThrow().reason()).contains("is paused", "spillway policy resume s3-lifecycle:logs");

        lifecycles.pause(account, Optional.empty());
        lifecycles.pause(Optional.empty(), Optional.empty());
        assertThat(tier().history().of(logs.get(), new ObjectKey("large"), Optional.empty()).lifecycle().orElseThrow()
                .waits().orElseThrow().reason()).as("all of them have to end").endsWith("spillway policy resume"
                        + " s3-lifecycle, and spillway policy resume s3-lifecycle --account default, and spillway policy"
                        + " resume s3-lifecycle:logs");
        assertThat(lifecycles.resume(Optional.empty(), Optional.empty())).satisfiesExactly(
                all -> assertThat(all).endsWith("spillway policy resume s3-lifecycle --account default"),
                one -> assertThat(one).startsWith("bucket logs, since").endsWith("policy resume s3-lifecycle:logs"));
        assertThat(lifecycles.resume(Optional.empty(), logs)).as("its own pause ends all the same").singleElement()
                .asString().endsWith("spillway policy resume s3-lifecycle --account default");
        assertThat(lifecycles.describePauses()).hasSize(1);
        lifecycles.pause(Optional.empty(), logs);
        node.close();
        clock.now = clock.now.plus(Duration.ofDays(5));
        open();
        assertThat(tier().policies().lifecycles().describePauses()).as("after a restart").satisfiesExactly(
                all -> assertThat(all).startsWith("all buckets of account " + account.get()),
                one -> assertThat(one).startsWith("bucket logs, since 2027-03-04T09:00:00Z"));
        tier().runs().runDue();
        assertThat(intent("logs", "large")).isEmpty();

        tier().policies().lifecycles().resume(account, Optional.empty());
        tier().policies().lifecycles().resume(Optional.empty(), logs);
        assertThat(tier().runs().runDue()).as("the next time is midnight").isZero();
        clock.now = clock.now.plus(Duration.ofDays(1));
        assertThat(tier().runs().runDue()).isOne();
        assertThat(intent("logs", "large")).isPresent();

        tier().policies().lifecycles().pause(Optional.empty(), Optional.empty());
        assertThatThrownBy(() -> tier().runs().requestRun(BucketLifecycles.NAME, Optional.empty()))
                .hasMessageContaining("is paused since", "spillway policy resume s3-lifecycle");
    }

    @Test
    void rulesThatAbortUploadsAreToldOf() throws Exception {
        fill("logs");
        node.setLifecycle("logs", """
                <Rule><ID>parts</ID><Status>Enabled</Status><Filter/>
                <AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation>
                </AbortIncompleteMultipartUpload></Rule>""");
        BucketLifecycles lifecycles = tier().policies().lifecycles();
        assertThat(lifecycles.abortDaysByRule(lifecycles.buckets().getFirst())).containsExactly(Map.entry("parts", 7));
    }

    @Test
    void aClockThatWasAheadKeepsNoLifecycleFromRunning() throws Exception {
        fill("logs");
        node.setLifecycle("logs", MOVES);
        Instant right = clock.now;
        clock.now = Instant.parse("2031-01-01T00:00:00Z");
        assertThat(tier().runs().runDue()).isOne();

        clock.now = right.plus(Duration.ofHours(1));
        tier().runs().runDue();
        assertThat(tier().runs().runDue()).as("once is enough").isZero();
        clock.now = right.plus(Duration.ofDays(1));
        assertThat(tier().runs().runDue()).isOne();
    }

    private void hold(String bucket) throws Exception {
        String text = """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { account: default, containers: [%1$s] }
                rules: [{ name: all, when: 'true', then: { hold: {} } }]
                """.formatted(bucket);
        tier().policies()
                .register(((CheckResult.Accepted) tier().policies().check(NamespaceName.DEFAULT, text)).policy(), text);
    }
}
