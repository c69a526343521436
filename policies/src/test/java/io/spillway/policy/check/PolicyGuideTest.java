package io.spillway.policy.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.policy.Policy;
import io.spillway.policy.trial.PolicyCases;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class PolicyGuideTest {
    @Test
    void theExampleOfTheGuideIsAPolicy() throws Exception {
        Matcher example = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(Path.of(
                "../docs/reference/policies.md")));

        assertThat(example.find()).isTrue();
        assertThat(new PolicyChecker().check(example.group(1), Set.of("b2-archive"))).isInstanceOf(
                CheckResult.Accepted.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"projects", "heat", "records"})
    void eachRecipePassesCasesThatTryAllItsRules(String name) throws Exception {
        Policy policy = ((CheckResult.Accepted) new PolicyChecker().check(recipe(name), Set.of("archive"))).policy();

        PolicyCases.Result result = ((PolicyCases.ParseResult.Accepted) PolicyCases.read(recipe(name + ".cases"),
                policy))
                .cases().run(policy);

        assertThat(result.outcomes()).allSatisfy(outcome -> assertThat(outcome.failure()).isEmpty());
        assertThat(result.coverage().undecided()).isEmpty();
    }

    private static String recipe(String name) throws Exception {
        return Pattern.compile("(?s)```yaml " + name + ".yaml\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/guides/policy-recipes.md")))
                .results().findFirst().orElseThrow().group(1);
    }
}
