package io.spillway.transfer.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.transfer.Tally;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class EarlyRunsTest {
    private final List<String> runs = new ArrayList<>();

    private EarlyRuns copy(int seconds, long bytesPerSecond) {
        Tally plan = new Tally();
        plan.add(new Tally.Effect("archive", "old", Optional.of("cold")), new Tally.Amount(1, 1));
        EarlyRuns early = new EarlyRuns(plan, runs::add);
        for (int second = 1; second <= seconds; second++) {
            early.add(new Tally.Amount(1, bytesPerSecond), Duration.ofSeconds(second));
        }
        return early;
    }

    @Test
    void aSmallImportLeavesItsObjectsToTheSchedule() {
        copy(9, EarlyRuns.MIN_BYTES / 10).finish(new Tally());

        assertThat(runs).isEmpty();
    }

    @Test
    void aLargeImportRunsThePolicyLessAndLessOftenAndAtItsEnd() {
        EarlyRuns early = copy(3600, EarlyRuns.MIN_BYTES);
        assertThat(runs).containsOnly("archive").hasSizeBetween(20, 30);
        runs.clear();

        early.finish(new Tally());

        assertThat(runs).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            object.age > days(1)    | tier: cold                                                    | true
            object.age > days(1)    | expire: {}                                                    | false
            folder(1).age > days(1) | tier: cold                                                    | false
            object.size > 0         | retain: { mode: compliance, until: object.created + years(1) } | false
            """)
    void onlyAPolicyThatMovesSingleObjectsRunsEarly(String when, String then, boolean suits) {
        var checked = (CheckResult.Accepted) new PolicyChecker().check("""
                apiVersion: spillway/v1
                policy: p
                applies: { containers: [raw] }
                rules: [{ name: one, when: %s, then: { %s } }]
                """.formatted(when, then));

        assertThat(EarlyRuns.canRunEarly(checked.policy())).isEqualTo(suits);
    }
}
