package io.spillway.appliance.configuration;

import java.lang.reflect.Field;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.tier.protect.Rollback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Rows as format 25 stored them. Nodes and sites of format 26 read what we write, so these texts never change. */
class ReleasedRowsTest {
    private static final String T1 = "2026-12-01T00:00:00Z";
    private static final String T2 = "2026-12-02T00:00:00Z";
    private static final Row ROLLBACK = new Row("tier.protect.Rollback#ROWS", "rollback/1", "ab".repeat(32)
            + "\nphotos\n" + T1 + "\na%0Ab%25\ntrue\nfalse\n" + T2 + "\n42\nREADY\n\n\nlast key"
            + "\n1\n2\n3\n4\n5\n6\n7\n80\n90\n1\nCOPY\na key" + "\n0".repeat(10));
    private static final Row VERDICT = new Row("tier.backup.BackupCheck#VERDICTS", "audit/cold backups/verdict",
            "print\n" + T1 + "\nno answer\nkeys\na fault");

    /** @param constant the class and the name of the codec, which is private to its owner */
    record Row(String constant, String name, String text) {
        RowCodec<?> codec() throws ReflectiveOperationException {
            String[] parts = constant.split("#", 2);
            Field field = Class.forName("io.spillway." + parts[0]).getDeclaredField(parts[1]);
            field.setAccessible(true);
            return (RowCodec<?>) field.get(null);
        }

        <T> String rewrite(RowCodec<T> codec, String stored) {
            return codec.encode(codec.decode(name.substring(codec.prefix().length()), stored));
        }
    }

    static Stream<Row> rows() {
        return Stream.of(ROLLBACK,
                new Row("tier.recall.RecallJobCodec#ROWS", "recall/1", "prefix=a+b%2F\npolicy=logs"
                        + "\nwith-staying=false\nstaying=1"
                        + "\nstays=2026-12-02T00%3A00%3A00Z\nspeed=BULK\nbegun=2026-12-01T00%3A00%3A00Z"
                        + "\nstate=COUNTING\nleft=2\ntarget.cold=3+4+0.5\nround=1\nasked=5"),
                new Row("tier.protect.CopyJobs#ROWS", "copies/1", "REFETCH 1f photos " + T1 + " PAUSED 7 2 a key"),
                new Row("tiering.targets.admin.EvacuationJobs#ROWS", "evacuation/old", "RUNNING " + T1 + " 9 4 new"),
                new Row("transfer.job.JobStore#FINDINGS", "transfer-findings/1/COPY/000000000", "MISSING a+b "),
                new Row("transfer.job.JobStore#CREDENTIALS", "transfer-credentials/1", "id a\nsecret b%2Bc"),
                new Row("cluster.api.job.RecurringJobSettings#ROWS", "job/repair", "paused 1000"),
                new Row("cluster.upkeep.Job#ROWS", "job/repair/1", "1000 2000 bucket owner 3 a=1,b=2 a reason"),
                new Row("cluster.upkeep.VolumeSweeper#ROWS", "sweep/1", T1 + " " + Instant.MIN + " " + T2),
                new Row("cluster.upkeep.ChunkScrubber#ROWS", "damaged/b/o/0", "1000\nphotos/a key\ntwo\nlines"),
                new Row("tier.audit.AuditState#ROWS", "audit/cold/figures", "print\tobjects\t7\nprint\treached\t"),
                new Row("statistics.TimeSeries#ROWS", "statistics/hour/1", "10 +reads=3.0\n20"),
                new Row("identity.store.EntityAuthors#ROWS", "iam/document/lab/1-authors",
                        "KEY AK 0123456789abcdef;ROOT=7;"),
                new Row("cluster.upkeep.NodeGeneration#COUNTS", "generation/1", "7"),
                new Row("cluster.store.RestoreEvents#ROWS", "restore-event/photos/b/v", T1 + " a key"),
                new Row("tier.protect.ProtectedList#ROWS", "protected/1", "history " + T1),
                new Row("tier.protect.ProtectedList#ROWS", "protected/1", "target"),
                new Row("tier.archive.ArchiveRestore#ROWS", "restore/cold print key - -", T1 + " 7 3 BULK -"),
                new Row("tier.timeline.Timelines#DIVERGENCE_CODEC", "timeline-diverged/print/1", T1),
                new Row("tier.run.Spending#ROWS", "budget/logs", "day\t" + T1 + "\tbytes\t5.0\tfull\t1 GiB/day"),
                new Row("tiering.targets.TargetBudget#ROWS", "used/1", "a 2026-12-01 1 2 3 4\nb 2026-12-02 5 6 7 8"),
                new Row("tiering.targets.LineSpeeds#ROWS", "line/cold", T1 + " PT0.02S 1 2 3 4 print@a place"),
                new Row("tiering.cost.price.EnteredPrices#ROWS", "price/cold",
                        "2026-12-01\ncurrency=USD\nstorage=0.006"),
                new Row("identity.credential.ShareLinks#ROWS", "share-link/1",
                        "bucket=photos\ndefault\nKEY\n" + T1 + "\ntwo\nlines"));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aReleasedRowIsWrittenBackUnchanged(Row row) throws Exception {
        assertThat(row.name).startsWith(row.codec().prefix());
        assertThat(row.rewrite(row.codec(), row.text)).isEqualTo(row.text);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void theErrorForADamagedRowNamesItButNotItsValue(Row row) {
        assertThatThrownBy(() -> row.rewrite(row.codec(), "secret\nsecret %"))
                .isInstanceOf(UnreadableRowException.class).hasMessageContaining(row.name)
                .hasMessageNotContaining("secret");
    }

    @Test
    void anEarlierVerdictOnlyGainsTrailingFields() throws Exception {
        assertThat(VERDICT.rewrite(VERDICT.codec(), VERDICT.text)).isEqualTo(VERDICT.text + "\n\n");
    }

    @Test
    void theCountsOfARollbackKeepTheirActions() throws Exception {
        Map<Action, Long> counts = ((Rollback) ROLLBACK.codec().decode("1", ROLLBACK.text)).planned().keys();

        assertThat(counts).isEqualTo(Map.of(Action.RESTORE, 1L, Action.REVERT, 2L, Action.REMOVE, 3L, Action.VERSIONS,
                4L, Action.COPY, 5L, Action.GONE, 6L, Action.SKIPPED, 7L));
        assertThat(counts).as("a new action needs a field behind those of format 25, or checkpoints lose its count")
                .containsOnlyKeys(Action.values());
    }

    @Test
    void aLineBreakInTheExampleOfAnAuditDoesNotMakeItsRowUnreadable() throws Exception {
        Row row = new Row("tier.audit.AuditState#ROWS", "audit/cold/figures",
                "p\texample foreign\ta\nb\np\tforeign\t1");

        assertThat(row.rewrite(row.codec(), row.text)).isEqualTo("p\texample foreign\ta b\np\tforeign\t1");
    }
}
