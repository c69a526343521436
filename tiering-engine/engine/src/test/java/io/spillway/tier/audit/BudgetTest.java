package io.spillway.tier.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.spillway.tier.audit.AuditReport.Figure;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BudgetTest {
    @Test
    void theDefaultBudgetIsSpreadOverTwentyFiveMillionPacks() {
        long packs = 25_000_000;
        AuditState state = new AuditState("cold", "fingerprint", List.of());
        state.begin(Instant.EPOCH);
        AuditBudget budget = new AuditBudget(AuditSettings.DEFAULT, state);

        AuditBudget.VerificationPlan aim = budget.planVerification(
                new TreeMap<>(Map.of(1L, new AuditBudget.DayTotals(packs, packs << 24))),
                AuditBudget.requestsToList(packs), AuditVerifier.MAX_REQUESTS_PER_OBJECT, false);
        state.add(Figure.OBJECTS, packs);
        state.add(Figure.REQUESTS,
                AuditBudget.requestsToList(packs) + aim.lastDayLimit() * AuditVerifier.MAX_REQUESTS_PER_OBJECT);
        state.end(Instant.EPOCH);

        assertThat(aim.lastDayLimit()).isEqualTo(16_663);
        assertThat(budget.affordablePause(Instant.EPOCH)).isEqualTo(Duration.ofDays(15));
        assertThat(budget.shortfall()).contains(200_040L);
    }
}
