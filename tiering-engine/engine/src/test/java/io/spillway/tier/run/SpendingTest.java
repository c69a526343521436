package io.spillway.tier.run;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport.Problem;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.TariffId;
import io.spillway.tier.run.Spending.Allowance;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SpendingTest {
    private static final Instant EVENING = Instant.parse("2026-12-31T21:00:00Z");

    private final StateStore texts = new StateStore.InMemoryStateStore();
    private Instant now = EVENING;

    private Spending spending() {
        InstantSource time = () -> now;
        return new Spending(texts, new Prices(), time);
    }

    /** Only {@code cold} has prices. */
    static final class Prices implements PolicyVersions {
        @Override
        public Optional<PolicyVersion> newest(String policy) {
            return Optional.empty();
        }

        @Override
        public List<PolicyVersion> inForce() {
            return List.of();
        }

        @Override
        public Optional<PolicyVersion> governingPolicy(String account, String container) {
            return Optional.empty();
        }

        @Override
        public boolean isFrozen(String policy) {
            return false;
        }

        @Override
        public Optional<MovePrice> price(String target) {
            return Optional.of(target).filter("cold"::equals)
                    .flatMap(_ -> PriceBooks.builtIn().find(new TariffId("aws", "us-east-1", "STANDARD_IA")))
                    .map(prices -> new MovePrice(prices, RemoteLayout.unpacked(64 << 20, 16 << 20)));
        }
    }

    private static Policy policy(String budget) {
        String text = """
                apiVersion: spillway/v1
                policy: p
                zone: Europe/Paris
                applies: { containers: ["*"] }
                budget: %s
                rules: [{ name: r, when: "object.size > 0", then: { tier: cold } }]
                """.formatted(budget);
        return ((CheckResult.Accepted) new PolicyChecker().check(text)).policy();
    }

    @Test
    void whatDoesNotFitWaitsForTheNextDayOfThePolicysZone() throws Exception {
        Policy policy = policy("{ day: 10 MiB }");
        Allowance today = spending().allowance(policy);

        assertThat(today.tryCharge("cold", 8 << 20, false)).isEmpty();
        assertThat(today.tryCharge("cold", 3 << 20, false)).hasValue(new Problem(Problem.Kind.WAITS,
                "the budget of 10 MiB a day is used up; the rest waits until 2026-12-31T23:00:00Z"));
        assertThat(today.tryCharge("cold", 2 << 20, false)).isEmpty();
        today.save();

        assertThat(spending().waitReason(policy)).hasValueSatisfying(
                waits -> assertThat(waits.until()).hasValue(Instant.parse("2026-12-31T23:00:00Z")));
        now = Instant.parse("2026-12-31T23:00:00Z");
        assertThat(spending().waitReason(policy)).isEmpty();
        assertThat(spending().allowance(policy).tryCharge("cold", 8 << 20, false)).isEmpty();
    }

    @Test
    void whatWasUsedOutlastsARestart() throws Exception {
        Policy policy = policy("{ day: 10 MiB, month: 12 MiB }");
        Allowance before = spending().allowance(policy);
        assertThat(before.tryCharge("cold", 10 << 20, false)).isEmpty();
        before.save();

        assertThat(spending().allowance(policy).tryCharge("cold", 1, false)).isPresent();
        now = EVENING.plusSeconds(3 * 3600);
        // A new day, and a new month too.
        assertThat(spending().allowance(policy).tryCharge("cold", 10 << 20, false)).isEmpty();
    }

    /** An object of 1 GiB costs 17 uploads and one more, at 0.01 for a thousand, and 0.0125 for a month. */
    @Test
    void moneyIsForTheUploadsAndAMonthThere() throws Exception {
        Allowance allowance = spending().allowance(policy("{ month: 0.03 USD }"));

        assertThat(allowance.tryCharge("cold", 1 << 30, false)).isEmpty();
        assertThat(allowance.tryCharge("cold", 1 << 30, false)).isEmpty();
        assertThat(allowance.tryCharge("cold", 1 << 30, false)).isPresent();
    }

    @Test
    void aPriceThatNobodyKnowsHoldsBackAndIsNamed() throws Exception {
        assertThat(spending().allowance(policy("{ month: 30 USD }")).tryCharge("shelf", 1, false)).hasValueSatisfying(
                reason -> {
                    assertThat(reason.kind()).isEqualTo(Problem.Kind.HINDERS);
                    assertThat(reason.text()).contains("target shelf").contains("prices.contract");
                });
        assertThat(spending().allowance(policy("{ month: 30 EUR }")).tryCharge("cold", 1, false)).hasValueSatisfying(
                reason -> assertThat(reason.text()).contains("in EUR"));
    }

    @Test
    void anObjectLargerThanTheBudgetGoesFirstOrNever() throws Exception {
        Allowance allowance = spending().allowance(policy("{ day: 10 MiB }"));

        assertThat(allowance.tryCharge("cold", 50 << 20, false)).isEmpty();
        assertThat(allowance.tryCharge("cold", 1, false)).isPresent();
    }

    @Test
    void whatMakesRoomGoesInAnyCaseAndIsCounted() throws Exception {
        Allowance allowance = spending().allowance(policy("{ day: 10 MiB }"));

        assertThat(allowance.tryCharge("cold", 10 << 20, true)).isEmpty();
        assertThat(allowance.tryCharge("cold", 10 << 20, true)).isEmpty();
        assertThat(allowance.tryCharge("cold", 1, false)).isPresent();
    }
}
