package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.StreamCommand.AcknowledgeChanges;
import io.spillway.cluster.directory.TieringCommand.Plan;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.Database;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class OperationTableTest {
    private static final ContainerRef REF = new ContainerRef("ab".repeat(32));
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    Path folder;
    private int operations;
    private int entries;

    @Test
    void answersAreForgottenAfterAnHourAFewWithEachEntry() {
        Path path = folder.resolve("container.db");
        ContainerFile.create(path, new CreateFile(REF, new AccountName("default"), new ContainerName("bucket"),
                new ClusterId(new UUID(0, 1))), new LogPosition(1, 0), START.toEpochMilli());
        try (ContainerFile file = ContainerFile.open(path, REF)) {
            apply(file, START, 10);
            apply(file, START.plus(Duration.ofHours(1)), 1);
            assertThat(answersIn(path)).isEqualTo(11);
            apply(file, START.plus(Duration.ofHours(2)), 1);
            assertThat(answersIn(path)).isEqualTo(8);
            apply(file, START.plus(Duration.ofHours(2)), 2);
            apply(file, START.plus(Duration.ofHours(2)), 2);
            assertThat(answersIn(path)).as("those of the last hour").isEqualTo(6);
        }
    }

    @Test
    void level24KeepsAnHourAndTrimsAnIdleBucket() {
        Path path = folder.resolve("container.db");
        ContainerFile.create(path, new CreateFile(REF, new AccountName("default"), new ContainerName("bucket"),
                new ClusterId(new UUID(0, 1))), new LogPosition(1, 0), START.toEpochMilli());
        try (ContainerFile file = ContainerFile.open(path, REF)) {
            Instant later = START.plus(Duration.ofMinutes(61));
            apply(file, START, 1000);
            apply(file, START.plus(Duration.ofMinutes(2)), 3);
            assertThat(file.<Boolean>read(reads -> reads.needsOperationsTrimmed(later))).isTrue();
            file.apply(new LogPosition(1, ++entries), List.of(
                    new Operation(new OperationId("f".repeat(32)), later, new UpkeepCommand.TrimOperations(REF))));
            assertThat(answersIn(path)).isEqualTo(4);
            assertThat(file.<Boolean>read(reads -> reads.needsOperationsTrimmed(later))).isFalse();
        }
    }

    @Test
    void aRefusedLargeCommandLeavesNothingAndItsNeighborsAreAppliedOnce() {
        Path path = folder.resolve("container.db");
        ContainerFile.create(path, new CreateFile(REF, new AccountName("default"), new ContainerName("bucket"),
                new ClusterId(new UUID(0, 1))), new LogPosition(1, 0), START.toEpochMilli());
        Writes writes = new Writes(new Random(1));
        List<CommitObject> puts = Stream.of("a", "b", "c").map(key -> writes.inline(REF, key, 10)).toList();
        // The second plan fails on the first one's ID, which has been written by then.
        var plans = new PlanIntents(REF, new Cause.ByRule("policy", 1, "rule", START),
                new Movement.Tier("cold", "print", "COLD", Duration.ZERO),
                puts.stream().limit(2)
                        .map(put -> new Plan(new IntentId("a".repeat(32)), new Generation(put.head().key(),
                                put.version(), 10, put.metachunks().getFirst().blocks().digest())))
                        .toList());
        try (ContainerFile file = ContainerFile.open(path, REF)) {
            ContainerFile.Applied applied = file.apply(new LogPosition(1, 1),
                    Stream.<ContainerCommand>of(puts.get(0), puts.get(1), plans, puts.get(2))
                            .map(command -> new Operation(new OperationId("%032x".formatted(++operations)), START,
                                    command))
                            .toList());

            assertThat(applied.outcomes()).map(CommandCodec::decodeOutcome).hasExactlyElementsOfTypes(
                    Outcome.Written.class, Outcome.Written.class, Outcome.Refused.class, Outcome.Written.class);
            Header header = file.logged().read(Header::load);
            assertThat(header.objects).isEqualTo(3);
            assertThat(header.openIntents).isZero();
            assertThat(file.logged().<List<Intent>>read(database -> IntentTable.listOpen(database, null, 2))).isEmpty();
        }
    }

    private void apply(ContainerFile file, Instant time, int count) {
        List<Operation> some = IntStream.range(0, count)
                .mapToObj(_ -> new Operation(new OperationId("%032x".formatted(++operations)), time,
                        new AcknowledgeChanges(REF, "accounts", 0)))
                .toList();
        file.apply(new LogPosition(1, ++entries), some);
    }

    private static long answersIn(Path path) {
        try (Database file = Database.openToRead(path, ContainerSchema.FORMAT)) {
            return file.queryFirst("SELECT count(*) FROM operation", row -> row.number(1)).orElseThrow();
        }
    }
}
