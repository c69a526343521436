package io.spillway.policy.check;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

import io.spillway.policy.Protection;
import io.spillway.policy.Rule;
import io.spillway.policy.language.TargetPrices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ProtectionReaderTest {
    private static final PolicyChecker CHECKER = new PolicyChecker();
    private static final String HEAD = "apiVersion: spillway/v1\npolicy: p\napplies: { containers: ['*'] }\n";

    private static CheckResult check(String protect) {
        return CHECKER.check(HEAD + "protect: " + protect, Set.of("cold"));
    }

    private static Protection read(String protect) {
        return ((CheckResult.Accepted) check(protect)).policy().protect();
    }

    @Test
    void aTargetOrAHistoryAloneIsAPolicy() {
        assertThat(read("{ target: cold }")).isEqualTo(
                new Protection(Optional.of("cold"), Duration.ofMinutes(1), Duration.ZERO, Duration.ofDays(1), false));
        assertThat(read("{ history: 7d }").target()).isEmpty();
        assertThat(read("{ target: cold, every: 10s, history: 30d, keep: { local: 2h }, lock: true }")).isEqualTo(
                new Protection(Optional.of("cold"), Duration.ofSeconds(10), Duration.ofDays(30), Duration.ofHours(2),
                        true));
    }

    @Test
    void aHoldBesideATargetSaysWhetherItsObjectsAreCopied() {
        String rules = "\nrules: [{ name: stay, when: '%s', then: { hold: %s } }]";
        String bare = "{ target: cold }" + rules.formatted("true", "{}");

        assertThat(((CheckResult.Rejected) check(bare)).problems()).singleElement()
                .satisfies(problem -> assertThat(problem.remedy()).contains("copy: true", "copy: false"));
        assertThat(check("{ history: 7d }" + rules.formatted("true", "{}"))).isInstanceOf(CheckResult.Accepted.class);
        for (boolean copy : new boolean[]{true, false}) {
            var accepted = (CheckResult.Accepted) check(
                    "{ target: cold }" + rules.formatted("true", "{ copy: " + copy + " }"));
            assertThat(accepted.policy().rules().getFirst().forbidsCopies()).isEqualTo(!copy);
        }
        var stored = CHECKER.reread("p", HEAD + "protect: " + bare,
                new PolicyChecker.KnownNames(Set.of("cold"), Set.of()), TargetPrices.NONE);
        assertThat(stored).isInstanceOf(PolicyChecker.LoadedPolicy.Valid.class);
        assertThat(stored.policy().rules().getFirst().forbidsCopies()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                       | has neither "target" nor "history"  | alone is enough
            { target: cool }                         | "cool"                              | cold
            { target: cold+deep }                    | is not a valid target name                        | name one
            { target: cold, every: 9s }              | "every" is 9 seconds                       | from 10s to 1d
            { target: cold, every: 2d }              | "every" is 2 days                       | from 10s to 1d
            { target: cold, every: often }           | often                               | 30
            { history: 9m }                          | "history" is 9 minutes                     | from 10m to
            { history: 7d, every: 60s }              | "every" is used without "target"    | target: NAME
            { history: 7d, lock: true }              | "lock" is used without "target"     | target: NAME
            { target: cold, lock: true }             | "lock" is used without "history"    | history: 7d
            { target: cold, keep: { local: 1d } }    | "keep" is used without "history"    | history: 7d
            { target: cold, history: 7d, lock: yes } | "yes" is neither true nor false     | lock: true
            { target: cold, histroy: 7d }            | histroy                             | history
            """)
    void aMistakeIsNamedOnItsLineWithARemedy(String protect, String message, String remedy) {
        assertThat(((CheckResult.Rejected) check(protect)).problems()).singleElement().satisfies(problem -> {
            assertThat(problem.line()).isEqualTo(4);
            assertThat(problem.message()).contains(message);
            assertThat(problem.remedy()).contains(remedy);
        });
    }

    @Test
    void aFrozenPolicyKeepsItsProtection() {
        String protect = "{ target: cold, history: 7d }";
        var standing = CHECKER.reread("p", HEAD + "protect: " + protect + "\nrules: [refused]",
                new PolicyChecker.KnownNames(Set.of("cold"), Set.of()), TargetPrices.NONE);

        assertThat(standing.policy().rules()).allMatch(Rule::isHold);
        assertThat(standing.policy().protect()).isEqualTo(read(protect));
    }
}
