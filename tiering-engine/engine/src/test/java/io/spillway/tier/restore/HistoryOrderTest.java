package io.spillway.tier.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.tier.node.BytesSource;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.protect.RollbackJobs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests rollbacks where dates or versions do not tell what happened. */
class HistoryOrderTest extends ProtectedScenario {
    private void importOld(String key, int seed) throws Exception {
        node.cluster().imports().importObject(node.context(), new PutRequest(TestNode.BUCKET, new ObjectKey(key),
                ObjectAttributes.NONE, Set.of(), Optional.empty(), WriteCondition.ALWAYS),
                SourceHistory.of(now().minus(MONTH)), new BytesSource(bytes(seed, SMALL)));
    }

    private void setVersioning(Versioning versioning) throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, versioning);
    }

    @Test
    void anImportOfOldFilesIsUndone() throws Exception {
        protect(BOTH);
        importOld("report", 1);
        round();
        Map<String, String> before = contents();
        Instant good = moment();
        importOld("report", 2);
        importOld("stray", 3);
        assertThat(history().state(bucket).progress().recoveryPoint().orElseThrow()).isAfter(good);

        rollBack(good);
        assertThat(contents()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"PT10M,PT0S", "PT10M,PT15M", "P365D,PT1H"})
    void writesUnderAFastClockKeepTheirPlace(Duration ahead, Duration wrongFor) throws Exception {
        protect(HISTORY);
        node.put("k", bytes(1, 10));
        Map<String, String> first = contents();
        Instant early = moment();
        clock.advance(Duration.ofHours(1));
        round();
        clock.set(ahead);
        node.put("k", bytes(2, 10));
        clock.advance(wrongFor);
        node.put("new", bytes(3, 10));
        clock.set(ahead.negated());
        Map<String, String> second = contents();
        Instant corrected = moment();
        node.put("k", bytes(4, 10));

        Rollback job = rollBack(corrected);
        try (RollbackJobs jobs = rollbacks()) {
            assertThat(jobs.clockWarning(job.selection()).orElseThrow()).contains("clock was wrong", "ambiguous");
        }
        assertThatThrownBy(() -> node.cluster().batchReads().asOf(TestNode.BUCKET, corrected).requireCovered())
                .hasMessageContaining("clock was wrong");
        assertThat(history().findUncertainPeriod(bucket, now().plus(ahead))).isEmpty();
        assertThat(contents()).isEqualTo(second);
        rollBack(early);
        assertThat(contents()).isEqualTo(first);
    }

    @Test
    void aSlowClockMakesItsMomentsAmbiguous() throws Exception {
        protect(HISTORY);
        clock.advance(Duration.ofHours(1));
        node.put("k", bytes(1, 10));
        clock.set(Duration.ofMinutes(-10));
        Instant noted = moment();
        node.put("k", bytes(2, 10));

        assertThat(history().findUncertainPeriod(bucket, noted)).isPresent();
    }

    @Test
    void aHistoryThatBeganUnderAFastClockIsUsableOnceThatIsCorrected() throws Exception {
        clock.set(MONTH);
        protect(HISTORY);
        clock.set(MONTH.negated());
        round();
        Instant empty = moment();
        node.put("k", bytes(1, 10));

        rollBack(empty);
        assertThat(node.list()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"suspended", "unversioned", "deleted by ID", "fast clock"})
    void aKeyWhoseEarlierStateIsUnknownStays(String cause) throws Exception {
        if (!cause.equals("unversioned")) {
            setVersioning(cause.equals("suspended") ? Versioning.SUSPENDED : Versioning.ENABLED);
        }
        Duration ahead = cause.equals("fast clock") ? MONTH : Duration.ZERO;
        clock.set(ahead);
        ObjectStat old = node.put("k", bytes(1, 10));
        clock.set(ahead.negated());
        Instant then = moment();
        if (cause.equals("unversioned")) {
            node.delete("k");
            setVersioning(Versioning.ENABLED);
        } else if (cause.equals("deleted by ID")) {
            store().delete(node.context(), old.ref(), WriteCondition.ALWAYS);
        }
        node.put("k", bytes(2, 10));

        assertThat(rollBack(then).done().count(History.Action.GONE)).isOne();
        assertThat(node.read("k")).isEqualTo(bytes(2, 10));
    }

}
