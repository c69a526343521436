package io.spillway.policy.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.TestPolicies;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What a lifecycle configuration does to objects, judged as the engine does: at midnight. */
class LifecyclePolicyTest {
    private static final Instant WRITTEN = Instant.parse("2026-03-01T10:30:00Z");
    private static final Facts OBJECT = Facts.of("default", "logs", "a/k").withSize(1 << 20).withCreated(WRITTEN)
            .withTags(Map.of());
    private static final String ALL = "<Filter/>";

    private static String rule(String parts) {
        return "<Rule><Status>Enabled</Status>" + parts + "</Rule>";
    }

    private static String transition(int days, String storageClass) {
        return "<Transition><Days>" + days + "</Days><StorageClass>" + storageClass + "</StorageClass></Transition>";
    }

    private static Lifecycle read(String rules) {
        try {
            int[] number = {0};
            return LifecycleReader.read("<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>",
                    () -> "r" + ++number[0]);
        } catch (LifecycleException e) {
            throw new AssertionError(e);
        }
    }

    private static String at(String now, Facts facts, String rules) {
        return at(now, facts, rules, SmallObjects.STAY, Optional.empty());
    }

    /** What the latest midnight before that time says of the object. */
    private static String at(String now, Facts facts, String rules, SmallObjects small, Optional<Policy> beside) {
        Instant midnight = LifecyclePolicy.midnight(Instant.parse(now));
        return LifecyclePolicy.of(read(rules), small, "s3-lifecycle:logs", new Scope("default", List.of(new Glob(
                "logs"))), beside, storageClass -> storageClass.toLowerCase(Locale.ROOT), midnight)
                .flatMap(policy -> Evaluator.evaluate(new PolicyVersion(policy, 1), facts, midnight).action())
                .map(Action::toString).orElse("nothing");
    }

    @Test
    void daysAreCountedToTheNextMidnight() {
        String rules = rule(ALL + "<Expiration><Days>3</Days></Expiration>");

        assertThat(at("2026-03-04T23:59:59Z", OBJECT, rules)).isEqualTo("nothing");
        assertThat(at("2026-03-05T00:00:00Z", OBJECT, rules)).isEqualTo("expire");
        assertThat(at("2026-03-04T00:00:00Z", OBJECT.withCreated(Instant.parse("2026-03-01T00:00:00Z")), rules))
                .as("what was written at midnight").isEqualTo("expire");
    }

    @Test
    void aDateIsForAllThatIsThereAndAllThatComes() {
        String rules = rule(ALL + "<Expiration><Date>2026-03-02T00:00:00Z</Date></Expiration>");

        assertThat(at("2026-03-01T23:00:00Z", OBJECT, rules)).isEqualTo("nothing");
        assertThat(at("2026-03-02T00:00:00Z", OBJECT, rules)).isEqualTo("expire");
        assertThat(at("2026-04-02T01:00:00Z", OBJECT.withCreated(Instant.parse("2026-04-01T12:00:00Z")), rules))
                .isEqualTo("expire");
        assertThat(read(rules).countDatesReached(Instant.parse("2026-03-02T00:00:00Z"))).isOne();
        assertThat(read(rules).countDatesReached(Instant.parse("2026-03-01T00:00:00Z"))).isZero();
    }

    @Test
    void aRuleConcernsWhatItsFilterNames() {
        String expires = "<Expiration><Days>1</Days></Expiration>";
        String later = "2026-04-01T00:00:00Z";
        Facts tagged = OBJECT.withTags(Map.of("a", "1", "b", "2"));
        String both = rule("<Filter><And><Prefix>a/</Prefix><Tag><Key>a</Key><Value>1</Value></Tag><Tag><Key>b</Key>"
                + "<Value>2</Value></Tag></And></Filter>" + expires);
        String sizes = rule("<Filter><And><ObjectSizeGreaterThan>10</ObjectSizeGreaterThan>"
                + "<ObjectSizeLessThan>20</ObjectSizeLessThan></And></Filter>" + expires);

        assertThat(at(later, OBJECT, rule("<Filter><Prefix>b/</Prefix></Filter>" + expires))).isEqualTo("nothing");
        assertThat(at(later, OBJECT, rule("<Prefix>a/</Prefix>" + expires))).isEqualTo("expire");
        assertThat(at(later, OBJECT, both)).isEqualTo("nothing");
        assertThat(at(later, tagged, both)).isEqualTo("expire");
        assertThat(at(later, tagged.withTags(Map.of("a", "1", "b", "1")), both)).isEqualTo("nothing");
        assertThat(at(later, OBJECT.withSize(10), sizes)).isEqualTo("nothing");
        assertThat(at(later, OBJECT.withSize(11), sizes)).isEqualTo("expire");
        assertThat(at(later, OBJECT.withSize(20), sizes)).isEqualTo("nothing");
        assertThat(at(later, OBJECT, rule(ALL + expires).replace("Enabled", "Disabled"))).isEqualTo("nothing");
    }

