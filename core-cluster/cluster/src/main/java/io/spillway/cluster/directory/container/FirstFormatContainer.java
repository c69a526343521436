package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.CreateFile;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.raft.LogPosition;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FirstFormatFile;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * Writes a container's file of data format 1 again in today's. Chunk files and remote objects stay where they are. Moves and recalls
 * that had not been committed are dropped, to be planned again; a key that such a move may have written becomes a garbage note.
 */
public final class FirstFormatContainer {
    /** Format 1 knew a remote object by its SHA-256. Nothing reads the CRC-32C of a pack that is stored and verified. */
    private static final String NO_CRC32C = "00000000";

    private final Database old;
    private final Transaction tx;

    private FirstFormatContainer(Database old, Transaction tx) {
        this.old = old;
        this.tx = tx;
    }

    /** What the namespace and the work index need to know of a converted file. */
    public record Converted(ContainerRef ref, AccountName account, ContainerWork work, Usage usage, long time) {}

    // The CBOR of format 1, as far as it is needed; other fields are passed over.

    record OldCopy(long offset) {}

    record OldUpload(ObjectKey key, ObjectAttributes attributes, Optional<Checksum.ChecksumAlgorithm> checksum,
            Checksum.Kind kind, StoragePolicyName storagePolicy, WriteCondition condition) {}

    record OldIntent(IntentId id, Intent.Cause cause, OldMovement movement, Instant planned, OldState state) {}

    /** A recall has none of them. */
    record OldMovement(Optional<String> target, String fingerprint, String storageClass, Duration keepLocal) {}

    /** An upload has an attempt; a committed move has none, and a date; a released one has the evidence alone. */
    record OldState(Optional<Attempt> attempt, Optional<String> uploadId, Optional<Evidence> evidence,
            Optional<Instant> releaseDue) {}

    /** The last entry of the old log that a file has applied. */
    public static long appliedIndex(Path from) {
        try (Database old = FirstFormatFile.open(from, ContainerSchema.FORMAT)) {
            return old.one("SELECT applied_index FROM container", row -> row.number(1)).orElseThrow();
        }
    }

    /**
     * Makes the new file, whole or not at all, for a log that begins again.
     *
     * @param backup whether it is a copy from a target, and so is to lack what copies lack
     */
    public static Converted convert(Path from, Path to, ClusterId site, Instant now, boolean backup) {
        List<Converted> converted = new ArrayList<>();
        try (Database old = FirstFormatFile.open(from, ContainerSchema.FORMAT)) {
            Database.create(to, ContainerSchema.FORMAT, file -> {
                ContainerSchema.FORMAT.migrate(file, FormatLevel.V24);
                Header header = header(old, file, site);
                new FirstFormatContainer(old, new Transaction(file, header, Math.max(header.time, now.toEpochMilli())))
                        .copy();
                header.counted = header.lastChange;
                header.store(file);
                if (backup) {
                    file.execute("DROP INDEX version_created");
                }
                converted.add(new Converted(header.ref, header.account, ContainerFile.work(file, header, false),
                        header.usage(), header.time));
            });
        }
        return converted.getFirst();
    }

    private static Header header(Database old, Database file, ClusterId site) {
        return old.one("SELECT ref, account, name, log_time, state, last_change, last_note FROM container", row -> {
            Header.insert(file, new CreateFile(new ContainerRef(row.text(1)), new AccountName(row.text(2)),
                    new ContainerName(row.text(3)), site), LogPosition.START, row.number(4));
            Header header = Header.load(file);
            header.state = Header.State.valueOf(row.text(5));
            header.lastChange = row.number(6);
            header.lastNote = row.number(7);
            return header;
        }).orElseThrow(() -> new DamagedFileException(old.file() + " has lost the row about itself"));
    }

    private void copy() {
        old.each("SELECT id, state, live, time FROM write", row -> tx.file().updateChecked(
                "INSERT INTO write VALUES (?,?,?,?,?)", row.bytes(1), row.number(2), row.number(3), row.number(4)));
        old.each(
                "SELECT owner, idx, position, length, write, local, remote, blocks, inline, inline IS NOT NULL FROM metachunk",
                this::metachunk);
        old.each("SELECT due, write, note FROM garbage ORDER BY id", this::garbage);
        old.each("SELECT id, key, begun, head, completed, completed_at FROM upload", this::upload);
        old.each("SELECT upload, number, write, size, etag, modified, metachunks, checksums FROM part", this::part);
        old.each(
                """
                        SELECT v.key, v.version, size, etag, created, modified, policy, placement, target, class, metachunks, last_read,
                          a.value, r.object
                        FROM version v LEFT JOIN attributes a ON a.version=v.version LEFT JOIN remote r ON r.version=v.version""",
                this::version);
        old.each("SELECT body FROM intent WHERE open=1", this::attempt);
    }

    private boolean metachunk(Row row) throws SQLException {
        Long body = null;
        if (row.integer(10) == 1) {
            body = ++tx.header().lastBody;
            tx.file().update("INSERT INTO body VALUES (?,coalesce(?,x''))", body, row.bytesOrNull(9));
        }
        new MetachunkTable.Stored(row.bytes(1), row.integer(2), row.number(3), row.number(4), row.bytes(5),
                row.bytesOrNull(6), null, row.bytes(8), body, null).insert(tx);
        return true;
    }

