package io.spillway.dashboard.policy;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.policy.Rule;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
class RuleTemplateTest {

    @Test
    void everyTemplateIsValidUnlessItLacksItsTarget() {
        for (RuleTemplate template : RuleTemplate.ALL) {
            for (Optional<String> target : List.of(Optional.of("cold"), Optional.<String>empty())) {
                if (template.action().contains("tier: TARGET") && target.isEmpty()) {
                    assertThat(new PolicyChecker().check(
                            template.withTarget(target).asPolicy("capacity", template.freesSpace() ? "*" : "default",
                                    List.of("*")),
                            Set.of())).isInstanceOf(CheckResult.Rejected.class).asString().contains("your-target");
                    continue;
                }
                assertThat(rules(template.withTarget(target).asPolicy("archive", "default", List.of("*"))))
                        .hasSize(template.name().equals("protect") ? 0 : 1);
            }
        }
    }

    @Test
    void protectionAndRulesAreAddedToEachOther() throws Exception {
        RuleTemplate rule = RuleTemplate.ALL.getFirst().withTarget(Optional.of("cold"));
        RuleTemplate protect = RuleTemplate.ALL.getLast().withTarget(Optional.of("cold"));

        for (String text : List.of(rule.insertInto(protect.asPolicy("p", "default", List.of("*"))),
                protect.onlyIn("media").insertInto(rule.asPolicy("p", "default", List.of("*"))))) {
            assertThat(rules(text)).hasSize(1);
            assertThat(text).contains("\nprotect: { target: cold,");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" [RULE]", "\n- RULE", " # 😀\n\n    # first\n    - RULE", "\r\n  - RULE\r\n"})
    void aRuleIsInsertedIntoAnyListLayoutAndKeepsItsMeaning(String list) throws Exception {
        String key = "it's \"a\": #1 && b  || c\\";
        String policy = "apiVersion: spillway/v1\npolicy: archive\napplies: { containers: ['*'] }\nrules:"
                + list.replace("RULE", "{ name: first, when: 'true', then: { tier: cold } }");
        RuleTemplate rule = new RuleTemplate("first", "", "object.key == " + Facts.quoted(key), "{ tier: cold }");

        List<Rule> rules = rules(rule.onlyIn("media").insertInto(policy));

        assertThat(rules).extracting(Rule::name).containsExactly("first 2", "first");
        assertThat(Stream.of("media", "other")
                .map(bucket -> rules.getFirst().when()
                        .accept(new MemoryEvaluation(Facts.of("default", bucket, key), Instant.EPOCH))))
                .containsExactly(Truth.TRUE, Truth.FALSE);
    }

    private static List<Rule> rules(String text) {
        CheckResult result = new PolicyChecker().check(text, Set.of("cold"));
        assertThat(result).as(text).isInstanceOf(CheckResult.Accepted.class);
        return ((CheckResult.Accepted) result).policy().rules();
    }
}