    @Test
    void expirationWinsAndThenTheCheapestClass() {
        String moves = rule(ALL + transition(1, "STANDARD_IA") + transition(10, "GLACIER"))
                + rule(ALL + transition(5, "GLACIER_IR"));

        assertThat(at("2026-03-03T00:00:00Z", OBJECT, moves)).isEqualTo("tier to standard_ia");
        assertThat(at("2026-03-07T00:00:00Z", OBJECT, moves)).isEqualTo("tier to glacier_ir");
        assertThat(at("2026-03-12T00:00:00Z", OBJECT, moves)).isEqualTo("tier to glacier");
        assertThat(at("2026-03-12T00:00:00Z", OBJECT, moves + rule(ALL + "<Expiration><Days>2</Days></Expiration>")))
                .isEqualTo("expire");
    }

    @Test
    void smallObjectsStayUnlessARuleNamesASizeOrTheBucketSaysOtherwise() {
        Facts small = OBJECT.withSize((128 << 10) - 1);
        String later = "2026-04-01T00:00:00Z";
        String glacier = rule(ALL + transition(1, "GLACIER"));
        String warm = rule(ALL + transition(1, "STANDARD_IA"));

        assertThat(at(later, small.withSize(128 << 10), glacier)).isEqualTo("tier to glacier");
        assertThat(at(later, small, glacier)).isEqualTo("nothing");
        assertThat(at(later, small, glacier, SmallObjects.STAY_OUT_OF_WARM_CLASSES, Optional.empty()))
                .isEqualTo("tier to glacier");
        assertThat(at(later, small, warm, SmallObjects.STAY_OUT_OF_WARM_CLASSES, Optional.empty()))
                .isEqualTo("nothing");
        assertThat(at(later, small, rule("<Filter><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan></Filter>"
                + transition(1, "STANDARD_IA")))).isEqualTo("tier to standard_ia");
    }

    @Test
    void oldVersionsGoWhenTheyWereReplacedLongAgoAndNewerOnesAreThere() {
        String rules = rule(ALL + "<NoncurrentVersionExpiration><NoncurrentDays>2</NoncurrentDays>"
                + "<NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration>");
        Instant replaced = Instant.parse("2026-03-10T05:00:00Z");

        assertThat(at("2026-03-13T00:00:00Z", OBJECT.withRank(new Rank(4, replaced, false)), rules))
                .isEqualTo("expire");
        assertThat(at("2026-03-12T23:00:00Z", OBJECT.withRank(new Rank(4, replaced, false)), rules))
                .isEqualTo("nothing");
        assertThat(at("2026-03-13T00:00:00Z", OBJECT.withRank(new Rank(3, replaced, false)), rules))
                .as("one newer former version").isEqualTo("nothing");
        assertThat(at("2027-03-13T00:00:00Z", OBJECT, rules)).as("the current version").isEqualTo("nothing");
    }

    @Test
    void aDeleteMarkerGoesWhenNothingIsBehindIt() {
        String rules = rule(ALL + "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker>"
                + "</Expiration>");

        assertThat(at("2026-03-02T00:00:00Z", OBJECT.withSize(0).withRank(Rank.LONE_MARKER), rules))
                .isEqualTo("expire");
        assertThat(at("2026-03-02T00:00:00Z", OBJECT, rules)).isEqualTo("nothing");
        assertThat(at("2026-03-02T00:00:00Z", OBJECT.withSize(0).withRank(Rank.LONE_MARKER),
                rules.replace("true", "false"))).isEqualTo("nothing");
    }

    @Test
    void theBucketsOwnPolicyComesFirst() {
        String later = "2027-01-01T00:00:00Z";
        String moves = rule(ALL + transition(1, "GLACIER"));
        String expires = moves + rule(ALL + "<Expiration><Days>9</Days></Expiration>");
        Policy policy = TestPolicies.of("tag(\"matter\") != \"\" => { hold: {} }",
                "tag(\"stage\") == \"done\" => { tier: warm }").policy();

        assertThat(at(later, OBJECT.withTags(Map.of("matter", "7")), expires, SmallObjects.STAY, Optional.of(policy)))
                .isEqualTo("hold");
        assertThat(at(later, OBJECT.withTags(Map.of("stage", "done")), moves, SmallObjects.STAY, Optional.of(policy)))
                .as("the policy says where its bytes belong").isEqualTo("leave");
        assertThat(at(later, OBJECT.withTags(Map.of("stage", "done")), expires, SmallObjects.STAY, Optional.of(policy)))
                .isEqualTo("expire");
        assertThat(at(later, OBJECT, moves, SmallObjects.STAY, Optional.of(policy))).isEqualTo("tier to glacier");
    }

