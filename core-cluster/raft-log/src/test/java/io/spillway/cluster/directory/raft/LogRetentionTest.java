package io.spillway.cluster.directory.raft;

import java.time.Duration;
import java.util.List;

import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
class LogRetentionTest {
    private static final long DURABLE = 1000;
    private static final long LARGE = ReplicatedLogSettings.SMALL.keptForOthers() + 1;

    private long now;
    private final LogRetention retention = new LogRetention(ReplicatedLogSettings.SMALL, () -> now);

    private long sixMinutesLater(long commit, long bytes, boolean mayGrow) {
        now += Duration.ofMinutes(6).toNanos();
        return retention.maxPurgeableIndex(DURABLE, List.of(new Peer("slow", "", commit)), bytes, mayGrow);
    }

    @Test
    void aLargeLogStaysWhileAMemberAdvancesAndThereIsSpace() {
        for (int commit : new int[]{1, 2, 3, 3}) {
            assertThat(sixMinutesLater(commit, LARGE, true)).isEqualTo(commit);
        }
        assertThat(sixMinutesLater(3, LARGE, true)).as("stalled").isEqualTo(DURABLE);
        assertThat(sixMinutesLater(3, 1, true)).as("small").isEqualTo(3);
        assertThat(sixMinutesLater(4, LARGE, false)).as("no space").isEqualTo(DURABLE);
    }

    @Test
    void theLogsOfANodeShareOneBudgetAndTheLongOnesYield() {
        LogBudget budget = new LogBudget(90);
        assertThat(budget.mayGrow("first", 60)).isTrue();
        assertThat(budget.mayGrow("second", 60)).isFalse();
        assertThat(budget.mayGrow("short", 10)).isTrue();
        budget.release("first");
        assertThat(budget.mayGrow("second", 60)).isTrue();
    }
}
