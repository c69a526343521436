package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.StreamCommand;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.container.backup.BackupIncrement;
import io.spillway.cluster.directory.container.backup.InlineBodies;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.restore.ContainerRestore;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.DirectoryCounters;
import io.spillway.cluster.directory.sqlite.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.cluster.directory.container.BatchedBucket.NOW;
import static io.spillway.cluster.directory.container.BatchedBucket.REF;
import static io.spillway.cluster.directory.container.BatchedBucket.TIER;
import static org.assertj.core.api.Assertions.assertThat;

@Isolated("counts the SQL statements of the whole process")
class BatchCommandsTest {
    @TempDir
    Path folder;

    private BatchedBucket bucket;

    @BeforeEach
    void open() {
        bucket = new BatchedBucket(folder.resolve("bucket.db"), FormatLevel.V26);
    }

    @AfterEach
    void close() {
        bucket.file.logged().read(file -> {
            file.requireIntegrity();
            file.verifyAllRows(Set.of("container", "stream"));
            return true;
        });
        bucket.close();
    }

    @Test
    void eachStepOfAThousandObjectsTakesFewStatements() {
        List<CommitObject> objects = bucket.objects("a", 1024);
        within(130, () -> bucket.importAll(objects));
        List<IntentId> planned = within(80, () -> bucket.plan(objects, TIER));
        within(25, () -> bucket.file
                .read(reads -> reads.candidates(objects.stream().map(object -> object.head().key()).toList())));
        within(150, () -> bucket.commit(planned, "pack"));
        assertThat(within(220, () -> bucket.release(planned, "pack"))).hasSize(1024);
        within(50, bucket::collect);
        within(50, () -> bucket
                .apply(new TieringCommand.Stay(REF, objects.stream().map(BatchedBucket::generation).toList(), NOW)));
        var fetched = within(80, () -> bucket.fetch(objects));
        within(20, () -> locations(bucket.file, objects));
        assertThat(within(320, () -> bucket.recall(fetched))).hasSize(1024);
    }

    @Test
    void anImportedPackLeavesThePointersOfAMoveInFewStatements() {
        try (var moved = new BatchedBucket(folder.resolve("moved.db"), FormatLevel.V26)) {
            List<CommitObject> objects = moved.tiered("a", 1024);
            within(130, () -> bucket.apply(bucket.pack(objects, "a")));

            assertThat(locations(bucket.file, objects)).isEqualTo(locations(moved.file, objects));
            for (String table : List.of("pack", "garbage", "body")) {
                assertThat(rows(bucket, table)).as(table).isEqualTo(rows(moved, table));
            }
        }
    }

    @Test
    void anImportedPackDoesNotReplaceWhatAClientWroteDuringItsUpload() {
        var pack = bucket.pack(bucket.objects("a", 2), "pack");
        bucket.importAll(bucket.objects("a", 1));

        assertThat(((Outcome.Each) bucket.apply(pack)).outcomes()).hasExactlyElementsOfTypes(Outcome.Refused.class,
                Outcome.Written.class);
        assertThat(texts(bucket, "SELECT versions||' '||live||' '||filled FROM pack WHERE worn IS NOT NULL"))
                .containsExactly("1 100 200");
    }

    @Test
    void anImportedPackReplacesTheExpectedObjectAndLeavesItsOldBytesToTheCollector() {
        bucket.level = FormatLevel.V27;
        List<CommitObject> old = bucket.objects("a", 2);
        bucket.apply(bucket.pack(old, "first"));

        var pack = bucket.pack(bucket.objects("a", 3), "second",
                new WriteCondition.IfVersion(old.getFirst().version()));

        assertThat(pack.requiredFeature()).contains(FormatFeature.PACKED_REPLACEMENTS);
        assertThat(((Outcome.Each) bucket.apply(pack)).outcomes()).hasExactlyElementsOfTypes(Outcome.Written.class,
                Outcome.Refused.class, Outcome.Refused.class);
        assertThat(texts(bucket, "SELECT versions||' '||live||' '||filled FROM pack ORDER BY id"))
                .containsExactly("1 100 200", "1 100 300");
        assertThat(rows(bucket, "version")).hasSize(2);
    }

    @Test
    void aPackThatTheCollectorMayHaveDeletedImportsNothing() {
        var pack = bucket.pack(bucket.objects("a", 2), "pack");
        bucket.time = NOW.plusSeconds(61);

        assertThat(bucket.apply(pack)).isInstanceOf(Outcome.Refused.class);
        assertThat(rows(bucket, "version")).isEmpty();
    }

