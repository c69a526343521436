package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;

import static org.assertj.core.api.Assertions.assertThat;

/** A bucket's file to which tests apply batch commands directly, without a log. Equal calls give equal ids. */
final class BatchedBucket implements AutoCloseable {
    static final ContainerRef REF = new ContainerRef("0".repeat(64));
    static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    static final Movement TIER = new Movement.Tier("cold", "f1", "COLD", Duration.ZERO);
    static final Movement RECALL = new Movement.Recall("cold");
    static final int SIZE = 100;
    private static final Evidence EVIDENCE = new Evidence("sha256", "aa", NOW);

    private final Path path;
    ContainerFile file;
    /** Whether imports are one command, with multi-row statements. */
    boolean batchesImports = true;
    private final Random random = new Random(1);
    final Writes writes = new Writes(random);
    FormatLevel level;
    private long index;
    Instant time = NOW;

    BatchedBucket(Path path, FormatLevel level) {
        this.path = path;
        this.level = level;
        ContainerFile.create(path, new FileCommand.CreateFile(REF, AccountName.DEFAULT, new ContainerName("bucket"),
                new ClusterId(new UUID(0, 0)), false, false), LogPosition.START, 0);
        file = ContainerFile.open(path, REF);
        apply(new UpkeepCommand.StartJournal(REF));
    }

    /** Takes the tables of later levels out of the file, and has it migrated again. */
    void reopenFrom(FormatLevel old) {
        file.close();
        OldSchema.downgrade(path, ContainerSchema.FORMAT, old);
        file = ContainerFile.open(path, REF);
    }

    Outcome apply(ContainerCommand command) {
        var operation = new Operation(new OperationId("%032x".formatted(++index)), time, command).withLevel(level);
        return CommandCodec.decodeOutcome(file.apply(new LogPosition(1, index),
                List.of(CommandCodec.decodeOperation(CommandCodec.encode(operation)))).outcomes().getFirst());
    }

    /** Returns uncommitted objects. Those at odd positions are inline. */
    List<CommitObject> objects(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> i % 2 == 0 ? writes.put(REF, prefix + i, SIZE) : writes.inline(REF, prefix + i, SIZE))
                .toList();
    }

    List<Outcome> importAll(List<CommitObject> objects) {
        var imports = objects.stream()
                .map(object -> new ObjectCommand.ImportObject(object, Instant.EPOCH, Optional.of(NOW))).toList();
        return batchesImports
                ? ((Outcome.Each) apply(new ObjectCommand.ImportObjects(REF, imports))).outcomes()
                : imports.stream().map(this::apply).toList();
    }

    static Generation generation(CommitObject object) {
        return new Generation(object.head().key(), object.version(), SIZE,
                object.metachunks().getFirst().blocks().digest());
    }

    List<IntentId> plan(List<CommitObject> objects, Movement movement) {
        return taken(new TieringCommand.PlanIntents(REF, new Cause.ByRequest("test", NOW), movement, objects.stream()
                .map(object -> new TieringCommand.Plan(new IntentId(Writes.hex(random, 16)), generation(object)))
                .toList()));
    }

    static RemoteObject remote(String key) {
        return new RemoteObject("cold", "f1", "vault", key, Optional.empty(), Optional.empty(), 1,
                "%08x".formatted(key.hashCode()));
    }

    private long expect(String pack) {
        var attempt = new TransitionState.Attempt(1, new Epoch(1, new NodeId(new UUID(1, 2))), "vault", pack);
        var note = (Outcome.Drawn) apply(
                new TieringCommand.ExpectPack(REF, "cold", "f1", attempt, NOW.plusSeconds(60)));
        return note.number();
    }

    /** Announces a pack with these objects, and returns the command that imports it. */
    ObjectCommand.ImportPack pack(List<CommitObject> objects, String pack) {
        return pack(objects, pack, WriteCondition.IF_ABSENT);
    }

    ObjectCommand.ImportPack pack(List<CommitObject> objects, String pack, WriteCondition condition) {
        var receipt = new DirectPack.Receipt(expect(pack), remote(pack), EVIDENCE, objects.size(), NOW,
                new Cause.ByRequest("test", NOW), "COLD");
        return new ObjectCommand.ImportPack(REF, receipt, (long) objects.size() * SIZE,
                IntStream.range(0, objects.size())
                        .mapToObj(i -> new ObjectCommand.PackedObject(objects.get(i).version(), objects.get(i).head(),
                                objects.get(i).metachunks().getFirst().blocks(), new PackEntry((long) i * SIZE, SIZE),
                                Instant.EPOCH, Optional.of(NOW), condition))
                        .toList(),
                Writes.GRACES);
    }

    List<IntentId> commit(List<IntentId> intents, String pack) {
        return taken(new TieringCommand.CommitPack(REF, expect(pack), remote(pack), EVIDENCE, NOW, intents.size(),
                (long) intents.size() * SIZE, NOW, intents,
                LongStream.range(0, intents.size()).mapToObj(i -> new PackEntry(i * SIZE, SIZE)).toList()));
    }

    List<IntentId> release(List<IntentId> intents, String pack) {
        apply(new UpkeepCommand.RecordBackup(REF, remote("backup"), file.read(reads -> reads.lastCommit(intents)),
                Optional.empty()));
        return taken(new TieringCommand.ReleaseIntents(REF, intents, pack, EVIDENCE, Writes.GRACES));
    }

    List<GarbageNote> dueGarbage() {
        return file.logged().read(
                database -> GarbageTable.listDue(database, NOW.toEpochMilli(), NOW.toEpochMilli(), Optional.empty(),
                        500));
    }

    Outcome collect() {
        return apply(new UpkeepCommand.SettleGarbage(REF, dueGarbage().stream().map(GarbageNote::id).toList()));
    }

    /** Imports objects and moves them into one pack. */
    List<CommitObject> tiered(String prefix, int count) {
        List<CommitObject> objects = objects(prefix, count);
        importAll(objects);
        assertThat(release(commit(plan(objects, TIER), prefix), prefix)).hasSize(count);
        collect();
        return objects;
    }

    /** Plans recalls, and returns the copies that would complete them. */
    List<TieringCommand.RecalledVersion> fetch(List<CommitObject> objects) {
        Iterator<IntentId> intents = plan(objects, RECALL).iterator();
        return objects.stream().map(object -> new TieringCommand.RecalledVersion(intents.next(),
                WriteId.of(writes.version()), object.metachunks().getFirst())).toList();
    }

    List<IntentId> recall(List<TieringCommand.RecalledVersion> fetched) {
        return taken(new TieringCommand.CommitRecalls(REF, fetched, Writes.GRACES));
    }

    private List<IntentId> taken(ContainerCommand command) {
        return ((Outcome.Taken) apply(command)).intents();
    }

    @Override
    public void close() {
        file.close();
    }
}
