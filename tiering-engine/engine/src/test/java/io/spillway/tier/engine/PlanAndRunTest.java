package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.tier.node.BytesSource;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.plan.NextRun;
import io.spillway.tier.plan.PolicyPlan;
import io.spillway.tier.plan.PolicyPlan.Amount;
import io.spillway.tier.plan.PolicyPlan.BrakedBucket;
import io.spillway.tier.plan.PolicyPlan.PlanResult;
import io.spillway.tier.plan.PolicyPlan.UnreplicatedObjects;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.run.RunRequest.Reach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What a plan says is due now is what the next run does. */
class PlanAndRunTest extends EngineScenario {
    private static final String EXPIRE = "- { name: old, when: 'object.age > days(30)', then: { expire: {} } }";

    private static PolicyVersion version(long number, int brake, String rule) {
        return Policies.version(number, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                brake: %d%%
                rules:
                  %s
                """.formatted(brake, rule));
    }

    private PolicyPlan plan(PolicyVersion next, Instant at) {
        return new PolicyPlan(node.directory().candidates(), node.directory().transitions(), SiteReplicaVerifier.NONE,
                Optional.empty(),
                Optional.of(next), at, new NextRun(() -> BillingTerms.unpriced(at)));
    }

    private static PlanResult find(PolicyPlan plan) throws Exception {
        return plan.evaluate(_ -> {}, () -> true);
    }

    private static List<String> dueNow(PolicyPlan plan) throws Exception {
        List<String> due = new ArrayList<>();
        plan.effects(Optional.empty(), Optional.empty(), (_, _) -> {}).forEach(effect -> effect.moves()
                .filter(move -> !move.at().isAfter(plan.instant())).ifPresent(_ -> due.add(effect.key().value())));
        return due;
    }

    private List<String> expired() throws Exception {
        return node.directory().expiry().listExpired(node.bucket().ref(), "", Optional.empty(), 100).stream()
                .map(gone -> gone.key().value()).toList();
    }

    private RunReport run(PolicyVersion version) throws Exception {
        return node.engine().runs().run(new RunRequest(node.inForce(version), now(), Reach.CHANGED));
    }

    private void putTenMore() throws Exception {
        for (int i = 0; i < 10; i++) {
            node.put("x" + i, bytes(i, BYTES.length));
        }
        node.clock().advance(Duration.ofDays(31));
    }

    @Test
    void whatWaitsForItsReleaseExpiresAsPlanned() throws Exception {
        putTenMore();
        tier();
        assertThat(node.candidate("k").intended()).as("its local bytes are still here").isTrue();
        PolicyVersion next = version(2, 100, EXPIRE);
        PolicyPlan plan = plan(next, now());

        assertThat(find(plan).rules().get("old").now()).isEqualTo(new Amount(11, 11L * BYTES.length));
        assertThat(dueNow(plan)).hasSize(11);
        List<String> planned = dueNow(plan);
        assertThat(run(next).rules().getFirst().planned()).isEqualTo(11);
        assertThat(expired()).containsExactlyElementsOf(planned);
    }

    /** The rule cannot lock {@code k}, whose bucket has no object lock. */
    @Test
    void aHoldOnLocksKeepsWhatTheSameRunLocks() throws Exception {
        var records = new ContainerName("raw-records");
        node.cluster().store().createLockingContainer(node.context(), records, Optional.empty());
        var _ = node.cluster().store().put(node.context(),
                new PutRequest(records, new ObjectKey("deed"), new ObjectAttributes(Map.of(), Map.of()), Tags.NONE,
                        Set.of(), Optional.empty(), WriteCondition.ALWAYS, ObjectLock.NONE),
                new BytesSource(BYTES));
        node.clock().advance(Duration.ofDays(31));
        PolicyVersion next = version(2, 100,
                """
                        - { name: old, when: 'object.age > days(30)', then: { tier: cold } }
                          - { name: held, when: object.locked, then: { hold: {} } }
                          - { name: lock, when: 'true', then: { retain: { mode: governance, until: object.created + years(1) } } }""");
        PlanResult found = find(plan(next, now()));

        assertThat(run(next).rules()).extracting(rule -> rule.rule() + " " + rule.planned()).contains("old 1",
                "lock 1");
        assertThat(node.candidate("k").intended()).isTrue();
        assertThat(found.rules().get("old").now().objects()).isEqualTo(1);
    }

    @Test
    void theBrakeLetsGoWhatThePlanSays() throws Exception {
        putTenMore();
        tier();
        PolicyVersion next = version(2, 10, EXPIRE);

        assertThat(find(plan(next, now())).braked()).containsExactly(new BrakedBucket(TestNode.BUCKET, 10, 1, 11));
        RunReport report = run(next);
        assertThat(report.rules().getFirst().planned()).isEqualTo(10);
        assertThat(report.problems()).singleElement().asString().contains("1 more object is due");
    }

    /** So "archive, then expire" never becomes "expire", whoever is away. */
    @Test
    void whatExpiresOnlyWithACopyMovesUntilThereIsOne() throws Exception {
        putTenMore();
        PolicyVersion next = version(2, 10, """
                - { name: old, when: 'object.age > days(30)', then: { expire: { requires: { site: paris } } } }
                  - { name: cold, when: 'object.age > days(20)', then: { tier: cold } }""");

        PlanResult found = find(plan(next, now()));
        assertThat(found.uncopied())
                .containsExactly(new UnreplicatedObjects(TestNode.BUCKET, 11, "there is no site paris"));
        assertThat(found.braked()).as("nothing expires, so the brake holds nothing").isEmpty();
        assertThat(run(next).problems()).containsExactly(new Problem(Problem.Kind.WAITS, "bucket " + TestNode.BUCKET
                + ": 11 versions are due by rule \"old\" and stay: there is no site paris"));
        assertThat(node.settle(now())).isTrue();
        assertThat(node.candidate("k").target()).contains("cold");
        assertThat(expired()).isEmpty();
    }

    /** 29 / 100.0 * 100 is less than 29. */
    @Test
    void aBrakeOfAHundredPercentHoldsNothing() throws Exception {
        node.delete("k");
        for (int i = 0; i < 29; i++) {
            node.put("x%02d".formatted(i), new byte[1]);
        }
        node.clock().advance(Duration.ofDays(31));
        PolicyVersion next = version(2, 100, EXPIRE);

        assertThat(find(plan(next, now())).braked()).isEmpty();
        assertThat(run(next).rules().getFirst().planned()).isEqualTo(29);
    }

    @Test
    void whatWaitsForItsReleaseMovesOnAfterIt() throws Exception {
        node.clock().advance(Duration.ofDays(31));
        tier();
        PolicyVersion next = version(2, 10, "- { name: old, when: 'object.age > days(30)', then: { tier: deep } }");

        PlanResult found = find(plan(next, now()));
        assertThat(found.rules().get("old").now()).isEqualTo(new Amount(0, 0));
        assertThat(found.rules().get("old").soon()).isEqualTo(new Amount(1, BYTES.length));
        assertThat(run(next).rules().getFirst().planned()).isZero();

        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(find(plan(next, now())).rules().get("old").now().objects()).isEqualTo(1);
        assertThat(node.settle(now())).isTrue();
        assertThat(dueNow(plan(next, now()))).containsExactly("k");
        assertThat(run(next).rules().getFirst().planned()).isEqualTo(1);
    }

    @Test
    void whatSomebodyBroughtBackIsPlannedForTheEndOfItsStay() throws Exception {
        node.clock().advance(Duration.ofDays(31));
        PolicyVersion version = version(2, 10, EXPIRE);
        run(version);
        Instant stays = now().plus(Duration.ofDays(20));
        assertThat(node.directory().expiry().undelete(node.bucket().ref(), node.directory().expiry()
                .listExpired(node.bucket().ref(), "", Optional.empty(), 100).stream().map(Expired::version).toList(),
                stays))
                .hasSize(1);

        PlanResult found = find(plan(version, now()));
        assertThat(found.rules().get("old").now().objects()).isZero();
        assertThat(found.rules().get("old").soon().objects()).isEqualTo(1);
        assertThat(run(version).rules().getFirst().planned()).isZero();
        assertThat(dueNow(plan(version, stays))).containsExactly("k");
        node.clock().advance(Duration.ofDays(21));
        assertThat(run(version).rules().getFirst().planned()).isEqualTo(1);
    }
}
