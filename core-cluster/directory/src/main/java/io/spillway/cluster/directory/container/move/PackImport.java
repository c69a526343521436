package io.spillway.cluster.directory.container.move;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.backup.BackupJournal;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackCommit;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.ObjectCommands;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Applies {@link ObjectCommand.ImportPack}. It writes the rows that an import, a move and a release would leave. */
public final class PackImport {
    private PackImport() {}

    public static Outcome apply(Transaction tx, ObjectCommand.ImportPack command) {
        DirectPack.Receipt receipt = command.pack();
        PackCommit pack = PackCommit.begin(tx, receipt.garbageNote(), receipt.remote()).orElse(null);
        // A retention must reach the target before the local copy may go, and only a release ensures that.
        if (pack == null || !VersionLock.ofNew(tx, ObjectLock.NONE).terms().equals(ObjectLock.NONE)) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        List<ObjectKey> keys = command.objects().stream().map(object -> object.head().key()).toList();
        Set<ObjectKey> existing = VersionTable.findRows(tx.file(), keys).stream().map(VersionRow::key)
                .collect(Collectors.toSet());
        VersionTable.verifyAbsent(tx.file(), keys.stream().filter(key -> !existing.contains(key)).toList());
        List<Outcome> outcomes = new ArrayList<>();
        try (var intents = new IntentTable.Writer(tx)) {
            for (ObjectCommand.PackedObject object : command.objects()) {
                outcomes.add(existing.contains(object.head().key())
                        ? new Outcome.Refused(new Refusal.ConditionFailed())
                        : insertObject(tx.withImportTime(object.modified()), command, pack, object, intents));
            }
        }
        pack.store(receipt.evidence(), receipt.entryCount(), command.filled(), receipt.compactionDue());
        BackupJournal.stopIfOutgrown(tx);
        return new Outcome.Each(outcomes);
    }

    private static Outcome insertObject(Transaction tx, ObjectCommand.ImportPack command, PackCommit pack,
            ObjectCommand.PackedObject object, IntentTable.Writer intents) {
        DirectPack.Receipt receipt = command.pack();
        var movement = new Movement.Tier(receipt.remote().target(), receipt.remote().fingerprint(),
                receipt.storageClass(), Duration.ZERO);
        byte[] id = Ids.toBytes(object.version());
        byte[] blocks = object.blocks().bytes();
        new MetachunkTable.MetachunkRow(id, 0, 0, object.head().storedSize(), new byte[0], null,
                new MetachunkTable.PackLocation(pack.id(), object.entry()), blocks, null, null).insert(tx);
        pack.addVersion(object.entry());
        NoncurrentTable.supersede(tx, object.head().key(), Optional.empty(), command.graces());
        VersionRow row = VersionTable.insert(tx, id, object.head(), ObjectCommands.digestOfBlocks(List.of(blocks)), 1,
                object.lastRead(), Optional.of(movement));
        var intent = new Intent(new IntentId(object.version().value()), command.container(),
                new Generation(object.head().key(), object.version(), row.size(), row.digest()), receipt.cause(),
                movement, tx.instant(), new TransitionState.Released(receipt.remote(), receipt.evidence()));
        intents.insert(intent);
        tx.recordChange(Change.Kind.PUT, row);
        IntentCommands.withOriginOf(tx, intent).recordChange(Change.Kind.TIERED, row);
        return new Outcome.Written(object.version(), tx.date(), tx.publicId(object.version()));
    }
}
