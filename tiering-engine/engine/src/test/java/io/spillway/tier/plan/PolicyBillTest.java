package io.spillway.tier.plan;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.policy.Policy;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.TariffId;
import io.spillway.tier.node.BytesSource;
import io.spillway.tier.node.TestNode;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Enough objects for several parts of a bucket and several pages of each. */
@Tag("slow")
class PolicyBillTest {
    private static final int OBJECTS = 2_600;

    @TempDir
    Path folder;
    private TestNode node;

    @BeforeEach
    void fill() throws Exception {
        node = TestNode.open(folder, TestNode.Setup.plain());
        node.createBucket();
        for (int i = 0; i < OBJECTS; i++) {
            node.put("%04d.%s".formatted(i * 7 % OBJECTS, i % 4 == 0 ? "mov" : "txt"), new byte[1 + i % 100]);
            node.clock().advance(Duration.ofMillis(3));
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    private PolicyBill bill() {
        return bill("object.extension == \"mov\"");
    }

    private PolicyBill bill(String when) {
        Policy policy = ((CheckResult.Accepted) new PolicyChecker().check("""
                apiVersion: spillway/v1
                policy: p
                applies: { containers: ["*"] }
                rules: [{ name: films, when: '%s', then: { tier: cold } }]
                """.formatted(when))).policy();
        var terms = new BillingTerms(node.clock().instant(),
                Map.of("cold", PriceBooks.builtIn().find(new TariffId("aws", "us-east-1", "STANDARD")).orElseThrow()),
                Map.of(), Optional.empty(), Map.of(), 0, new Growth.None(), Optional.empty(),
                RemoteLayout.unpacked(1 << 30, 1 << 20), 0);
        return new PolicyBill(node.directory().candidates(), _ -> true, policy, terms);
    }

    @Test
    void everyObjectIsCountedOnce() throws Exception {
        Bill bill = bill().calculate(new PolicyBill.ProgressListener() {
        });

        assertThat(bill.objects()).isEqualTo(OBJECTS);
        assertThat(bill.bytes()).isEqualTo(OBJECTS / 100 * 5050);
        assertThat(bill.total().objects()).isEqualTo(OBJECTS / 4);
        assertThat(bill.total().once().amount()).isCloseTo(OBJECTS / 4 * 0.005 / 1000, Percentage.withPercentage(0.1));
    }

    @Test
    void tagsAreSeenWhetherTheyCameWithTheObjectOrLater() throws Exception {
        var apollo = new Tags(Map.of("project", "apollo"));
        ObjectStat _ = node.cluster().store().put(node.context(),
                new PutRequest(TestNode.BUCKET, new ObjectKey("tagged"), ObjectAttributes.NONE, apollo, Set.of(),
                        Optional.empty(), WriteCondition.ALWAYS),
                new BytesSource(new byte[7]));
        node.put("later", new byte[8]);
        node.cluster().store().setTags(node.context(), ObjectRef.current(TestNode.BUCKET, new ObjectKey("later")),
                apollo);

        Bill bill = bill("tag(\"project\") == \"apollo\"").calculate(new PolicyBill.ProgressListener() {
        });

        assertThat(bill.total().objects()).isEqualTo(2);
    }

    @Test
    void anEstimateStandsForAll() throws Exception {
        Bill estimate = bill().estimate(100, 100).orElseThrow();

        assertThat(estimate.objects()).isEqualTo(OBJECTS);
        assertThat(estimate.total().objects()).isCloseTo(OBJECTS / 4, Percentage.withPercentage(10));
        assertThat(bill().estimate(OBJECTS + 1, 100)).isEmpty();
    }
}
