package io.spillway.cluster.directory.container.object;

import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.AbandonWrite;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.ReplaceAttributes;
import io.spillway.cluster.directory.ObjectCommand.TagObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.MetachunkTable.Extent;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;

/** Commits, deletes and changes of attributes. */
public final class ObjectCommands {
    private ObjectCommands() {}

    public static Outcome commit(Transaction tx, CommitObject command) {
        WriteState state = WriteTable.state(tx.file(), command.write());
        Optional<Refusal> refusal = WriteTable.refuseCommit(state);
        if (refusal.isPresent()) {
            return new Outcome.Refused(refusal.get());
        }
        Optional<VersionRow> current = command.condition() instanceof WriteCondition.Always
                ? VersionTable.findRow(tx.file(), command.head().key(), null)
                : findCurrentRow(tx, command.head().key());
        return commit(tx, command, state, current, Optional.empty());
    }

    private static Outcome commit(Transaction tx, CommitObject command, WriteState state,
            Optional<VersionRow> current, Optional<Instant> lastRead) {
        if (!isConditionMet(command.condition(), current)) {
            return new Outcome.Refused(conditionRefusal(current));
        }
        Optional<Refusal> unlockable = VersionLock.findRefusal(tx, command.head().lock());
        if (unlockable.isPresent()) {
            return new Outcome.Refused(unlockable.get());
        }
        byte[] write = Ids.toBytes(command.write());
        byte[] version = Ids.toBytes(command.version());
        // Only a write that was begun can have staged metachunks; the others are spared the queries.
        boolean staged = state == WriteState.OPEN;
        if (staged && !command.version().value().equals(command.write().value())) {
            MetachunkTable.changeOwner(tx, write, version, 0, 0);
        }
        for (Metachunk metachunk : command.metachunks()) {
            MetachunkTable.insert(tx, version, write, metachunk);
        }
        Extent extent = staged ? MetachunkTable.extentOf(tx.file(), version) : Extent.of(command.metachunks());
        if (!extent.isComplete(command.head().storedSize())) {
            return new Outcome.Refused(new Refusal.WriteMismatch("the metachunks hold " + extent.bytes()
                    + " bytes of an object of " + command.head().storedSize()));
        }
        if (staged) {
            WriteTable.commit(tx, write, extent.inFiles());
        } else if (extent.inFiles() > 0) {
            WriteTable.commitNew(tx, write, extent.inFiles());
        }
        List<byte[]> blocks = staged
                ? MetachunkTable.blockChecksumsOf(tx.file(), version)
                : command.metachunks().stream().map(each -> each.blocks().bytes()).toList();
        putCurrent(tx, version, command.head(), blocks, current, command.graces(), lastRead);
        return new Outcome.Written(command.version(), tx.date(), tx.publicId(command.version()));
    }

    /**
     * Makes a version current, after its metachunks are stored.
     *
     * @param blocks the block checksums of each metachunk
     * @param former the previous current version
     */
    static void putCurrent(Transaction tx, byte[] version, ObjectHead head, List<byte[]> blocks,
            Optional<VersionRow> former, Graces graces, Optional<Instant> lastRead) {
        VersionRetirement.supersede(tx, head.key(), former, graces);
        ChangeTable.recordChange(tx, Change.Kind.PUT,
                VersionWriter.insertNew(tx, version, head, digestOfBlocks(blocks), blocks.size(), lastRead,
                        Optional.empty()),
                former);
    }

    public static byte[] digestOfBlocks(List<byte[]> blocks) {
        MessageDigest all = Digests.sha256();
        blocks.forEach(all::update);
        return all.digest();
    }

