package io.spillway.policy.evaluation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.TestPolicies;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import org.junit.jupiter.api.Test;

import static io.spillway.policy.evaluation.Evaluator.evaluate;
import static io.spillway.policy.evaluation.Evaluator.evaluateAtCommit;
import static org.assertj.core.api.Assertions.assertThat;

class EvaluatorTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");
    private static final Facts FACTS = Facts.of("media", "raw-1", "exports/Clip.MOV").withSize(4096)
            .withCreated(NOW.minus(
                    Duration.ofDays(40)));

    @Test
    void theFirstPlacementRuleThatMatchesDecides() {
        PolicyVersion policy = TestPolicies.of("object.size > 1*MiB => { tier: deep }",
                "object.age > days(30) => { tier: warm, keep: { local: 7d } }", "object.size > 1 => { recall: {} }");

        assertThat(evaluate(policy, FACTS, NOW)).isEqualTo(new Verdict.Apply("p", 7, List.of(), "r2", new Action.Tier(
                "warm", Duration.ofDays(7))));
    }

    @Test
    void anotherStoragePolicyIsAPlacementLikeAnyOther() {
        PolicyVersion policy = TestPolicies.of("object.age > days(180) => { tier: deep }",
                "object.age > days(30) => { store: disks }",
                "object.age > days(30) || object.size > 1 => { recall: {} }",
                "object.size > 5*KiB => { hold: {} }");

        assertThat(evaluate(policy, FACTS, NOW).action()).contains(new Action.Store("disks"));
        assertThat(evaluate(policy, FACTS, NOW.minus(Duration.ofDays(20))).action()).contains(new Action.Recall());
        assertThat(evaluate(policy, FACTS, NOW.plus(Duration.ofDays(150))).action())
                .contains(new Action.Tier("deep", Duration.ZERO));
        assertThat(evaluate(policy, FACTS.withSize(6000), NOW).action()).contains(new Action.Hold());
    }

    @Test
    void twoTargetsAreOnePairInWhateverOrderTheyAreWritten() {
        for (String pair : List.of("[warm, deep]", "[deep, warm]")) {
            Action action = evaluate(TestPolicies.of("object.age > days(30) => { tier: " + pair + " }"), FACTS, NOW)
                    .action().orElseThrow();
            assertThat(action).hasToString("tier to deep+warm");
            assertThat(((Action.Tier) action).targets()).containsExactly("deep", "warm");
        }
    }

    @Test
    void aFolderRuleExpiresNothingInAFolderOfWhichTheBucketHasOnlyAPart() {
        PolicyVersion policy = TestPolicies.of("object.age > days(30) => { expire: {} }",
                "folder(1).idle < days(7) => { hold: {} }");

        assertThat(evaluate(policy, FACTS, NOW).action()).containsInstanceOf(Action.Expire.class);
        assertThat(evaluate(policy, FACTS.withPartialFolders(Map.of()), NOW).action()).isEmpty();
    }

    @Test
    void aHoldWinsWhereverItStands() {
        PolicyVersion policy = TestPolicies.of("object.age > days(30) => { tier: warm }",
                "object.extension == \"mov\" => { hold: {} }");

        assertThat(evaluate(policy, FACTS, NOW)).isEqualTo(new Verdict.Apply("p", 7, List.of(), "r2",
                new Action.Hold()));
    }

    @Test
    void whatIsToExpireIsNotMovedBeforeAndAHoldKeepsIt() {
        PolicyVersion policy = TestPolicies.of("object.age > days(30) => { tier: warm }",
                "object.age > days(35) => { expire: {} }", "object.size > 5*KiB => { hold: {} }");

        assertThat(evaluate(policy, FACTS, NOW).action()).contains(new Action.Expire());
        assertThat(evaluate(policy, FACTS, NOW.minus(Duration.ofDays(6))).action()).contains(new Action.Tier("warm",
                Duration.ZERO));
        assertThat(evaluate(policy, FACTS.withSize(6000), NOW).action()).contains(new Action.Hold());
    }

    /** Otherwise "archive, then expire" would become "expire" while nobody has a copy. */
    @Test
    void whatIsToExpireOnceAnotherSiteHasItMovesUntilThen() {
        PolicyVersion policy = TestPolicies.of("object.age > days(35) => { expire: { requires: { site: paris } } }",
                "object.age > days(34) => { expire: {} }", "object.age > days(30) => { tier: warm }");

        assertThat(evaluate(policy, FACTS, NOW).action()).contains(new Action.Expire(Optional.of("paris")));
        Action.Tier tier = new Action.Tier("warm", Duration.ZERO);
        assertThat(Evaluator.evaluateWithoutSiteReplica(policy, FACTS, NOW).action()).contains(tier);
        assertThat(Evaluator.evaluateAtCommit(policy, FACTS, NOW, NOW).action()).contains(tier);
        PolicyVersion plain = TestPolicies.of("object.age > days(35) => { expire: {} }",
                "object.age > days(30) => { tier: warm }");
        assertThat(Evaluator.evaluateWithoutSiteReplica(plain, FACTS, NOW).action()).contains(new Action.Expire());
    }

    @Test
    void onlyRulesThatAskForThePlaceAndHoldsAreAboutOldVersions() {
        PolicyVersion policy = TestPolicies.of("object.age > days(30) => { expire: {} }",
                "object.versions > 5 || object.noncurrentAge > days(90) => { expire: {} }",
                "!object.isCurrent => { tier: warm }", "tag(\"matter\") != \"\" => { hold: {} }");
        Instant replaced = NOW.minus(Duration.ofDays(80));
        Facts old = FACTS.withTags(Map.of("matter", "")).withRank(new Rank(5, replaced, false));

        assertThat(evaluate(policy, FACTS.withTags(Map.of("matter", "")), NOW)).isEqualTo(new Verdict.Apply("p", 7,
                List.of(), "r1", new Action.Expire()));
        assertThat(rule(evaluate(policy, old, NOW))).isEqualTo("r3");
        assertThat(rule(evaluate(policy, old.withRank(new Rank(6, replaced, false)), NOW))).isEqualTo("r2");
        assertThat(rule(evaluate(policy, old, NOW.plus(Duration.ofDays(11))))).isEqualTo("r2");
        assertThat(rule(evaluate(policy, old.withTags(Map.of("matter", "x")), NOW))).isEqualTo("r4");
    }

    private static String rule(Verdict verdict) {
        return ((Verdict.Apply) verdict).rule();
    }

    @Test
    void anObjectThatNoRuleMatchesStays() {
        assertThat(evaluate(TestPolicies.of("object.age > days(50) => { tier: warm }"), FACTS, NOW)).isEqualTo(
                new Verdict.Stay("p", 7, List.of()));
    }

    @Test
    void aRuleThatNeedsAMissingFactDoesNotMatchAndIsNamed() {
        PolicyVersion policy = TestPolicies.of("!(object.size > 5) => { tier: deep }",
                "object.size > 5 || object.key.startsWith(\"exports/\") => { tier: warm }",
                "object.age < days(1) => { recall: {} }");

        assertThat(evaluate(policy, Facts.of("media", "raw-1", "exports/a"), NOW)).isEqualTo(new Verdict.Apply("p", 7,
                List.of("r1", "r3"), "r2", new Action.Tier("warm", Duration.ZERO)));
    }

    @Test
    void anObjectThatWasNeverReadIsIdleSinceItWasCreated() {
        PolicyVersion policy = TestPolicies.of("object.idle > days(39) => { tier: warm }");

        assertThat(evaluate(policy, FACTS, NOW).action()).isPresent();
        assertThat(evaluate(policy, FACTS.withLastRead(NOW.minus(Duration.ofDays(2))), NOW).action()).isEmpty();
    }

    @Test
    void aCommitIsJudgedAtTheLaterOfNowAndTheRunsInstant() {
        PolicyVersion policy = TestPolicies.of("object.age > days(60) => { tier: warm }");
        Instant ahead = NOW.plus(Duration.ofDays(31));

        assertThat(evaluateAtCommit(policy, FACTS, NOW, ahead).action()).isPresent();
        assertThat(evaluateAtCommit(policy, FACTS, ahead, NOW).action()).isPresent();
        assertThat(evaluateAtCommit(policy, FACTS, NOW, NOW).action()).isEmpty();
    }

    @Test
    void anExplanationShowsEachPartWithItsValueAndItsFact() {
        PolicyVersion policy = TestPolicies.of("object.size > 1*KiB && !(object.extension in [\"mp4\", \"avi\"]) && "
                + "(object.idle > days(50) || object.key.startsWith(\"raw/\") || object.size % 2 == 0)"
                + " && container == \"x\" && tag(\"stage\") == \"raw\" && !(\"keep\" in object.tags)"
                + " && tag(\"project\") != \"\" => { tier: warm }");

        assertThat(Explanation.of(policy.policy().rules().getFirst().when(), new Facts("media", null,
                "exports/Clip.MOV", 4096L, NOW.minus(Duration.ofHours(49)), null, Map.of("stage", "raw")), NOW)
                .render()).isEqualTo("""
                        unknown  all of
                          true     object.size > 1024 (it is 4096)
                          true     not
                            false    object.extension in ["avi", "mp4"] (it is "mov")
                          true     any of
                            false    object.idle > 50 days (it is 2 days 1 hour)
                            false    object.key.startsWith("raw/") (it is "exports/Clip.MOV")
                            true     object.size % 2 == 0
                          unknown  container == "x" (it is not known)
                          true     tag("stage") == "raw" (it is "raw")
                          true     not
                            false    "keep" in object.tags (it is ["stage"])
                          unknown  not
                            unknown  tag("project") == "" (it is not known)
                        """);
    }
}