    private static <T> T within(long statements, Supplier<T> step) {
        long before = DirectoryCounters.statements();
        T result = step.get();
        assertThat(DirectoryCounters.statements() - before).isBetween(1L, statements);
        return result;
    }

    @ParameterizedTest
    @EnumSource(Versioning.class)
    @SuppressWarnings("DistinctVarargsChecker") // Each object is planned twice on purpose.
    void batchesWriteTheSameRowsAsSingleStatements(Versioning versioning) {
        try (var single = new BatchedBucket(folder.resolve("single.db"), FormatLevel.V26)) {
            single.batchesImports = false;
            for (BatchedBucket each : List.of(single, bucket)) {
                if (versioning != Versioning.OFF) {
                    each.apply(new FileCommand.SetVersioning(REF, versioning));
                }
                each.apply(new StreamCommand.Follow(REF, "follower"));
                List<CommitObject> objects = each.objects("a", 150);
                each.importAll(objects);
                List<IntentId> planned = each.plan(Stream.concat(objects.stream(), objects.stream()).toList(), TIER);
                each.importAll(each.objects("a", 9));
                each.commit(planned, "pack");
                each.importAll(each.objects("a", 21));
                assertThat(each.release(planned.subList(0, 140), "pack")).hasSizeGreaterThan(100);
                each.collect();
            }
            for (Table table : single.file.logged().read(Table::allOf)) {
                if (!Set.of("container", "operation", "journal").contains(table.name())) {
                    assertThat(rows(bucket, table.name())).as(table.name()).isEqualTo(rows(single, table.name()));
                }
            }
            String journal = "SELECT DISTINCT tbl||quote(k1)||quote(k2) FROM journal"
                    + " WHERE tbl NOT IN ('history_note','open_cohort','move_total','pack_total') ORDER BY 1";
            assertThat(texts(bucket, journal)).isEqualTo(texts(single, journal));
        }
    }

    @Test
    void theTotalsEqualTheRowsAlthoughTheyChangeDuringTheFill() {
        try (var old = new BatchedBucket(folder.resolve("old.db"), FormatLevel.V26)) {
            List<CommitObject> first = old.tiered("first", 4);
            List<CommitObject> singles = old.objects("single", 520);
            old.importAll(singles);
            old.plan(singles, TIER).forEach(intent -> old.commit(List.of(intent), intent.value()));
            List<CommitObject> last = old.tiered("last", 4);
            old.reopenFrom(FormatLevel.V25);

            for (int page = 0; page < 3; page++) {
                assertThat(old.file.read(ContainerReads::tierTotals).isPresent()).isEqualTo(page == 2);
                old.recall(old.fetch(List.of(first.get(page), last.get(page))));
                old.importAll(old.objects("single", 2 * page + 1));
                old.tiered("new" + page, 2);
                old.apply(new UpkeepCommand.FillTotals(REF));
            }

            TierTotals totals = old.file.read(ContainerReads::tierTotals).orElseThrow();
            assertThat(totals.moves()).hasSize(3).containsExactlyInAnyOrderElementsOf(
                    old.file.read(reads -> reads.cohorts(0, 1000)).stream().map(TierTotals.Moves::of)
                            .collect(Collectors.toMap(TierTotals.Moves::group, moves -> moves,
                                    (a, b) -> new TierTotals.Moves(a.group(), a.intents() + b.intents(),
                                            a.bytes() + b.bytes())))
                            .values());
            // Each pack of this test claims a length of one byte.
            assertThat(totals.packs()).map(sum -> sum.versions() + " " + sum.liveBytes() + " " + sum.deadBytes())
                    .isEqualTo(texts(old, "SELECT sum(versions)||' '||sum((versions>0)*(1-filled+live))||' '||"
                            + "sum(filled-live) FROM pack"));
        }
    }

    @Test
    void aJournalThatAnOldEntryStartsContinuesNoBackup() {
        try (var replayed = new BatchedBucket(folder.resolve("replayed.db"), FormatLevel.V25)) {
            assertThat(BackupIncrement.isTracked(replayed.file.logged())).isFalse();
            long oldBackup = replayed.time.toEpochMilli();
            replayed.level = FormatLevel.V26;
            replayed.time = replayed.time.plusSeconds(1);

            replayed.apply(new UpkeepCommand.StartJournal(REF));

            assertThat(BackupIncrement.isTracked(replayed.file.logged())).isTrue();
            assertThat(BackupIncrement.write(replayed.file.logged(), oldBackup, folder.resolve("increment.db"),
                    Long.MAX_VALUE,
                    new InlineObjects.None())).isFalse();
        }
    }