    public static Outcome delete(Transaction tx, DeleteObject command) {
        if (command.condition() instanceof WriteCondition.IfVersioned && tx.header().versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        Optional<VersionRow> current = findCurrentRow(tx, command.key());
        Optional<VersionRow> target = command.version().isEmpty()
                ? current
                : VersionTable.findRow(tx.file(), command.key(), command.version().get());
        if (!isConditionMet(command.condition(), target)) {
            return new Outcome.Refused(conditionRefusal(target));
        }
        if (command.version().isEmpty() && tx.header().versioning != Versioning.OFF) {
            VersionRetirement.supersede(tx, command.key(), current, command.graces());
            VersionRow marker = VersionWriter.addDeleteMarker(tx, command.key(), command.marker());
            ChangeTable.recordChange(tx, Change.Kind.MARKER, marker, current);
            return new Outcome.Marked(marker.publicId());
        }
        Optional<Refusal> locked = target.flatMap(found -> found.value().lock().findRefusal(tx, command.bypass()));
        if (locked.isPresent()) {
            return new Outcome.Refused(locked.get());
        }
        target.ifPresent(found -> {
            VersionRetirement.moveToHistoryOrRemove(tx, found, command.graces());
            if (found.isCurrent() || current.isEmpty()) {
                VersionWriter.promoteLatest(tx, found.key());
            }
            ChangeTable.recordChange(tx, Change.Kind.DELETE, found);
        });
        if (target.isEmpty() && command.version().isEmpty()) {
            ChangeTable.logMissedDelete(tx, command.key(), command.marker());
        }
        return new Outcome.Deleted(target.map(VersionRow::version), target.filter(VersionRow::isMarker).isPresent());
    }

    public static Outcome encrypt(Transaction tx, ObjectCommand.EncryptObject command) {
        ObjectHead head = command.commit().head();
        ObjectHead plain = head.withKeyAndAttributes(head.key(), Envelope.replace(head.attributes(), Optional.empty()));
        Optional<VersionRow> found = findCurrentRow(tx, head.key())
                .filter(row -> row.version().equals(command.expected())
                        && !row.value().named() && (row.value().placement() == VersionRow.Placement.LOCAL
                                || hasProtectionCopy(tx, row))
                        && AttributeTable.loadVersion(tx.file(), row).head().equals(plain));
        if (found.isEmpty() || tx.header().versioning == Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        VersionRow old = found.get();
        Outcome outcome = HistoryLog.rewriteVersion(tx, old, command.commit().version(),
                () -> commit(tx.withImportTime(old.modified()), command.commit()));
        if (outcome instanceof Outcome.Written) {
            VersionRow made = findCurrentRow(tx, head.key()).orElseThrow();
            Long lastRead = old.lastRead() == null ? null : Math.max(old.lastRead(), made.created());
            new VersionRow(made.keyBytes(), made.rawId(), made.size(), made.created(), lastRead, old.exemptUntil(),
                    tx.now(),
                    made.value(), made.table()).update(tx);
        }
        return outcome;
    }

    private static boolean hasProtectionCopy(Transaction tx, VersionRow row) {
        return ProtectionRow.of(tx).exists() && row.value().placement() == VersionRow.Placement.BOTH
                && !IntentTable.hasOpen(tx.file(), row.version());
    }

    public static Outcome importObject(Transaction tx, ObjectCommand.ImportObject command) {
        Outcome outcome = commit(tx.withImportTime(command.modified()), command.commit());
        if (outcome instanceof Outcome.Written && command.lastRead().isPresent()) {
            VersionRow made = findCurrentRow(tx, command.commit().head().key()).orElseThrow();
            made.withLastRead(tx, Math.max(command.lastRead().get().toEpochMilli(), made.created())).update(tx);
        }
        return outcome;
    }

    /** No savepoint undoes a single object, so each refusal comes before the object's first row is written. */
    public static Outcome importObjects(Transaction tx, ObjectCommand.ImportObjects command) {
        List<ObjectKey> keys = command.objects().stream().map(object -> object.commit().head().key()).toList();
        Map<ObjectKey, VersionRow> current = new HashMap<>();
        VersionTable.findRows(tx.file(), keys).forEach(row -> current.put(row.key(), row));
        VersionTable.verifyAbsent(tx.file(), keys.stream().filter(key -> !current.containsKey(key)).toList());
        var writes = WriteTable.states(tx.file(),
                command.objects().stream().map(object -> object.commit().write()).toList());
        List<Outcome> outcomes = new ArrayList<>();
        for (ObjectCommand.ImportObject object : command.objects()) {
            CommitObject commit = object.commit();
            WriteState state = writes.getOrDefault(commit.write(), WriteState.UNKNOWN);
            if (state == WriteState.UNKNOWN && Extent.of(commit.metachunks()).isComplete(commit.head().storedSize())) {
                outcomes.add(commit(tx.withImportTime(object.modified()), commit, state,
                        Optional.ofNullable(current.get(commit.head().key())), object.lastRead()));
            } else {
                outcomes.add(new Outcome.Refused(WriteTable.refuseCommit(state)
                        .orElse(new Refusal.WriteMismatch("an object of a batch must bring all its metachunks"))));
            }
        }
        return new Outcome.Each(outcomes);
    }

    public static Outcome importMarker(Transaction tx, ObjectCommand.ImportMarker command) {
        if (tx.header().versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.WrongVersioning(
                    "bucket " + tx.header().name + " takes delete markers only with versioning enabled"));
        }
        return delete(tx.withImportTime(command.modified()), new DeleteObject(command.container(), command.key(),
                Optional.empty(), command.condition(), command.marker(), command.graces()));
    }

    /** Replaces attributes in place. The version keeps its ID, because its data and locations are unchanged. */
    public static Outcome replaceAttributes(Transaction tx, ReplaceAttributes command) {
        Optional<VersionRow> current = findCurrentRow(tx, command.key());
        if (!isConditionMet(command.condition(), current)) {
            return new Outcome.Refused(conditionRefusal(current));
        }
        if (current.isEmpty()) {
            // The expected version may be noncurrent, in which case the caller can copy it to a new version.
            return new Outcome.Refused(
                    tx.header().versioning == Versioning.OFF ? new Refusal.NoSuchKey() : new Refusal.VersionStays());
        }
        if (isImmutable(tx, current.get()) || !current.get().version().equals(command.expected())) {
            return new Outcome.Refused(new Refusal.VersionStays());
        }
        ObjectVersion expected = VersionTable.findCurrent(tx.file(), command.key()).orElseThrow();
        HistoryLog.beforeEdit(tx, current.get());
        VersionGaps.noteEdited(tx, current.get());
        VersionWriter.replaceAttributes(tx, current.get(), expected, command.attributes(), command.tags());
        ChangeTable.recordChange(tx, Change.Kind.ATTRIBUTES, current.get());
        return new Outcome.Written(command.expected(), tx.date(), tx.publicId(command.expected()));
    }

    /** Whether versioning protects the current version from a write to its key. */
    private static boolean isImmutable(Transaction tx, VersionRow current) {
        return switch (tx.header().versioning) {
            case OFF -> false;
            case ENABLED -> true;
            case SUSPENDED -> current.value().named();
        };
    }

    public static Outcome updateAttributes(Transaction tx, ObjectCommand.UpdateAttributes command) {
        Optional<VersionRow> current = findCurrentRow(tx, command.key()).filter(row -> row.hasId(command.version())
                && AttributeTable.loadVersion(tx.file(), row).head().attributes().equals(command.expected()));
        if (current.isEmpty()) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        if (isImmutable(tx, current.get())) {
            return new Outcome.Refused(new Refusal.VersionStays());
        }
        HistoryLog.beforeEdit(tx, current.get());
        VersionGaps.noteEdited(tx, current.get());
        VersionWriter.editAttributes(tx, current.get(), _ -> command.attributes());
        FileTimeTable.reindex(tx, current.get(), command.attributes());
        ChangeTable.recordChange(tx, Change.Kind.ATTRIBUTES, current.get());
        return new Outcome.Done();
    }

    /** Replaces a version's tags. A move in progress is unaffected. */
    public static Outcome replaceTags(Transaction tx, TagObject command) {
        Optional<VersionRow> version = VersionTable.findRow(tx.file(), command.key(), command.version().orElse(null));
        if (version.filter(found -> !found.isMarker()).isEmpty()) {
            VersionTable.verifyAbsent(tx.file(), command.key().utf8());
            return new Outcome.Refused(
                    command.version().isPresent() ? new Refusal.NoSuchVersion() : new Refusal.NoSuchKey());
        }
        HistoryLog.beforeEdit(tx, version.get());
        version.get().withValue(tx, version.get().value().withTags(command.tags())).update(tx);
        ChangeTable.recordChange(tx, command.tags().equals(Tags.NONE) ? Change.Kind.UNTAGGED : Change.Kind.TAGS,
                version.get());
        return new Outcome.Done();
    }

    public static Outcome setAcl(Transaction tx, ObjectCommand.SetObjectAcl command) {
        Optional<VersionRow> row = VersionTable.findRow(tx.file(), command.key(), command.version())
                .filter(found -> !found.isMarker());
        if (row.isEmpty()) {
            VersionTable.verifyAbsent(tx.file(), command.key().utf8());
            return new Outcome.Refused(new Refusal.NoSuchVersion());
        }
        if (command.expected().isPresent() && !command.expected()
                .equals(AttributeTable.loadVersion(tx.file(), row.get()).head().attributes().system(Acl.NAME))) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        VersionWriter.editAttributes(tx, row.get(), attributes -> attributes.withSystem(Acl.NAME, command.acl()));
        ChangeTable.recordChange(tx, Change.Kind.ACL, row.get());
        return new Outcome.Done();
    }

    /** It is logged like an ACL, so that a second site gets the attribute, and clients get no event. */
    public static Outcome noteChangeTime(Transaction tx, ObjectCommand.NoteChangeTime command) {
        VersionTable.findRow(tx.file(), command.key(), command.version()).filter(row -> !row.isMarker())
                .ifPresent(row -> {
                    VersionWriter.editAttributes(tx, row, attributes -> attributes
                            .withSystem(ImportedAttributes.CHANGE_TIME, Optional.of(command.time())));
                    ChangeTable.recordChange(tx, Change.Kind.ACL, row);
                });
        return new Outcome.Done();
    }

    /** Returns the refusal for a failed condition, which is NoSuchKey if the object is missing, as in S3. */
    static Refusal conditionRefusal(Optional<VersionRow> current) {
        return current.isPresent() ? new Refusal.ConditionFailed() : new Refusal.NoSuchKey();
    }

    /** Finds the current version and, if there is none, verifies that damage is not hiding it. */
    public static Optional<VersionRow> findCurrentRow(Transaction tx, ObjectKey key) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), key, null);
        if (current.isEmpty()) {
            VersionTable.verifyAbsent(tx.file(), key.utf8());
        }
        return current;
    }

    public static boolean isConditionMet(WriteCondition condition, Optional<VersionRow> current) {
        return switch (condition) {
            case WriteCondition.Always _ -> true;
            case WriteCondition.IfAbsent _ -> current.isEmpty();
            case WriteCondition.IfPresent _ -> current.isPresent();
            case WriteCondition.IfVersion(var version) -> current.filter(found -> found.hasId(version)).isPresent();
            case WriteCondition.IfVersioned(WriteCondition other) -> isConditionMet(other, current);
            case WriteCondition.IfMatch(String etag) ->
                current.filter(found -> found.value().etag().equals(etag)).isPresent();
        };
    }

    public static Outcome abandonWrite(Transaction tx, AbandonWrite command) {
        WriteState state = WriteTable.state(tx.file(), command.write());
        if (state == WriteState.COMMITTED) {
            return new Outcome.Refused(new Refusal.WriteCommitted());
        }
        if (state == WriteState.UNKNOWN) {
            WriteTable.requireUnknown(tx.file(), Ids.toBytes(command.write()));
        }
        if (IntentTable.isRecalledBy(tx, command.write())) {
            return new Outcome.Refused(new Refusal.WriteMismatch("an open recall owns write " + command.write()));
        }
        WriteTable.abandon(tx, command.write());
        return new Outcome.Done();
    }
}
