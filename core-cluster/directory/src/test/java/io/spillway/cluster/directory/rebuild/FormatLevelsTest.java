package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.OldSchema;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.offline.DirectoryMigration;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.cluster.directory.namespace.NamespaceSchema;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A directory of the previous release before and after its level is raised, and the migration of older ones. */
class FormatLevelsTest extends RebuildScenario {
    private final Instant tenYearsAgo = Instant.now().minus(Duration.ofDays(3650));
    private ContainerRef bucket;

    @BeforeEach
    void openAtLevel26() throws IOException {
        directory.close();
        Files.createDirectories(folder.resolve("old"));
        try (NamespaceRestore empty = NamespaceRestore.open(folder.resolve("old/directory.db"))) {
            empty.commit(0);
        }
        directory = open("old");
        bucket = create(ACCOUNT);
    }

    private void raise() {
        assertThat(directory.propose(new NamespaceCommand.RaiseLevel(27))).isInstanceOf(Outcome.Done.class);
    }

    /** Leaves the closed directory with the schemas of an old release. */
    private void closeAt(FormatLevel level) throws IOException {
        directory.close();
        OldSchema.downgrade(folder.resolve("old/directory.db"), NamespaceSchema.FORMAT, level);
        OldSchema.downgrade(bucketFile("old"), ContainerSchema.FORMAT, level);
    }

    @ParameterizedTest
    @EnumSource(names = {"V23", "V24", "V25"})
    void anOldDirectoryIsMigratedWholeBeforeItOpens(FormatLevel level) throws Exception {
        put(bucket, "a");
        closeAt(level);

        for (int run = 0; run < 2; run++) {
            new DirectoryMigration(folder.resolve("old")).run();
            assertThat(sql(folder.resolve("old/directory.db"), "PRAGMA user_version")).isEqualTo(13);
            assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(24);
        }

        directory = open("old");
        assertThat(directory.levels().current()).isEqualTo(FormatLevel.V26);
        assertThat(current(bucket, "a")).isPresent();
    }

    /** A crash can leave a migrated namespace file beside bucket files of the old schema. */
    @ParameterizedTest
    @EnumSource(names = {"V23", "V24", "V25"})
    void anInterruptedMigrationIsFinishedByTheNext(FormatLevel level) throws Exception {
        put(bucket, "a");
        closeAt(level);
        Database.openMigrated(folder.resolve("old/directory.db"), NamespaceSchema.FORMAT).close();
        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isLessThan(24);

        new DirectoryMigration(folder.resolve("old")).run();

        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(24);
        directory = open("old");
        assertThat(directory.levels().current()).isEqualTo(FormatLevel.V26);
        assertThat(current(bucket, "a")).isPresent();
    }

    /** Release 26 migrates a bucket only at its next write. */
    @Test
    void anIdleBucketOfAnOldSchemaIsMigratedByItsFirstRead() throws Exception {
        put(bucket, "a");
        directory.close();
        OldSchema.downgrade(bucketFile("old"), ContainerSchema.FORMAT, FormatLevel.V23);
        directory = open("old");

        assertThat(directory.documents().documents(bucket)).isEmpty();

        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(24);
    }

    @Test
    void aDamagedBucketDoesNotStopTheMigration() throws Exception {
        put(bucket, "a");
        closeAt(FormatLevel.V24);
        Files.writeString(bucketFile("old").resolveSibling("0".repeat(bucket.value().length()) + ".db"), "torn");

        new DirectoryMigration(folder.resolve("old")).run();

        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(24);
        directory = open("old");
    }

    private Path bucketFile(String directoryName) {
        return folder.resolve(directoryName).resolve("containers").resolve(bucket.value().substring(0, 2))
                .resolve(bucket.value() + ".db");
    }

