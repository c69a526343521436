package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.forecast.Conditions;
import io.spillway.policy.forecast.Conditions.Link;
import io.spillway.policy.forecast.Version;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.TariffId;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Bills under budgets, windows and slow lines, and of versioned buckets. The dates were worked out by hand. */
class PrognosisTest {
    /** A Thursday. */
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final long GIB = 1L << 30;
    private static final Link FAST = Conditions.IDEAL.links().apply("cold");
    private static final String MOVE = "\nrules:\n- { name: move, when: object.age > days(30), then: { tier: cold } }";
    private static final String END = "\n- { name: end, when: object.age >= days(131), then: { expire: {} } }";
    private static final String PURGE = "\n- { name: purge, when: object.noncurrentAge > days(27), then: { expire: {} } }";

    /** Objects of 100 days in a versioned bucket, 1,024 GiB in all. */
    private static Bill bill(String body, int objects, Link link, Instant lockedUntil) {
        return bill(body, objects, link, lockedUntil, Optional.empty());
    }

    private static Bill bill(String body, int objects, Link link, Instant lockedUntil,
            Optional<Conditions.Upkeep> upkeep) {
        Policy policy = ((CheckResult.Accepted) new PolicyChecker().check(
                "apiVersion: spillway/v1\npolicy: p\napplies: { containers: ['*'] }\n" + body, Set.of("cold")))
                .policy();
        BillingTerms terms = new BillingTerms(NOW,
                Map.of("cold", PriceBooks.builtIn().find(new TariffId("aws", "us-east-1", "STANDARD")).orElseThrow()),
                Map.of(), Optional.empty(), Map.of(), 0, new BillingTerms.Growth.None(), Optional.empty(),
                RemoteLayout.unpacked(Long.MAX_VALUE, 1), 0);
        var simulation = new Simulation(policy,
                terms.withConditions(new Conditions(Optional.empty(), Map.of(), _ -> link, upkeep)));
        Facts facts = Facts.of("default", "raw", "a").withSize(1024 * GIB / objects)
                .withCreated(NOW.minus(Duration.ofDays(100))).withLockedUntil(lockedUntil);
        for (int i = 0; i < objects; i++) {
            simulation.add(new Version(facts, Optional.empty(), false, Instant.MIN, Instant.MIN, true), 1);
        }
        return Simulation.bill(List.of(simulation));
    }

    private static Instant finish(String body, int objects, Link link) {
        return bill(body, objects, link, Instant.MIN).prognosis().finish().orElseThrow();
    }

    private static String caveats(Bill bill) {
        return bill.prognosis().caveats().toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {1024, 16_384})
    void aBudgetSpreadsMovesOverMonthsWhetherOrNotObjectsAreMerged(int objects) {
        Bill bill = bill("budget: { month: 16 GiB }" + MOVE, objects, FAST, Instant.MIN);

        assertThat(bill.total().bytes()).isEqualTo(12 * 16 * GIB);
        assertThat(bill.total().months().get(2).amount()).isCloseTo(48 * 0.023, Offset.offset(1e-6));
        assertThat(bill.prognosis().finish().orElseThrow()).isBetween("2031-04-01T00:00:00Z", "2031-06-01T00:00:00Z");
        assertThat(caveats(bill)).contains("(832.0 GiB) will still wait after a year");
        assertThat(finish("budget: { month: 10 USD }" + MOVE, objects, FAST)).isEqualTo("2026-03-01T00:00:00Z");
    }

    /** 10 GiB an hour take 102.4 hours, which are ten nights of ten hours, and 2.4 hours. */
    @ParameterizedTest
    @ValueSource(ints = {1024, 16_384})
    void theLineAndTheWindowSetTheDate(int objects) {
        Link slow = Link.steady(10.0 * GIB / 3600, "slow");

        assertThat(finish(MOVE, objects, slow)).isBetween("2026-01-05T06:23:00Z", "2026-01-05T06:25:00Z");
        assertThat(finish("window: { days: sat-sun, from: '20:00', to: '06:00' }" + MOVE, objects, slow))
                .isBetween("2026-02-07T21:20:00Z", "2026-02-07T22:25:00Z");
    }

