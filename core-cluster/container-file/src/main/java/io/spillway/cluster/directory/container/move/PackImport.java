package io.spillway.cluster.directory.container.move;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.backup.BackupJournal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackCommit;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;

/** Applies imports straight into packs. It writes the rows that an import, a move and a release would leave. */
public final class PackImport {
    private PackImport() {}

    public static Outcome apply(Transaction tx, ObjectCommand.ImportPack command) {
        DirectPack.Receipt receipt = command.pack();
        PackCommit pack = beginCommit(tx, receipt).orElse(null);
        if (pack == null) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        List<ObjectKey> keys = command.objects().stream().map(object -> object.head().key()).toList();
        Map<ObjectKey, VersionRow> existing = VersionTable.findRows(tx.file(), keys).stream()
                .collect(Collectors.toMap(VersionRow::key, row -> row));
        VersionTable.verifyAbsent(tx.file(), keys.stream().filter(key -> !existing.containsKey(key)).toList());
        List<Outcome> outcomes = new ArrayList<>();
        try (var intents = new IntentTable.Writer(tx)) {
            for (ObjectCommand.PackedObject object : command.objects()) {
                Optional<VersionRow> former = Optional.ofNullable(existing.get(object.head().key()));
                outcomes.add(ObjectCommands.isConditionMet(object.condition(), former)
                        ? insertObject(tx.withImportTime(object.modified()), command, pack, object, former, intents)
                        : new Outcome.Refused(new Refusal.ConditionFailed()));
            }
        }
        pack.store(receipt.evidence(), receipt.entryCount(), command.filled(), receipt.compactionDue());
        BackupJournal.stopIfOutgrown(tx);
        return new Outcome.Each(outcomes);
    }

    public static Outcome apply(Transaction tx, ObjectCommand.ImportRemote command) {
        ObjectCommand.CommitObject commit = command.object().commit();
        DirectPack.Receipt receipt = command.pack();
        Optional<Refusal> ended = WriteTable.refuseCommit(WriteTable.state(tx.file(), commit.write()));
        if (ended.isPresent()) {
            return new Outcome.Refused(ended.get());
        }
        Optional<VersionRow> former = ObjectCommands.findCurrentRow(tx, commit.head().key());
        PackCommit pack = beginCommit(tx, receipt).orElse(null);
        if (pack == null || !ObjectCommands.isConditionMet(commit.condition(), former)) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        byte[] id = Ids.toBytes(commit.version());
        commit.metachunks().forEach(metachunk -> MetachunkTable.insert(tx, id, id, metachunk));
        if (!MetachunkTable.extentOf(tx.file(), id).isComplete(commit.head().storedSize())) {
            return new Outcome.Refused(new Refusal.WriteMismatch("some metachunks of the object were not staged"));
        }
        WriteTable.commit(tx, Ids.toBytes(commit.write()), 0);
        MetachunkTable.assignPack(tx, id, pack.id());
        long stored = MetachunkTable.packShareOf(tx.file(), id).bytes();
        pack.addVersion(new PackEntry(0, stored));
        pack.store(receipt.evidence(), 1, stored, receipt.compactionDue());
        Transaction dated = tx.withImportTime(command.object().modified());
        VersionRetirement.supersede(dated, commit.head().key(), former, commit.graces());
        List<byte[]> blocks = MetachunkTable.blockChecksumsOf(tx.file(), id);
        VersionRow row = VersionWriter.insertNew(dated, id, commit.head(), ObjectCommands.digestOfBlocks(blocks),
                blocks.size(), command.object().lastRead(), Optional.of(movementOf(receipt)));
        ChangeTable.recordChange(dated, Change.Kind.PUT, row, former);
        try (var intents = new IntentTable.Writer(tx)) {
            return recordMove(dated, command.container(), receipt, row, intents);
        }
    }

    /** A retention must reach the target before the local copy may go, and only a release ensures that. */
    private static Optional<PackCommit> beginCommit(Transaction tx, DirectPack.Receipt receipt) {
        return PackCommit.begin(tx, receipt.garbageNote(), receipt.remote())
                .filter(_ -> VersionLock.ofNew(tx, ObjectLock.NONE).terms().equals(ObjectLock.NONE));
    }

    private static Outcome insertObject(Transaction tx, ObjectCommand.ImportPack command, PackCommit pack,
            ObjectCommand.PackedObject object, Optional<VersionRow> former, IntentTable.Writer intents) {
        byte[] id = Ids.toBytes(object.version());
        byte[] blocks = object.blocks().bytes();
        new MetachunkRow(id, 0, 0, object.head().storedSize(), new byte[0], null,
                new MetachunkRow.PackLocation(pack.id(), object.entry()), blocks, null, null).insert(tx);
        pack.addVersion(object.entry());
        VersionRetirement.supersede(tx, object.head().key(), former, command.graces());
        VersionRow row = VersionWriter.insertNew(tx, id, object.head(), ObjectCommands.digestOfBlocks(List.of(blocks)),
                1,
                object.lastRead(), Optional.of(movementOf(command.pack())));
        ChangeTable.recordChange(tx, Change.Kind.PUT, row, former);
        return recordMove(tx, command.container(), command.pack(), row, intents);
    }

    private static Outcome recordMove(Transaction tx, ContainerRef container, DirectPack.Receipt receipt,
            VersionRow row,
            IntentTable.Writer intents) {
        VersionId version = row.version();
        var intent = new Intent(new IntentId(version.value()), container,
                new Generation(row.key(), version, row.size(), row.digest()), receipt.cause(), movementOf(receipt),
                tx.instant(), new TransitionState.Released(receipt.remote(), receipt.evidence()));
        intents.insert(intent);
        ChangeTable.recordChange(Relocation.withOriginOf(tx, intent), Change.Kind.TIERED, row);
        return new Outcome.Written(version, tx.date(), tx.publicId(version));
    }

    private static Movement.Tier movementOf(DirectPack.Receipt receipt) {
        return new Movement.Tier(receipt.remote().target(), receipt.remote().fingerprint(), receipt.storageClass(),
                Duration.ZERO);
    }
}