    private static int sql(Path file, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            return statement.execute(sql) ? statement.getResultSet().getInt(1) : 0;
        }
    }

    @Test
    void aNewDirectoryStartsAtTheNewestLevel() throws Exception {
        try (DirectoryEngine fresh = open("fresh")) {
            assertThat(fresh.levels().current()).isEqualTo(FormatLevel.NEWEST);
        }
    }

    @Test
    void filesAndBackupsKeepTheOldFormatUntilTheLevelIsRaised() throws Exception {
        put(bucket, "a");
        assertThatThrownBy(
                () -> directory.propose(new TieringCommand.UpdateLedger(bucket, List.of())).applied())
                .isInstanceOf(ObjectStoreException.UpgradeUnfinished.class)
                .hasMessageContaining("spillway cluster upgrade finish");
        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(24);
        assertThat(sql(copyOf(bucket).file(), "PRAGMA user_version")).isEqualTo(24);
        assertThat(sql(namespace(), "PRAGMA user_version")).isEqualTo(13);

        raise();
        assertThat(sql(namespace(), "PRAGMA user_version")).isEqualTo(14);
        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(24);
        put(bucket, "b");
        assertThat(sql(bucketFile("old"), "PRAGMA user_version")).isEqualTo(25);
        assertThat(current(bucket, "a")).isPresent();
    }

    /** A power cut may leave each file before or after its migration, in any combination. */
    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true"})
    void theLogRepeatsAMigrationThatAFileHasLost(boolean namespaceLost, boolean bucketLost) throws Exception {
        put(bucket, "a");
        directory.close();
        directory = DirectoryEngine.open(neverFlushing(), Clock.systemUTC(), random);
        raise();
        directory.documents().setDocument(bucket, "cors", Optional.of("<x/>"));
        copyTree(folder.resolve("old"), folder.resolve("cut"));
        if (namespaceLost) {
            Files.delete(folder.resolve("cut/directory.db-wal"));
            assertThat(sql(folder.resolve("cut/directory.db"), "PRAGMA user_version")).isEqualTo(13);
        }
        if (bucketLost) {
            Files.delete(Path.of(bucketFile("cut") + "-wal"));
            assertThat(sql(bucketFile("cut"), "PRAGMA user_version")).isEqualTo(24);
        }
        directory.close();

        directory = open("cut");
        assertThat(directory.levels().current()).isEqualTo(FormatLevel.V27);
        assertThat(directory.documents().documents(bucket)).isEqualTo(Map.of("cors", "<x/>"));
        assertThat(current(bucket, "a")).isPresent();
    }

    private DirectorySettings neverFlushing() {
        DirectorySettings usual = DirectorySettings.defaultsForFolder(folder.resolve("old"));
        return new DirectorySettings(usual.folder(), usual.openFiles(), usual.log(), Duration.ofHours(1),
                usual.graces(), usual.site(), usual.accountLimits(), usual.reserve());
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.filter(path -> !path.toString().endsWith("-shm")).toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    @Test
    void aRestoreBringsDocumentsBackAndTakesTheLevelOfItsNewestFile() throws Exception {
        Path before = namespace();
        raise();
        directory.documents().setDocument(bucket, "cors", Optional.of("<x/>"));
        directory.documents().setDocument(bucket, "gone", Optional.of("y"));
        directory.documents().setDocument(bucket, "gone", Optional.empty());

        rebuild(Optional.of(before), copyOf(bucket));
        assertThat(directory.levels().current()).isEqualTo(FormatLevel.V27);
        assertThat(directory.documents().documents(bucket)).isEqualTo(Map.of("cors", "<x/>"));
    }

    @Test
    void aRestoreMigratesOldBackupsAndLeavesTheWayBackToThePreviousReleaseOpen() throws Exception {
        put(bucket, "a");
        Path namespace = namespace();
        FileCopy backup = copyOf(bucket);
        OldSchema.downgrade(namespace, NamespaceSchema.FORMAT, FormatLevel.V23);
        OldSchema.downgrade(backup.file(), ContainerSchema.FORMAT, FormatLevel.V23);

        rebuild(Optional.of(namespace), backup);

        assertThat(current(bucket, "a")).isPresent();
        assertThat(directory.levels().current()).isEqualTo(FormatLevel.V26);
    }

    @Test
    void documentsPastTheLimitsAreRefusedAndChangeNothing() throws Exception {
        raise();
        ContainerDocuments documents = directory.documents();
        String largest = "x".repeat(ContainerDocuments.MAX_DOCUMENT_BYTES);
        documents.setDocument(bucket, "one", Optional.of(largest));
        assertThatThrownBy(() -> documents.setDocument(bucket, "one", Optional.of(largest + "x")))
                .isInstanceOf(ObjectStoreException.TooLarge.class);
        assertThatThrownBy(() -> documents.setDocument(bucket, "two", Optional.of(largest)))
                .isInstanceOf(ObjectStoreException.TooLarge.class);
        assertThat(documents.documents(bucket)).isEqualTo(Map.of("one", largest));
    }

    @Test
    void aNewerFileIsRefusedByNameAndIsNoDamage() throws Exception {
        put(bucket, "a");
        FileCopy backup = copyOf(bucket);
        directory.close();
        sql(bucketFile("old"), "PRAGMA user_version=99");
        directory = open("old");
        assertThatThrownBy(() -> current(bucket, "a")).isInstanceOf(ObjectStoreException.Unavailable.class)
                .hasMessageContaining("a newer release");
        assertThat(directory.damages()).isEmpty();

        sql(backup.file(), "PRAGMA user_version=99");
        assertThatThrownBy(() -> rebuild(Optional.empty(), backup)).isInstanceOf(IOException.class)
                .hasMessageContaining("a newer release");

        sql(folder.resolve("old/directory.db"), "PRAGMA user_version=99");
        assertThatThrownBy(() -> open("old")).hasMessageContaining("a newer release");
    }

    @Test
    void aNewerLogEntryIsRefusedByName() {
        byte[] entry = CommandCodec.encode(new Operation(directory.newOperation(), Instant.EPOCH,
                new NamespaceCommand.DrawTerm()).withLevel(FormatLevel.NEWEST));
        assertThat(CommandCodec.decodeOperation(entry).level()).isEqualTo(FormatLevel.NEWEST);
        entry[1]++;
        assertThatThrownBy(() -> CommandCodec.decodeOperation(entry)).isInstanceOf(FormatTooNewException.class);
    }

    @Test
    void theIndexOfFileTimesIsFilledAfterAMigration() throws Exception {
        for (int i = 0; i < 510; i++) {
            putFile("file-" + i, tenYearsAgo.plus(Duration.ofDays(i)));
        }
        closeAt(FormatLevel.V23);
        directory = open("old");

        putFile("new", tenYearsAgo.plus(Duration.ofDays(505)));
        putFile("file-504", tenYearsAgo);
        assertThat(comeOfAge()).containsExactlyInAnyOrder("file-505", "new");
        assertThat(sql(bucketFile("old"), "SELECT count(*) FROM file_time")).isEqualTo(511);
    }

    private void putFile(String key, Instant mtime) {
        CommitObject plain = writes.put(bucket, key, 0);
        ObjectHead head = plain.head();
        assertThat(directory.propose(new CommitObject(bucket, plain.write(), plain.version(),
                new ObjectHead(head.key(), 0, head.etag(),
                        new ObjectAttributes(Map.of(), Map.of("mtime", Long.toString(mtime.getEpochSecond()))),
                        List.of(),
                        head.storagePolicy(), List.of()),
                List.of(), plain.condition(), plain.graces()))).isInstanceOf(Outcome.Written.class);
    }

    /** What a policy is shown that looks a day after its review, at which the files of days 504 and 505 reach its age. */
    private List<String> comeOfAge() throws Exception {
        Instant now = tenYearsAgo.plus(Duration.ofDays(4000)).plusSeconds(60);
        var old = new Predicate.ElapsedIs(ElapsedFact.FILE_AGE, Relation.GREATER, Duration.ofDays(4000 - 505));
        Instant reviewed = now.minus(Duration.ofHours(25));
        var review = new Candidates.Review("p", 1, reviewed,
                directory.candidates().scanState(bucket).time().plusMillis(1), reviewed);
        Candidates.VersionCursor walk = directory.candidates().scanChanged(bucket,
                new Candidates.IncrementalScan(old, List.of(old), review, now));
        List<String> keys = new ArrayList<>();
        for (var page = walk.next(100); page.isPresent(); page = walk.next(100)) {
            page.get().forEach(candidate -> keys.add(candidate.generation().key().value()));
        }
        return keys;
    }

    @Test
    void theReverseDirectoryIsFilledAfterAnUpgradeAndAfterARestore() throws Exception {
        for (int i = 0; i < 260; i++) {
            put(bucket, "old-" + i);
        }
        closeAt(FormatLevel.V23);
        directory = open("old");
        assertThat(directory.reverse().indexNextPage(bucket)).isTrue();
        // On both sides of the fill's position.
        delete(bucket, "old-0");
        delete(bucket, "old-259");
        put(bucket, "new");
        assertFills(259);

        rebuild(Optional.of(namespace()), copyOf(bucket));
        assertFills(259);
    }

    private void assertFills(int objects) throws Exception {
        assertThat(directory.reverse().holdings(bucket)).isEmpty();
        while (directory.reverse().holdings(bucket).isEmpty()) {
            boolean _ = directory.reverse().indexNextPage(bucket);
        }
        var holdings = directory.reverse().holdings(bucket).orElseThrow();
        assertThat(holdings.stream().mapToLong(holding -> holding.metachunks()).sum()).isEqualTo(objects);
        assertThat(directory.reverse().listMetachunksAfter(bucket, holdings, "", -1, 1_000_000))
                .isEqualTo(directory.copies(bucket, "", -1, 1000));
    }
}