    @Test
    void clientsAreToldTheMidnightAtWhichTheEngineExpiresAnObject() {
        String days = "<Expiration><Days>%d</Days></Expiration>";
        String rules = rule(ALL + days.formatted(30)) + rule("<Filter><And><Prefix>a/</Prefix><Tag><Key>k</Key><Value>v"
                + "</Value></Tag><ObjectSizeLessThan>100</ObjectSizeLessThan></And></Filter>" + days.formatted(3))
                + rule("<Filter><Prefix>dated/</Prefix></Filter><Expiration><Date>2026-03-02T00:00:00Z</Date></Expiration>");
        Map<String, String> tags = Map.of("k", "v", "more", "");
        for (Facts facts : List.of(OBJECT, OBJECT.withTags(tags), OBJECT.withTags(tags).withSize(99),
                OBJECT.withTags(tags).withSize(100), OBJECT.withCreated(Instant.parse("2026-03-01T00:00:00Z")),
                Facts.of("default", "logs", "dated/k").withSize(1).withTags(tags).withCreated(WRITTEN), Facts
                        .of("default", "logs", "dated/k").withSize(1).withTags(tags)
                        .withCreated(WRITTEN.plus(Duration.ofDays(9))))) {
            Instant due = new Deadlines(read(rules))
                    .expiration(facts.key(), facts.size(), facts.tags(), facts.created()).orElseThrow()
                    .at();
            assertThat(at(due.toString(), facts, rules)).as("%s at %s", facts, due).isEqualTo("expire");
            if (!LifecyclePolicy.midnight(due.minusMillis(1)).isBefore(facts.created())) {
                assertThat(at(due.minusMillis(1).toString(), facts, rules)).as("%s before %s", facts, due)
                        .isEqualTo("nothing");
            }
        }
        assertThat(new Deadlines(read(rules)).expiration("a/k", 99, tags, WRITTEN))
                .contains(new Deadlines.Deadline(Instant.parse(
                        "2026-03-05T00:00:00Z"), "r2"));
        assertThat(new Deadlines(read(rule(ALL + transition(1, "GLACIER")) + rule("<Filter><Prefix>b</Prefix></Filter>"
                + days.formatted(1)) + rule(ALL + days.formatted(1)).replace("Enabled", "Disabled")))
                .expiration("a", 1, tags, WRITTEN)).isEmpty();
    }

    @Test
    void theIdOfARuleForgesNoRowOfAListOrLog() {
        Policy policy = LifecyclePolicy.of(read(rule("<ID>a&#10;b&#13;\u2028c</ID>" + ALL + "<Expiration><Days>3</Days>"
                + "</Expiration>")), SmallObjects.STAY, "s3-lifecycle:logs",
                new Scope("default", List.of(new Glob("logs"))),
                Optional.empty(), UnaryOperator.identity(), WRITTEN).orElseThrow();

        assertThat(policy.rules().getFirst().name()).isEqualTo("a?b??c: expire");
    }

    @Test
    void anUploadIsAbortedAtTheNextMidnightByTheFirstRuleThatSaysSo() {
        String abort = "<AbortIncompleteMultipartUpload><DaysAfterInitiation>%d</DaysAfterInitiation>"
                + "</AbortIncompleteMultipartUpload>";
        Deadlines deadlines = new Deadlines(read(rule(ALL + abort.formatted(7))
                + rule("<Filter><Prefix>a/</Prefix></Filter>" + abort.formatted(2))));

        assertThat(deadlines.abort("a/k", WRITTEN)).contains(new Deadlines.Deadline(Instant.parse(
                "2026-03-04T00:00:00Z"), "r2"));
        assertThat(deadlines.abort("b", WRITTEN).orElseThrow().at()).isEqualTo("2026-03-09T00:00:00Z");
        assertThat(deadlines.abort("b", Instant.parse("2026-03-01T00:00:00Z")).orElseThrow().at())
                .isEqualTo(Instant.parse("2026-03-01T00:00:00Z").plus(Duration.ofDays(7)));
    }

    @Test
    void amongTargetsOfOwnNamesTheLatestStepCounts() throws Exception {
        Lifecycle lifecycle = LifecycleReader
                .readWithAnyClass("<LifecycleConfiguration>" + rule(ALL + transition(1, "WARM")
                        + transition(5, "GLACIER") + transition(9, "TAPE")) + "</LifecycleConfiguration>", () -> "r");
        Policy policy = LifecyclePolicy.of(lifecycle, SmallObjects.STAY, "p", Scope.EVERYTHING, Optional.empty(),
                name -> name.toLowerCase(Locale.ROOT), WRITTEN).orElseThrow();

        assertThat(Stream.of(2, 6, 10).map(days -> Evaluator.evaluate(new PolicyVersion(policy, 1), OBJECT,
                WRITTEN.plus(Duration.ofDays(days))).action().orElseThrow().toString()))
                .containsExactly("tier to warm", "tier to glacier", "tier to tape");
    }
}
