package io.spillway.policy.evaluation;

import java.text.Normalizer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.policy.TestPolicies;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Pushdown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

class UnicodeFormsTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");
    private static final String COMPOSED = "Verträge/Müller";
    private static final String DECOMPOSED = decompose(COMPOSED);
    private static final List<String> SPELLINGS = List.of(COMPOSED, DECOMPOSED, "Verträge/" + decompose("Müller"));

    private static String decompose(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFD);
    }

    private static Facts object(String name) {
        return Facts.of("media", "raw", name).withSize(1).withCreated(NOW).withTags(Map.of(name, name))
                .withMetadata(Map.of("case", name));
    }

    private static boolean acts(String rule, String name) {
        return Evaluator.evaluate(TestPolicies.of(rule), object(name), NOW).action().isPresent();
    }

    static Stream<String> conditions() {
        return Stream.of("object.key.startsWith('Verträge/Mü')", "object.key.contains('äge/Mü')",
                "object.name == 'Müller'", "object.name in ['Müller', 'x']", "object.key.matches('^Vertr(ä|ae)ge/Mü')",
                "'Verträge/Müller' in object.tags", "object.metadata['case'].endsWith('üller')")
                .flatMap(condition -> Stream.of(condition, decompose(condition)));
    }

    @ParameterizedTest
    @MethodSource("conditions")
    void holdsMovesAndExceptionsMatchEverySpelling(String condition) {
        for (String name : SPELLINGS) {
            assertThat(acts(condition + " => { hold: {} }", name)).isTrue();
            assertThat(acts(condition + " => { tier: warm }", name)).isTrue();
            assertThat(acts("!(" + condition + ") => { tier: warm }", name)).isFalse();
            assertThat(acts("!(" + condition + ") => { expire: {} }", name)).isFalse();
            assertThat(acts("(" + condition + ") == false => { expire: {} }", name)).isFalse();
            assertThat(acts("(" + condition + ") == false => { tier: warm }", name)).isFalse();
        }
        assertThat(acts(condition + " => { hold: {} }", "Vertrage/Muller")).isFalse();
    }

    @ParameterizedTest
    @MethodSource("conditions")
    void onlyTheExactSpellingIsExpiredOrExemptFromAHold(String condition) {
        for (String name : List.of(COMPOSED, DECOMPOSED)) {
            boolean exact = name.equals(DECOMPOSED) == condition.equals(decompose(condition));
            assertThat(acts(condition + " => { expire: {} }", name)).isEqualTo(exact);
            assertThat(acts("!(" + condition + ") => { hold: {} }", name)).isEqualTo(!exact);
        }
    }

    @Test
    void aPatternWithoutAccentsHoldsADecomposedLetterAsOne() {
        assertThat(acts("object.key.matches('^Vertr.ge/') => { hold: {} }", DECOMPOSED)).isTrue();
    }

    @Test
    void aRunReadsTheKeyRangeOfEverySpellingAndTheMetadataThatItNeeds() {
        var policy = TestPolicies.of("object.key.startsWith('Verträge/') => { tier: warm }",
                "object.metadata['case'] == 'Müller' => { hold: {} }").policy();

        assertThat(policy.candidates("media", "raw"))
                .isEqualTo(new Pushdown(new Predicate.KeyStartsWith("Vertr"), false));
        assertThat(policy.dependsOnMetadata()).isTrue();
    }

    @Test
    void thePlanCountsWhatAnExpiryMissesByItsSpelling() {
        var notices = new RuleNotices(TestPolicies.of("object.name == 'Müller' => { expire: {} }").policy(), NOW);
        SPELLINGS.forEach(name -> notices.add(object(name), 1));

        assertThat(notices.collect(Set.of())).singleElement().asString().contains("2 objects", "Unicode");
    }
}
