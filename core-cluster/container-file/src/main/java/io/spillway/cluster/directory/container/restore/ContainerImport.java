package io.spillway.cluster.directory.container.restore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerWork;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.object.UploadTable;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.Extras;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.versioning.VersionWriter;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Bulk-loads the metadata of an unversioned container into a new file, offline. Ids and times are kept, and the chunk
 * files and remote objects that it names stay where they are. Callers pass domain values and know nothing of the
 * schema.
 */
public final class ContainerImport {
    private final Transaction tx;

    private ContainerImport(Transaction tx) {
        this.tx = tx;
    }

    /** What the file is for. A backup lacks the indexes that a restore builds. */
    public enum Use {
        LIVE, BACKUP
    }

    /**
     * The container itself.
     *
     * @param closed whether it was deleted, and only waits for its garbage to be collected
     * @param time of its last operation
     * @param lastChange position after which its change log continues
     */
    public record Source(CreateFile container, boolean closed, Instant time, long lastChange) {}

    /** What the namespace and the work index record of an imported file. */
    public record Imported(ContainerRef ref, AccountName account, ContainerWork work, Usage usage, Instant time) {}

    /**
     * The verified copy of a version in a target.
     *
     * @param places of the version's metachunks in the remote object
     * @param releaseDue when the local bytes may be released; empty if they have been
     */
    public record Tiered(IntentId intent, Intent.Cause cause, Movement.Tier movement, Instant planned,
            RemoteObject remote, List<PackEntry> places, Evidence evidence, Optional<Instant> releaseDue) {}

    /** Creates the file atomically, for a new log. */
    public static Imported create(Path path, Use use, Source source, Instant now,
            Consumer<ContainerImport> content) {
        List<Imported> imported = new ArrayList<>();
        Database.create(path, ContainerSchema.FORMAT, file -> {

            Header.insert(file, source.container(), LogPosition.START, source.time().toEpochMilli());
            Header header = Header.load(file);
            header.state = source.closed() ? Header.State.CLOSED : Header.State.OPEN;
            header.lastChange = source.lastChange();
            content.accept(
                    new ContainerImport(
                            new Transaction(file, header, Math.max(header.lastOperationMillis, now.toEpochMilli()))));
            header.lastCountedChange = header.lastChange;
            header.store(file);
            if (use == Use.BACKUP) {
                file.execute("DROP INDEX version_created");
            }
            imported.add(new Imported(header.ref, header.account, ContainerFile.readPendingWork(file, header, false),
                    header.usage(), source.time()));
        });
        return imported.getFirst();
    }

    /**
     * Adds a write. The orphan sweep deletes the chunk files of writes that the container does not know.
     *
     * @param live how many metachunks and garbage notes refer to its chunk files
     */
    public void addWrite(WriteId write, WriteState state, long live, Instant time) {
        WriteTable.insert(transactionAt(time), write, state, live);
    }

    /**
     * Adds a metachunk, before its version or part. Its remote location comes with the version.
     *
     * @param owner the id of its version, or of the write of a part or of an uncommitted object
     */
    public void addMetachunk(WriteId owner, WriteId write, Metachunk metachunk) {
        Location location = metachunk.location() instanceof Location.Both both ? both.near() : metachunk.location();
        Long body = null;
        if (location instanceof Location.Inline(InlineBytes bytes)) {
            body = ++tx.header().lastBody;
            tx.file().update("INSERT INTO body VALUES (?,coalesce(?,x''))", body, bytes.bytes());
        }
        byte[] replicas = location instanceof Location.Local local
                ? Cbor.encodeList(local.replicas(), ChunkReplica.class)
                : null;
        new MetachunkRow(Ids.toBytes(owner), metachunk.index(), metachunk.offset(), metachunk.length(),
                Ids.toBytes(write), replicas, null, metachunk.blocks().bytes(), body, null).insert(tx);
    }

