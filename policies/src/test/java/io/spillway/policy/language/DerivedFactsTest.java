package io.spillway.policy.language;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.TestPolicies;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.OutlookCache;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.FolderTotals;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.language.ConditionLanguage.Compiled;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Pushdown;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.trial.PolicyCases;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class DerivedFactsTest {
    private static final Instant START = Instant.parse("2024-01-31T00:00:00Z");
    private static final ConditionLanguage LANGUAGE = new ConditionLanguage();
    private static final List<String> LEAVES = List.of("folder(1).idle ? days(#)", "folder(2).age ? months(#)",
            "folder(1).size ? #",
            "object.reads(days(40)) ? #", "# ? object.reads(days(1))", "object.age ? months(#)",
            "object.idle ? years(#) + days(1)",
            "now ? endOfYear(object.mtime + months(#))", "object.noncurrentAge ? months(#)", "object.age ? days(#0)");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            object.age >= years(7)                        | 2017-03-05T10:00:00Z | 2024-03-05T10:00:00Z
            years(1) <= object.age                        | 2024-02-29T10:00:00Z | 2025-02-28T10:00:00Z
            object.idle >= months(6) + days(1)            | 2026-01-15T10:00:00Z | 2026-07-16T09:00:00Z
            now >= endOfYear(object.created) + years(10)  | 2017-12-31T22:59:59Z | 2027-12-31T23:00:00Z
            now >= endOfYear(object.created) + years(10)  | 2017-12-31T23:00:00Z | 2028-12-31T23:00:00Z
            endOfYear(object.mtime + months(6)) <= now    | 2017-08-01T00:00:00Z | 2018-12-31T23:00:00Z
            """)
    void datesFollowTheCalendarOfThePolicysZone(String when, Instant created, Instant due) {
        Policy policy = TestPolicies.checked(policy("when: '" + when + "', then: { tier: warm }")).policy();

        assertThat(
                Outlook.of(policy, Facts.of("a", "b", "k").withCreated(created)).nextDue(created).map(Outlook.Due::at))
                .contains(due);
    }

    @Test
    void aTimelineOrdersYearsAmongDays() {
        assertThat(TestPolicies
                .checked(policy(
                        "when: 'true', timeline: [{ after: days(364), tier: warm }, { after: years(1), tier: deep }]"))
                .policy().rules()).extracting(Rule::name).containsExactly("r, after 1 year", "r, after 364 days");
    }

    @ParameterizedTest
    @EnumSource
    void readsCompareAsNumbersDo(Relation relation) {
        Facts twice = Facts.of("a", "b", "k").withReads(List.of(START, START, START.minus(Duration.ofDays(7))));
        for (int count = -1; count < 5; count++) {
            assertThat(compile("object.reads(days(7)) " + relation.symbol() + " " + count)
                    .accept(new MemoryEvaluation(twice, START)))
                    .as("2 against %d", count).isEqualTo(Truth.of(relation.holds(Integer.compare(2, count))));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            when: object.reads > 3                            | object.reads(days(7)) >= 3
            when: reads(days(7)) > 3                          | object.reads(days(7)) >= 3
            when: object.reads(7) > 3                         | the period as a duration
            when: object.reads(days(0)) > 3                   | not above zero
            when: object.reads(days(1)) > 100                 | only the latest 100
            when: object.reads(object.age) > 1                | constant period
            when: object.reads(months(1)) > 1                 | constant period
            when: object.lastRead > days(1)                   | object.idle > days(90)
            when: object.owner == 1                           | known here
            when: folder.idle > days(1)                       | folder(DEPTH)
            when: folder(0).idle > days(1)                    | from 1 to 10
            when: folder(1).files > 1                         | .idle, .age or .size
            when: folder(1).size > object.size                | compared with a constant
            when: object.age > years(9999999999999)           | out of range
            when: object.created < now - years(1)             | object.age > years(7)
            when: pool.used > 80, until: pool.used < 70       | for 80%, write 0.8
            when: pool.used > 0.8, until: pool.used < 70      | for 70%, write 0.7
            when: pool.used > 0.8, until: pool.free > 1*GiB   | one comparison of pool.used
            retain: { until: object.created + years(1) }      | has no "mode"
            retain: { mode: compliance, until: 7y }           | object.created + years(7)
            retain: { mode: compliance, until: object.mtime } | not a date after
            retain: { mode: governance, until: object.mtime + years(101) } | at most 100 years
            """)
    void aMistakeGetsTheHintThatFitsIt(String rule, String hint) {
        assertThat(new PolicyChecker().check(policy(
                rule.startsWith("retain") ? "when: 'true', then: { " + rule + " }" : rule + ", then: { tier: warm }")))
                .isInstanceOf(CheckResult.Rejected.class).asString().contains(hint).doesNotContain("did you mean");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            used: 0.86  | rule: r              | failure=Optional.empty
            used: 85%   | rule: r              | no rule matches
            used: 86%   | retained: 2030-01-01 | no rule retains it
            used: 86    | rule: r              | neither a fraction
            free: 1GiB  | rule: r              | pool.used, which is not given
            """)
    void aCaseTakesAPoolLevel(String pool, String expect, String result) {
        Policy policy = TestPolicies
                .checked(policy("when: pool.used > 0.85, until: pool.used < 0.7, then: { tier: warm }")).policy();
        PolicyCases.ParseResult read = PolicyCases
                .read("apiVersion: spillway/v1\npolicy: p\ncases: [{ name: c, given: { pool: { " + pool
                        + " } }, at: 2026-01-01, expect: { " + expect + " } }]", policy);

        assertThat((read instanceof PolicyCases.ParseResult.Accepted(PolicyCases cases) ? cases.run(policy) : read)
                .toString())
                .contains(result);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void runsPlansEstimatesAndQueriesAgree(long seed) {
        Random random = new Random(seed);
        Policy actions = TestPolicies.of("true => { retain: { mode: governance, until: object.created + months(2) } }",
                "true => { expire: {} }", "true => { tier: warm }").policy();
        for (int round = 0; round < 40; round++) {
            Policy policy = actions
                    .narrowed(Map.of("r1", condition(random), "r2", condition(random), "r3", condition(random)));
            OutlookCache shared = new OutlookCache(policy);
            for (int object = 0; object < 50; object++) {
                Facts facts = facts(random);
                Instant now = day(random, START.plus(Duration.ofDays(60)), random.nextBoolean() ? 60 : 1200);
                Verdict verdict = Evaluator.evaluate(new PolicyVersion(policy, 1), facts, now);
                Outlook outlook = Outlook.of(policy, facts);
                assertThat(outlook.ruleAt(now)).isEqualTo(
                        verdict instanceof Verdict.Apply apply ? Optional.of(apply.rule()) : Optional.empty());
                assertThat(shared.of(facts).intervals(facts))
                        .isEqualTo(outlook.intervals());
                var evaluation = new MemoryEvaluation(facts, now);
                assertThat(policy.rules()).noneMatch(rule -> rule.matches(evaluation) == Truth.TRUE
                        && Pushdown.of(rule.when()).candidates().accept(evaluation) != Truth.TRUE);
            }
        }
    }

    private static Facts facts(Random random) {
        Instant created = day(random, START, 31);
        Facts unread = Facts.of("a", "b", random.nextBoolean() ? "x/k" : "x/y/k").withSize(random.nextInt(3))
                .withCreated(created)
                .withReads(Stream.generate(() -> day(random, created, 30)).limit(random.nextInt(4))
                        .sorted(Comparator.reverseOrder()).toList());
        Facts facts = unread.latestRead(1).map(unread::withLastRead).orElse(unread);
        var folders = new FolderTotals(List.of(1, 2));
        folders.add(facts);
        folders.add(facts.withCreated(day(random, START, 60)));
        return folders.addTo(facts);
    }

    private static Instant day(Random random, Instant from, int days) {
        return from.plus(Duration.ofDays(random.nextInt(days)));
    }

    private static Predicate condition(Random random) {
        return compile(Stream
                .generate(() -> (random.nextBoolean() ? "!(" : "(") + LEAVES.get(random.nextInt(LEAVES.size()))
                        .replace("?", Relation.values()[random.nextInt(6)].symbol())
                        .replace("#", "" + random.nextInt(1, 4)) + ")")
                .limit(2).collect(Collectors.joining(random.nextBoolean() ? " && " : " || ")));
    }

    private static Predicate compile(String condition) {
        return ((Compiled.Ready) LANGUAGE.compile(condition)).predicate();
    }

    private static String policy(String rule) {
        return "apiVersion: spillway/v1\npolicy: p\napplies: { containers: ['*'] }\nzone: Europe/Berlin\nrules: [{ name: r, "
                + rule + " }]";
    }
}
