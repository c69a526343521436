package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.TieringCommand.Plan;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.UpkeepCommand.NoteCount;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.Database;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class BulkCommitTest {
    private static final ContainerRef BUCKET = new ContainerRef("ab".repeat(32));
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path folder;

    private static List<Operation> commits() {
        List<Operation> commits = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String id = HexFormat.of().toHexDigits(i).repeat(4);
            var chunk = new ChunkReplica(new ChunkId(id), new NodeId(new UUID(1, 1)), new VolumeId(new UUID(1, 2)));
            var metachunk = new Metachunk(0, 0, 1000 + i, new BlockCrcs(new byte[]{1, 2, 3, (byte) i}),
                    new Location.Local(List.of(chunk)));
            var head = new ObjectHead(new ObjectKey("object-" + i), 1000 + i, id, ObjectAttributes.NONE, List.of(),
                    new StoragePolicyName("single"), List.of());
            commits.add(new Operation(new OperationId(id), BEGIN.plusSeconds(i),
                    new CommitObject(BUCKET, new WriteId(id), new VersionId(id), head, List.of(metachunk),
                            WriteCondition.ALWAYS, new Graces(Duration.ofDays(7)))));
        }
        return commits;
    }

    private Path create(String name) {
        return create(name, false);
    }

    private Path create(String name, boolean versions) {
        Path file = folder.resolve(name);
        ContainerFile.create(file, new CreateFile(BUCKET, new AccountName("default"), new ContainerName("many"),
                new ClusterId(new UUID(0, 1)), versions, false), new LogPosition(1, 2), BEGIN.toEpochMilli());
        return file;
    }

    /** Every column of every row that outlives a day. */
    private static List<String> rows(Path file, String... more) {
        try (Database database = Database.open(file, ContainerSchema.FORMAT)) {
            database.requireIntegrity();
            database.verifyAllRows(Set.of("container"));
            List<String> rows = new ArrayList<>();
            List<String> tables = new ArrayList<>(
                    List.of("version", "metachunk", "write", "follower", "change", "attributes"));
            tables.addAll(List.of(more));
            for (String table : tables) {
                String columns = String.join(" || ' ' || ", database.queryAll("SELECT name FROM pragma_table_info(?)",
                        row -> "quote(" + row.text(1) + ")", table));
                rows.addAll(
                        database.queryAll("SELECT " + columns + " FROM " + table, row -> table + " " + row.text(1)));
            }
            Header header = Header.load(database);
            rows.add("%d %s".formatted(header.lastOperationMillis, header.counts()));
            return rows;
        }
    }

    @Test
    void theFileIsThatOfTheSameCommits() {
        Path bulk = create("bulk.db");
        BulkCommit.write(bulk, commits().iterator());

        Path single = create("single.db");
        try (ContainerFile file = ContainerFile.open(single, BUCKET)) {
            var _ = file.apply(new LogPosition(1, 3), commits());
            var _ = file.apply(new LogPosition(1, 4), List.of(new Operation(new OperationId("f".repeat(32)),
                    BEGIN.plusSeconds(99), new NoteCount(BUCKET, 100, Optional.empty(), Optional.empty()))));
        }

        assertThat(rows(bulk)).hasSize(301).isEqualTo(rows(single));
    }

    private static Operation single(int number, ContainerCommand command) {
        return new Operation(new OperationId("e" + HexFormat.of().toHexDigits(number).repeat(3) + "0000000"),
                BEGIN.plusSeconds(100), command);
    }

    @Test
    void oldVersionsAndWaitingMovesAreThoseOfTheSameCommands() {
        List<Operation> commands = new ArrayList<>();
        for (Operation operation : commits()) {
            var commit = (CommitObject) operation.command();
            var sameKey = new ObjectHead(new ObjectKey("object-" + commands.size() % 10), commit.head().size(),
                    commit.head().etag(), ObjectAttributes.NONE, List.of(), commit.head().storagePolicy(), List.of());
            commands.add(new Operation(operation.id(), operation.time(), new CommitObject(BUCKET, commit.write(),
                    commit.version(), sameKey, commit.metachunks(), commit.condition(), commit.graces())));
        }
        var last = (CommitObject) commands.getLast().command();
        commands.add(single(1, new PlanIntents(BUCKET, new Cause.ByRule("policy", 1, "rule", BEGIN),
                new Movement.Tier("cold", "print", "COLD", Duration.ZERO),
                List.of(new Plan(new IntentId("a".repeat(32)), new Generation(last.head().key(), last.version(),
                        last.head().size(), last.metachunks().getFirst().blocks().digest()))))));
        Path bulk = create("bulk.db", true);
        BulkCommit.write(bulk, commands.iterator());

        Path single = create("single.db", true);
        try (ContainerFile file = ContainerFile.open(single, BUCKET)) {
            var _ = file.apply(new LogPosition(1, 3), commands);
            var _ = file.apply(new LogPosition(1, 4),
                    List.of(single(2, new NoteCount(BUCKET, 100, Optional.empty(), Optional.empty()))));
        }

        assertThat(rows(bulk, "former", "intent")).hasSize(10 + 90 + 100 + 100 + 1 + 1)
                .isEqualTo(rows(single, "former", "intent"));
        assertThat(BulkCommit.firstOpenIntent(bulk).id()).isEqualTo(new IntentId("a".repeat(32)));
    }
}