    /** Adds the current version of a key. */
    public void addVersion(VersionId version, ObjectHead head, Instant created, Instant modified,
            Optional<Instant> lastRead, Optional<Tiered> tiered) {
        byte[] id = Ids.toBytes(version);
        var blocks = MetachunkTable.blockChecksumsOf(tx.file(), id);
        int extras = AttributeTable.storeExtras(tx, id,
                new Extras(head.attributes(), head.checksums(), head.partSizes()));
        Optional<Tiered> released = tiered.filter(copy -> copy.releaseDue().isEmpty());
        VersionRow.Placement placement = released.isPresent()
                ? VersionRow.Placement.REMOTE
                : tiered.isPresent() ? VersionRow.Placement.BOTH : VersionRow.Placement.LOCAL;
        var value = new VersionRow.Value(head.etag(), head.storagePolicy().value(),
                ObjectCommands.digestOfBlocks(blocks),
                blocks.size(), ++tx.header().lastChange, false, modified.toEpochMilli(), extras, placement,
                tiered.map(copy -> copy.remote().target()).orElse(null),
                released.map(copy -> copy.movement().storageClass()).orElse(null), VersionLock.NONE, head.tags());
        VersionRow row = new VersionRow(head.key().utf8(), id, head.size(), created.toEpochMilli(),
                lastRead.map(Instant::toEpochMilli).orElse(null), null, tx.now(), value, VersionRow.RowTable.CURRENT);
        VersionWriter.insert(tx, row);
        tiered.ifPresent(copy -> addRemoteLocation(row, copy));
    }

    private void addRemoteLocation(VersionRow version, Tiered copy) {
        MetachunkTable.setRemote(tx, version.rawId(),
                PackTable.addReference(tx, copy.remote(), copy.evidence(), PackTable.Share.of(copy.places())),
                copy.places());
        TransitionState state = copy.releaseDue()
                .<TransitionState>map(due -> new TransitionState.Committed(copy.remote(), copy.evidence(), due))
                .orElse(new TransitionState.Released(copy.remote(), copy.evidence()));
        Intent intent = new Intent(copy.intent(), tx.header().ref,
                new Generation(version.key(), version.version(), version.size(), version.digest()), copy.cause(),
                copy.movement(), copy.planned(), state);
        try (IntentTable.Writer intents = new IntentTable.Writer(tx)) {
            intents.insert(intent);
            // Local bytes are released only after a new backup holds the pointer.
            intents.commit(intents.load(intent.id()).orElseThrow(), intent, version.value().stamp());
        }
    }

    /** Adds an open multipart upload, or a completed one whose completion a client may still retry. */
    public void addUpload(UploadEntry upload) {
        if (upload.completed().isPresent()) {
            UploadTable.markCompleted(tx, upload, Ids.toBytes(upload.completed().get()));
        } else {
            UploadTable.insert(transactionAt(upload.begun()), upload.id(), upload.head());
            tx.header().openUploads++;
        }
    }

    /** Adds a part, which consists of the metachunks added under its write. */
    public void addPart(CommitPart part, Instant modified) {
        byte[] write = Ids.toBytes(part.write());
        UploadTable.insertPart(transactionAt(modified), part, write,
                MetachunkTable.blockChecksumsOf(tx.file(), write).size());
    }

    public void addGarbageChunks(WriteId write, List<ChunkReplica> replicas) {
        GarbageTable.noteChunks(tx, replicas, Ids.toBytes(write));
    }

    /** Notes a remote object that no version refers to. */
    public void addGarbageObject(RemoteObject remote, Instant due) {
        GarbageTable.noteUnsharedObject(tx, remote, due.toEpochMilli());
    }

    /** Notes a remote key that an uncommitted move may have written. */
    public void addGarbageAttempt(String target, String fingerprint, String bucket, String key,
            Optional<String> uploadId) {
        // Due after any backup was made, so a restore drops the note: the lost node may have committed the key.
        GarbageTable.insert(
                tx, new GarbageNote.RemoteAttempt(GarbageTable.allocateId(tx), tx.instant().plusMillis(1), target,
                        fingerprint, bucket, key, Optional.empty(), uploadId, Optional.empty(), Optional.empty()),
                null, null);
    }

    private Transaction transactionAt(Instant time) {
        return new Transaction(tx.file(), tx.header(), time.toEpochMilli());
    }
}
