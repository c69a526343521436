package io.spillway.tier.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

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

        AuditBudget.VerificationPlan aim = AuditBudget.planSamples(
                new TreeMap<>(Map.of(1L, new AuditBudget.Totals(packs, packs << 24))),
                budget.affordableVerifications(AuditBudget.requestsToList(packs)));
        state.add(Figure.OBJECTS, packs);
        state.add(Figure.REQUESTS,
                AuditBudget.requestsToList(packs) + aim.lastDayLimit() * AuditVerifier.MAX_REQUESTS_PER_OBJECT);
        state.end(Instant.EPOCH);

        assertThat(aim.lastDayLimit()).isEqualTo(16_663);
        assertThat(budget.affordablePause(Instant.EPOCH)).isEqualTo(Duration.ofDays(15));
        assertThat(budget.shortfall()).contains(200_040L);
    }

    @Test
    void auditsReadEveryPackInTurnAndOneThatExceedsTheBudgetAlone() {
        AuditState state = new AuditState("cold", "fingerprint", List.of());
        var packs = new TreeMap<>(Map.of("a", 40L, "b", 40L, "c", 40L, "d", 500L, "e", 40L));
        List<String> audits = new ArrayList<>();

        for (int audit = 0; audit < 5; audit++) {
            state.begin(Instant.EPOCH);
            var turn = new ReadingTurn(state, totals(packs), totals(packs.tailMap(state.turn(), false)), 1000, 100);
            audits.add(packs.entrySet().stream().filter(pack -> turn.takes(pack.getKey(), pack.getValue()))
                    .map(Map.Entry::getKey).collect(Collectors.joining()));
            turn.finish();
        }

        assertThat(audits).containsExactly("ab", "c", "d", "ae", "bc");
    }

    private static AuditBudget.Totals totals(Map<String, Long> packs) {
        return new AuditBudget.Totals(packs.size(), packs.values().stream().mapToLong(Long::longValue).sum());
    }
}