    private boolean garbage(Row row) throws SQLException {
        switch (Cbor.decode(row.bytes(3), GarbageNote.class)) {
            case GarbageNote.LocalChunks chunks -> GarbageTable.noteChunks(tx, chunks.replicas(), row.bytes(2));
            case GarbageNote.RemoteBytes bytes -> GarbageTable.noteAlone(tx, withCrc(bytes.remote()), row.number(1));
            case GarbageNote.RemoteAttempt attempt -> noteAttempt(attempt.target(), attempt.fingerprint(),
                    attempt.bucket(), attempt.remoteKey(), attempt.uploadId());
            case GarbageNote other ->
                throw new DamagedFileException(old.file() + " holds a note that format 1 did not have: " + other);
        }
        return true;
    }

    /** Due now, which is after the backup was made: so a restore forgets the note, since the lost node may have committed the key. */
    private void noteAttempt(String target, String fingerprint, String bucket, String key, Optional<String> uploadId) {
        GarbageTable.insert(tx,
                new GarbageNote.RemoteAttempt(GarbageTable.next(tx), tx.instant().plusMillis(1), target, fingerprint,
                        bucket, key, Optional.empty(), uploadId, Optional.empty(), Optional.empty()),
                null, null);
    }

    private static RemoteObject withCrc(RemoteObject remote) {
        return new RemoteObject(remote.target(), remote.fingerprint(), remote.bucket(), remote.key(), remote.version(),
                remote.etag(), remote.length(), NO_CRC32C);
    }

    private int upload(Row row) throws SQLException {
        OldUpload head = Cbor.decode(row.bytes(4), OldUpload.class);
        byte[] completed = row.bytesOrNull(5);
        tx.header().openUploads += completed == null ? 1 : 0;
        return tx.file().updateChecked("INSERT INTO upload VALUES (?,?,?,?,?,?,?)", row.bytes(1), row.bytes(2),
                row.number(3),
                Cbor.encode(new UploadHead(head.key(), head.attributes(), Tags.NONE, head.checksum(), head.kind(),
                        head.storagePolicy(), head.condition())),
                completed, row.numberOrNull(6));
    }

    private int part(Row row) throws SQLException {
        tx.header().partBytes += row.number(4);
        return tx.file().updateChecked("INSERT INTO part VALUES (?,?,?,?,?,?,?,?,?)", row.bytes(1), row.number(2),
                row.bytes(3), row.number(4), row.text(5), row.number(6), row.number(7), row.bytes(8));
    }

    private boolean version(Row row) throws SQLException {
        byte[] id = row.bytes(2);
        byte[] attributes = row.bytesOrNull(13);
        if (attributes != null) {
            tx.file().update("INSERT INTO attributes VALUES (?,?)", id, attributes);
        }
        VersionRow version = new VersionRow(row.bytes(1), id, row.number(3), row.number(5), row.numberOrNull(12), null,
                tx.now(),
                new VersionRow.Value(row.text(4), row.text(7),
                        ObjectCommands.digest(MetachunkTable.blocks(tx.file(), id)),
                        row.integer(11), ++tx.header().lastChange, false, row.number(6),
                        attributes == null ? 0 : tx.file().checksumOf(attributes),
                        VersionRow.Placement.valueOf(row.text(8)),
                        row.textOrNull(9), row.textOrNull(10), VersionLock.NONE, Tags.NONE),
                VersionRow.Shelf.CURRENT);
        version.insert(tx);
        byte[] remote = row.bytesOrNull(14);
        if (remote != null) {
            point(version, withCrc(Cbor.decode(remote, RemoteObject.class)));
        }
        return true;
    }

    /** Each version had a pack of its own, and kept the intent that brought it there. */
    private void point(VersionRow version, RemoteObject remote) {
        OldIntent move = old.all("SELECT body FROM intent WHERE version=? ORDER BY planned DESC",
                row -> Cbor.decode(row.bytes(1), OldIntent.class), version.raw()).stream()
                .filter(intent -> intent.state().attempt().isEmpty() && intent.state().evidence().isPresent())
                .findFirst()
                .orElseThrow(() -> new DamagedFileException(
                        old.file() + " does not say how " + version.key() + " was verified"));
        Evidence evidence = move.state().evidence().orElseThrow();
        List<PackEntry> places = old.all("SELECT remote, length FROM metachunk WHERE owner=? ORDER BY idx",
                row -> new PackEntry(Cbor.decode(row.bytes(1), OldCopy.class).offset(), row.number(2)), version.raw());
        MetachunkTable.setRemote(tx, version.raw(), PackTable.point(tx, remote, evidence, PackTable.Share.of(places)),
                places);

        OldMovement tier = move.movement();
        Intent intent = new Intent(move.id(), tx.header().ref,
                new Generation(version.key(), version.version(), version.size(), version.digest()), move.cause(),
                new Movement.Tier(remote.target(), tier.fingerprint(), tier.storageClass(), tier.keepLocal()),
                move.planned(),
                move.state().releaseDue()
                        .<TransitionState>map(due -> new TransitionState.Committed(remote, evidence, due))
                        .orElse(new TransitionState.Released(remote, evidence)));
        try (IntentTable.Writer intents = new IntentTable.Writer(tx)) {
            intents.insert(intent);
            // Local bytes go only after a backup in today's format knows the pointer.
            intents.commit(intents.stored(intent.id()).orElseThrow(), intent, version.value().stamp());
        }
    }

    private boolean attempt(Row row) throws SQLException {
        OldIntent intent = Cbor.decode(row.bytes(1), OldIntent.class);
        intent.state().attempt().ifPresent(attempt -> noteAttempt(intent.movement().target().orElseThrow(),
                intent.movement().fingerprint(), attempt.bucket(), attempt.remoteKey(), intent.state().uploadId()));
        return true;
    }
}