    @Test
    void aTargetsOwnBudgetCountsWithWhatIsUsedOfIt() {
        var limit = new Budget.Limit(Budget.Period.DAY, 100.0 * GIB, Optional.empty(), "100GiB/day");
        Link capped = new Link(FAST.upload(), FAST.download(), new Budget(List.of(limit), ZoneOffset.UTC),
                Map.of(limit, 90.0 * GIB), "capped");

        assertThat(finish(MOVE, 1024, capped)).isEqualTo("2026-01-12T00:00:00Z");
    }

    /** Each day has 288 health checks, 144 listings of six requests, and a backup of seven. Each audit reads two backups. */
    @Test
    void anIdleTargetHasUpkeepAndTheBillSaysWhy() {
        Duration week = Duration.ofDays(7);
        Duration month = Duration.ofDays(30);
        Bill bill = bill(MOVE, 1, FAST, Instant.MIN,
                Optional.of(new Conditions.Upkeep(Duration.ofHours(1), week, week, month,
                        Duration.ofDays(1), Duration.ofMinutes(5), month, 100_000, 0, 0, Optional.empty(),
                        Duration.ofHours(1), Optional.empty(), 0)));

        assertThat(bill.total().requests()).isCloseTo(365L * (288 + 144 * 6 + 7) + 12 * 2 * 2, Offset.offset(100L));
        assertThat(caveats(bill)).contains("even while all buckets are idle");
    }

    @Test
    void theWeeklyRecoveryTestsDownloadTheirBudget() {
        Duration week = Duration.ofDays(7);
        Duration month = Duration.ofDays(30);
        Function<Long, Double> cost = budget -> bill(MOVE, 1024, FAST, Instant.MIN,
                Optional.of(new Conditions.Upkeep(Duration.ofHours(1), week, week, month, month, month, month, 100_000,
                        0, 0, Optional.empty(), month, Optional.of(week), budget)))
                .total().months().stream().mapToDouble(Money::amount).sum();

        assertThat(cost.apply(200 * GIB) - cost.apply(100 * GIB)).isCloseTo(52 * 100 * 0.09, Offset.offset(10.0));
    }

    @Test
    void backupsOfALargeBucketOmitPackedInlineObjects() {
        Duration month = Duration.ofDays(30);
        // With the higher limit, all objects count as inline.
        List<Double> secondMonth = Stream.of(0L, GIB).map(inlineBytes -> bill(MOVE, 4096, FAST, Instant.MIN,
                Optional.of(new Conditions.Upkeep(Duration.ofHours(1), month, month, month, month, month, month, 0, 0,
                        inlineBytes, Optional.empty(), month, Optional.empty(), 0)))
                .total().months().get(1).amount()).toList();

        assertThat(secondMonth.getLast()).isCloseTo(secondMonth.getFirst(), Offset.offset(0.01));
    }

    @Test
    void aHoldOnLocksSeesThePolicysOwnLockButProtectionComesFirst() {
        String rules = MOVE
                + """

                        - { name: held, when: object.locked, then: { hold: { copy: false } } }
                        - { name: lock, when: 'true', then: { retain: { mode: governance, until: object.created + days(251) } } }""";

        assertThat(Stream.of(rules, "protect: { target: cold }" + rules).map(body -> bill(body, 4, FAST, Instant.MIN)
                .total().months().stream().filter(month -> month.amount() > 22).count())).containsExactly(7L, 12L);
    }

    @Test
    void aBudgetInAnotherCurrencyMovesNothing() {
        Bill bill = bill("budget: { month: 10 EUR }" + MOVE, 4, FAST, Instant.MIN);

        assertThat(bill.total().objects()).isZero();
        assertThat(bill.prognosis().finish()).isEmpty();
        assertThat(caveats(bill)).contains("nothing moves to target cold");
    }

    @Test
    void aHiddenVersionIsBilledUntilARuleDeletesItAndItsLockHasEnded() {
        Bill hidden = bill(MOVE + END, 4, FAST, Instant.MIN);
        Bill locked = bill(MOVE + END + PURGE, 4, FAST, Instant.parse("2026-06-01T00:00:00Z"));

        assertThat(Stream.of(hidden, bill(MOVE + END + PURGE, 4, FAST, Instant.MIN), locked)
                .map(bill -> bill.total().months().stream().filter(month -> month.amount() > 23).count()))
                .containsExactly(12L, 2L, 5L);
        assertThat(caveats(hidden)).contains("4 objects (1.0 TiB) will only get a delete marker",
                "No rule of this policy removes old versions");
        assertThat(caveats(locked)).contains("object lock delays the deletion of 4 versions")
                .doesNotContain("delete marker");
    }
}