    private static List<String> rows(BatchedBucket bucket, String table) {
        List<String> columns = texts(bucket, "SELECT 'quote(['||name||'])' FROM pragma_table_info('" + table + "')");
        return texts(bucket, "SELECT " + String.join("||' '||", columns) + " FROM " + table + " ORDER BY 1");
    }

    private static List<String> texts(BatchedBucket bucket, String query) {
        return bucket.file.logged().read(file -> file.queryAll(query, row -> row.text(1)));
    }

    @Test
    void movingAWholeBucketEndsItsJournalAndTheNextBackupIsFull() {
        long mark = NOW.toEpochMilli();
        bucket.tiered("few", 10);
        assertThat(BackupIncrement.write(bucket.file.logged(), mark, folder.resolve("first"), Long.MAX_VALUE,
                new InlineObjects.All())).isTrue();

        bucket.tiered("many", 1500);

        assertThat(rows(bucket, "journal")).hasSize(1);
        assertThat(BackupIncrement.write(bucket.file.logged(), mark + 1, folder.resolve("second"), Long.MAX_VALUE,
                new InlineObjects.All())).isFalse();
    }

    @Test
    void anIncrementJudgesHoldsOfRecalledInlineObjectsByAllTheirFacts() throws IOException {
        List<CommitObject> objects = bucket.tiered("a", 4);
        for (CommitObject object : objects) {
            ObjectKey key = object.head().key();
            bucket.apply(new ObjectCommand.UpdateAttributes(REF, key, object.version(), ObjectAttributes.NONE,
                    new ObjectAttributes(Map.of(), Map.of("name", key.value()))));
            bucket.apply(new TieringCommand.CountReads(REF,
                    List.of(new TieringCommand.ReadCount(key, object.version(), NOW, 1))));
        }
        bucket.time = NOW.plusSeconds(1);
        bucket.recall(bucket.fetch(objects));
        var hold = new InlineObjects.Unheld("hold",
                (version, _) -> version.metadata().containsValue("a1") && version.reads().isPresent(), _ -> NOW);
        Path increment = folder.resolve("increment");

        assertThat(BackupIncrement.write(bucket.file.logged(), bucket.time.toEpochMilli(), increment, Long.MAX_VALUE,
                hold))
                .isTrue();
        InlineBodies.stripFromBackup(increment, hold, FormatLevel.NEWEST);

        try (Database file = Database.open(increment, ContainerSchema.FORMAT)) {
            assertThat(file.queryAll("SELECT length(bytes) FROM body ORDER BY id", row -> row.integer(1)))
                    .containsExactly(0,
                            BatchedBucket.SIZE);
        }
    }

    @Test
    void eachImportedObjectHasItsOwnCondition() {
        bucket.importAll(bucket.objects("a", 1));
        List<CommitObject> objects = Stream.of("a0", "b", "c")
                .map(key -> bucket.writes.put(REF, key, 1, WriteCondition.IF_ABSENT)).toList();
        bucket.apply(new ObjectCommand.AbandonWrite(REF, objects.get(1).write()));

        assertThat(bucket.importAll(objects)).containsExactly(new Outcome.Refused(new Refusal.ConditionFailed()),
                new Outcome.Refused(new Refusal.WriteAbandoned()),
                new Outcome.Written(objects.get(2).version(), Instant.EPOCH, Optional.empty()));
        assertThat(rows(bucket, "metachunk")).hasSize(2);
    }

    @Test
    void aQuotaUndoesTheWholeImport() {
        bucket.apply(new FileCommand.LimitContainer(REF, Optional.of(2L), Optional.empty()));

        assertThat(bucket.apply(new ObjectCommand.ImportObjects(REF, bucket.objects("a", 3).stream()
                .map(object -> new ObjectCommand.ImportObject(object, NOW)).toList())))
                .isInstanceOf(Outcome.Refused.class);
        assertThat(List.of("version", "metachunk", "body", "held", "write"))
                .allMatch(table -> rows(bucket, table).isEmpty());
        assertThat(bucket.importAll(bucket.objects("a", 2))).hasOnlyElementsOfType(Outcome.Written.class);
    }

