package io.spillway.tier.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.protect.RollbackJobs;
import io.spillway.tier.protect.Wave;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the way from the alarm about an attack to a finished rollback. */
@Tag("slow")
class AttackRecoveryTest extends ProtectedScenario {
    private void write(String prefix, int keys, int seed) throws Exception {
        for (int i = 0; i < keys; i++) {
            node.put(prefix + i, bytes(seed, 10));
        }
    }

    private Optional<Wave> wave() throws Exception {
        round();
        return Wave.find(history(), bucket, history().state(bucket), now());
    }

    @Test
    void theStartOfAnAttackIsRememberedUntilItIsRolledBack() throws Exception {
        protect("{ history: 30d }");
        write("a", 20, 1);
        write("b", 20, 1);
        Map<String, String> before = contents();
        var _ = moment();
        write("a", 20, 2);
        Instant start = wave().orElseThrow().before();
        clock.advance(Duration.ofMinutes(22));
        Instant between = moment();
        write("b", 20, 2);
        assertThat(wave().orElseThrow()).extracting(Wave::before, Wave::overwrites).containsExactly(start, 40L);

        rollBack(between);
        clock.advance(Duration.ofDays(10));
        node.close();
        node = open();
        protect("{ history: 30d }");
        assertThat(node.engine().alarms()).anyMatch(alarm -> alarm.message().contains("--to " + start));

        rollBack(start, "a", () -> null);
        assertThat(contents()).isEqualTo(before);
        assertThat(wave()).isEmpty();
        assertThat(node.engine().alarms()).noneMatch(alarm -> alarm.subject().startsWith("changes"));
    }

    @Test
    void aRollbackFinishesUnderAQuotaThatItsResultFits() throws Exception {
        protect(HISTORY);
        write("doc", History.MAX_KEYS, 1);
        List<String> before = node.list();
        Instant good = moment();
        for (String key : before) {
            node.delete(key);
        }
        write("locked/doc", 5, 2);
        node.cluster().directory().propose(
                new FileCommand.LimitContainer(bucket, Optional.of((long) before.size()), Optional.empty())).applied();

        Rollback job = rollBack(good);
        assertThat(node.list()).isEqualTo(before);
        assertThat(job.done().keys()).isEqualTo(job.planned().keys());
    }

    @Test
    void keysThatAFormerLeaderRolledBackAfterItsLastCheckpointAreCounted() throws Exception {
        protect(HISTORY);
        write("k", 3, 1);
        Instant good = moment();
        write("k", 3, 2);
        StateStore rows = node.directory().stateStore();
        Map<String, String> checkpoints = new HashMap<>();
        String id = rollBack(good, "", () -> {
            checkpoints.putAll(rows.list("rollback/"));
            return null;
        }).id();
        rows.save("rollback/" + id, checkpoints.get("rollback/" + id));

        try (RollbackJobs successor = rollbacks()) {
            successor.start();
            successor.control(id, JobAction.RESUME);
            JobContract.await(() -> successor.find(id).orElseThrow().state().isOver());
            assertThat(successor.find(id).orElseThrow().done())
                    .extracting(Rollback.Tally::changes, Rollback.Tally::bytes).containsExactly(3L, 30L);
        }
    }

    @Test
    void historyThatTheTargetHasLeavesFullVolumes() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, LARGE));
        Instant good = moment();
        Generation old = node.candidate("k").generation();
        node.put("k", bytes(2, LARGE));
        node.room(1000, 500);
        round();
        assertThat(history().totals(bucket).local().versions()).isOne();

        node.room(1000, 20);
        round();
        assertThat(node.settle(clock.instant())).isTrue();
        assertThat(node.cluster().localChunks().isIntact(bucket, old)).as("during the grace").isTrue();
        clock.advance(Duration.ofHours(2));
        node.workUntil(() -> {
            round();
            return !node.cluster().localChunks().isIntact(bucket, old);
        });
        rollBack(good);
        assertThat(node.read("k")).isEqualTo(bytes(1, LARGE));
    }
}
