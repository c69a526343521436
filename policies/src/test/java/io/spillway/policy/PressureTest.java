package io.spillway.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.PoolUse;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PressureTest {
    private static final Instant CREATED = Instant.parse("2026-01-01T00:00:00Z");
    private static final Facts FACTS = Facts.of("media", "raw-1", "a.mov").withSize(4096).withCreated(CREATED);
    private static final PolicyVersion VERSION = TestPolicies.checked("""
            apiVersion: spillway/v1
            policy: p
            applies: { account: media, containers: ["*"] }
            minStay: 7d
            rules:
              - { name: room, when: pool.used > 0.85 && object.size > 1, until: pool.used < 0.75, then: { tier: warm } }
              - { name: old, when: object.size > 1*GiB || object.age > days(3), then: { tier: deep } }
            """);

    @Test
    void aRuleThatBeganToMakeRoomGoesOnUntilThereIsEnough() {
        CapacityTrigger pressure = VERSION.policy().rules().getFirst().pressure();

        assertThat(pressure.isOn(new PoolUse(1000, 200), false)).isFalse();
        assertThat(pressure.isOn(new PoolUse(1000, 149), false)).isTrue();
        assertThat(pressure.isOn(new PoolUse(1000, 200), true)).isTrue();
        assertThat(pressure.isOn(new PoolUse(1000, 251), true)).isFalse();
        assertThat(pressure.bytesToFree(new PoolUse(1000, 100))).isEqualTo(150);
        assertThat(pressure.bytesToFree(new PoolUse(1000, 300))).isNegative();
    }

    @Test
    void itMatchesOnlyWhileItMakesRoom() {
        Instant later = CREATED.plus(Duration.ofDays(8));
        PolicyVersion pressed = new PolicyVersion(VERSION.policy().withActiveCapacityRules(Set.of("room")), 7);

        assertThat(Evaluator.evaluate(VERSION, FACTS, later).action()).contains(new Action.Tier("deep", Duration.ZERO));
        assertThat(Evaluator.evaluate(pressed, FACTS, later).action()).contains(new Action.Tier("warm", Duration.ZERO));
    }

    @Test
    void noRuleMovesAnObjectOutBeforeItHasStayedLongEnough() {
        Instant stayed = CREATED.plus(Duration.ofDays(7));
        PolicyVersion pressed = new PolicyVersion(VERSION.policy().withActiveCapacityRules(Set.of("room")), 7);

        for (PolicyVersion version : Set.of(VERSION, pressed)) {
            assertThat(Evaluator.evaluate(version, FACTS, stayed.minusNanos(1)).action()).isEmpty();
            assertThat(Evaluator.evaluate(version, FACTS, stayed).action()).isPresent();
            assertThat(Outlook.of(version.policy(), FACTS).nextDue(CREATED).map(Due::at))
                    .isEqualTo(Optional.of(stayed));
        }
    }
}