    @Test
    void eachRecallHasItsOwnConditionAndRefusedChunksBecomeGarbage() {
        List<CommitObject> objects = bucket.tiered("a", 8);
        var fetched = new ArrayList<>(bucket.fetch(objects));
        bucket.apply(bucket.writes.inline(REF, "a0", 1));
        bucket.apply(new ObjectCommand.AbandonWrite(REF, fetched.get(2).write()));
        fetched.set(4, new TieringCommand.RecalledVersion(fetched.get(4).intent(), fetched.get(4).write(),
                bucket.objects("other bytes", 1).getFirst().metachunks().getFirst()));

        assertThat(bucket.recall(fetched))
                .isEqualTo(Stream.of(1, 3, 5, 6, 7).map(i -> fetched.get(i).intent()).toList());
        assertThat(bucket.recall(fetched.subList(5, 8))).as("a repeat").isEmpty();

        assertThat(bucket.dueGarbage())
                .<Location>map(note -> new Location.Local(((GarbageNote.LocalChunks) note).replicas()))
                .isEqualTo(Stream.of(0, 2, 4).map(i -> fetched.get(i).metachunk().location()).toList());
        assertThat(locations(bucket.file, objects.subList(5, 8)))
                .isEqualTo(fetched.subList(5, 8).stream().map(copy -> copy.metachunk().location()).toList());
        List<Intent> open = bucket.file.read(reads -> reads.openIntents(Optional.empty(), 10));
        assertThat(open).map(Intent::id).containsExactlyInAnyOrder(fetched.get(2).intent(), fetched.get(4).intent());
        assertThat(bucket.apply(new ObjectCommand.AbandonWrite(REF, fetched.get(6).write())))
                .isEqualTo(new Outcome.Refused(new Refusal.WriteCommitted()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreFindsEachRecalledObjectInItsPack(boolean inlineBytesSurvive) {
        List<CommitObject> objects = bucket.tiered("a", 100);
        List<Location> remote = locations(bucket.file, objects);
        bucket.recall(bucket.fetch(objects));
        assertThat(rows(bucket, "garbage")).hasSize(3);
        Path copy = folder.resolve("copy.db");
        bucket.file.copyTo(copy, Long.MAX_VALUE,
                inlineBytesSurvive ? new InlineObjects.All() : new InlineObjects.None());

        ContainerRestore.prepareForNewLog(copy, BatchedBucket.remote("backup"), NOW, ContainerRestore.Fate.STAYS,
                new ContainerRestore.RestoreOptions(NOW, Writes.GRACES, new AvailableVolumes(Set.of())));

        try (ContainerFile restored = ContainerFile.open(copy, REF)) {
            assertThat(locations(restored, objects)).isEqualTo(IntStream.range(0, 100)
                    .mapToObj(i -> inlineBytesSurvive && i % 2 == 1
                            ? objects.get(i).metachunks().getFirst().location()
                            : remote.get(i))
                    .toList());
            PackTable.PackRow pack = restored.logged().read(file -> PackTable.get(file, 1));
            assertThat(pack.versions()).isEqualTo(inlineBytesSurvive ? 50 : 100);
            long notes = restored.logged().read(file -> GarbageTable.listAfter(file, 0, 500)).stream()
                    .filter(GarbageNote.RemoteBytes.class::isInstance).count();
            assertThat(pack.notes()).isEqualTo(notes).isEqualTo(inlineBytesSurvive ? 3 : 0);
        }
    }

    @Test
    void aPageOfDueIntentsLeavesOutLaterReleases() {
        List<CommitObject> objects = bucket.objects("a", 3);
        bucket.importAll(objects);
        List<IntentId> planned = bucket.plan(objects, TIER);
        bucket.commit(planned.subList(0, 2), "pack");

        DueIntents early = bucket.file.read(reads -> reads.dueIntents(Optional.empty(), 10, NOW.minusSeconds(1)));
        DueIntents first = bucket.file.read(reads -> reads.dueIntents(Optional.empty(), 2, NOW));

        assertThat(early.intents()).map(Intent::id).containsExactly(planned.getLast());
        assertThat(early.nextRelease()).contains(NOW);
        assertThat(early.next()).isEmpty();
        assertThat(first.next()).contains(first.intents().get(1).id());
    }

    @Test
    void inlineBytesCountAsUnpackedFromThePlanToTheCommit() {
        List<CommitObject> objects = bucket.objects("a", 6);
        bucket.importAll(objects);
        bucket.commit(bucket.plan(objects.subList(0, 4), TIER).subList(0, 2), "pack");

        assertThat(bucket.file.read(ContainerReads::unpackedInlineBytes)).isEqualTo(BatchedBucket.SIZE);
    }

    private static List<Location> locations(ContainerFile file, List<CommitObject> objects) {
        return file.read(reads -> reads.only(objects.stream().map(CommitObject::version).toList())).stream()
                .map(row -> row.orElseThrow().location()).toList();
    }
}
