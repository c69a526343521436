package io.spillway.format1;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.FileCommand.CreateFile;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.restore.ContainerImport;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

import static io.spillway.format1.RowAction.forEach;

/**
 * Imports a container file of format 1. Uncommitted moves and recalls are dropped, and a remote key that such a move
 * may have written becomes garbage.
 */
final class ContainerReader {
    /**
     * Format 1 knew a remote object by its SHA-256. Nothing reads the CRC-32C of a pack that is stored and verified.
     */
    private static final String NO_CRC32C = "00000000";
    /** The write states, indexed by their stored numbers. */
    private static final List<WriteState> WRITE_STATES = List.of(WriteState.OPEN, WriteState.COMMITTED,
            WriteState.ABANDONED);

    private final Database old;
    private final ContainerRef container;
    private final ContainerImport into;

    private ContainerReader(Database old, ContainerRef container, ContainerImport into) {
        this.old = old;
        this.container = container;
        this.into = into;
    }

    // The CBOR of format 1, as far as it is needed; other fields are ignored.

    record OldExtras(ObjectAttributes attributes, List<Checksum> checksums, List<Long> partSizes) {}

    record OldUpload(ObjectKey key, ObjectAttributes attributes, Optional<Checksum.ChecksumAlgorithm> checksum,
            Checksum.Kind kind, StoragePolicyName storagePolicy, WriteCondition condition) {}

    record OldIntent(IntentId id, Intent.Cause cause, OldMovement movement, Instant planned, OldState state) {}

    /** A recall has none of these fields. */
    record OldMovement(String target, String fingerprint, String storageClass, Duration keepLocal) {}

    /** An upload has an attempt, a committed move has evidence and a release date, and a released one only evidence. */
    record OldState(Optional<Attempt> attempt, Optional<String> uploadId, Optional<Evidence> evidence,
            Optional<Instant> releaseDue) {}

    static ContainerImport.Imported importTo(Path path, ContainerImport.Use use, Database old, ContainerRef container,
            ClusterId site, Instant now) {
        ContainerImport.Source source = old
                .queryFirst("SELECT account, name, state, log_time, last_change FROM container WHERE ref=?",
                        row -> new ContainerImport.Source(new CreateFile(container, new AccountName(row.text(1)),
                                new ContainerName(row.text(2)), site), !row.text(3).equals("OPEN"), time(row, 4),
                                row.number(5)),
                        container.value())
                .orElseThrow(() -> new DamagedFileException(old.file() + " is not the file of container " + container));
        return ContainerImport.create(path, use, source, now,
                into -> new ContainerReader(old, container, into).read());
    }

    private void read() {
        forEach(old, "SELECT id, state, live, time FROM write", row -> into.addWrite(new WriteId(hex(row, 1)),
                WRITE_STATES.get(row.integer(2)), row.number(3), time(row, 4)));
        forEach(old,
                "SELECT owner, write, idx, position, length, blocks, inline IS NOT NULL, inline, local, remote"
                        + " FROM metachunk",
                this::importMetachunk);
        forEach(old, "SELECT due, write, note FROM garbage ORDER BY id", this::importGarbage);
        forEach(old, "SELECT id, head, begun, completed FROM upload", this::importUpload);
        forEach(old, "SELECT upload, write, number, size, etag, checksums, modified FROM part", this::importPart);
        forEach(old, """
                SELECT version, key, size, etag, policy, created, modified, last_read, attributes.value, remote.object
                FROM version LEFT JOIN attributes USING (version) LEFT JOIN remote USING \
                (version)""", this::importVersion);
        forEach(old, "SELECT body FROM intent WHERE open=1", this::importAttempt);
    }

    private void importMetachunk(Row row) throws SQLException {
        Location location;
        if (row.integer(7) == 1) {
            location = new Location.Inline(new InlineBytes(row.bytes(8)));
        } else if (row.bytesOrNull(9) != null) {
            location = new Location.Local(Cbor.decodeList(row.bytes(9), ChunkReplica.class));
        } else {
            location = new Location.Remote(Cbor.decode(row.bytes(10), RemoteCopy.class));
        }
        into.addMetachunk(new WriteId(hex(row, 1)), new WriteId(hex(row, 2)),
                new Metachunk(row.integer(3), row.number(4), row.number(5), new BlockCrcs(row.bytes(6)), location));
    }

    private void importGarbage(Row row) throws SQLException {
        switch (Cbor.decode(row.bytes(3), GarbageNote.class)) {
            case GarbageNote.LocalChunks chunks -> into.addGarbageChunks(new WriteId(hex(row, 2)), chunks.replicas());
            case GarbageNote.RemoteBytes bytes -> into.addGarbageObject(withCrc(bytes.remote()), time(row, 1));
            case GarbageNote.RemoteAttempt attempt -> into.addGarbageAttempt(attempt.target(), attempt.fingerprint(),
                    attempt.bucket(), attempt.remoteKey(), attempt.uploadId());
            case GarbageNote other ->
                throw new DamagedFileException(old.file() + " holds a note that format 1 did not have: " + other);
        }
    }

    private void importUpload(Row row) throws SQLException {
        OldUpload head = Cbor.decode(row.bytes(2), OldUpload.class);
        into.addUpload(new UploadEntry(new UploadId(hex(row, 1)),
                new UploadHead(head.key(), head.attributes(), Tags.NONE, head.checksum(), head.kind(),
                        head.storagePolicy(), head.condition()),
                time(row, 3),
                Optional.ofNullable(row.bytesOrNull(4)).map(HexFormat.of()::formatHex).map(VersionId::new)));
    }

    private void importPart(Row row) throws SQLException {
        into.addPart(
                new CommitPart(container, new UploadId(hex(row, 1)), new WriteId(hex(row, 2)), row.integer(3),
                        row.number(4), row.text(5), Cbor.decodeList(row.bytes(6), Checksum.class), List.of()),
                time(row, 7));
    }

    private void importVersion(Row row) throws SQLException {
        byte[] id = row.bytes(1);
        OldExtras extras = Optional.ofNullable(row.bytesOrNull(9)).map(value -> Cbor.decode(value, OldExtras.class))
                .orElse(new OldExtras(ObjectAttributes.NONE, List.of(), List.of()));
        ObjectHead head = new ObjectHead(ObjectKey.fromUtf8(row.bytes(2)), row.number(3), row.text(4),
                extras.attributes(), extras.checksums(), new StoragePolicyName(row.text(5)), extras.partSizes());
        into.addVersion(new VersionId(hex(row, 1)), head, time(row, 6), time(row, 7),
                Optional.ofNullable(row.numberOrNull(8)).map(Instant::ofEpochMilli),
                Optional.ofNullable(row.bytesOrNull(10))
                        .map(remote -> readTieredState(id, Cbor.decode(remote, RemoteObject.class))));
    }

    /** Each tiered version had a pack of its own, and kept the intent that moved it. */
    private ContainerImport.Tiered readTieredState(byte[] version, RemoteObject remote) {
        OldIntent move = old
                .queryAll("SELECT body FROM intent WHERE version=? ORDER BY open DESC, planned DESC",
                        row -> Cbor.decode(row.bytes(1), OldIntent.class), version)
                .stream()
                .filter(intent -> intent.state().attempt().isEmpty() && intent.state().evidence().isPresent())
                .findFirst()
                .orElseThrow(() -> new DamagedFileException(
                        old.file() + " does not say how " + remote.key() + " was verified"));
        List<PackEntry> places = old.queryAll("SELECT remote, length FROM metachunk WHERE owner=? ORDER BY idx",
                row -> new PackEntry(Cbor.decode(row.bytes(1), RemoteCopy.class).offset(), row.number(2)), version);
        OldMovement tier = move.movement();
        return new ContainerImport.Tiered(move.id(), move.cause(),
                new Movement.Tier(remote.target(), tier.fingerprint(), tier.storageClass(), tier.keepLocal()),
                move.planned(), withCrc(remote), places, move.state().evidence().orElseThrow(),
                move.state().releaseDue());
    }

    private void importAttempt(Row row) throws SQLException {
        OldIntent intent = Cbor.decode(row.bytes(1), OldIntent.class);
        intent.state().attempt().ifPresent(attempt -> into.addGarbageAttempt(intent.movement().target(),
                intent.movement().fingerprint(), attempt.bucket(), attempt.remoteKey(), intent.state().uploadId()));
    }

    private static RemoteObject withCrc(RemoteObject remote) {
        return new RemoteObject(remote.target(), remote.fingerprint(), remote.bucket(), remote.key(), remote.version(),
                remote.etag(), remote.length(), NO_CRC32C);
    }

    private static String hex(Row row, int column) throws SQLException {
        return HexFormat.of().formatHex(row.bytes(column));
    }

    private static Instant time(Row row, int column) throws SQLException {
        return Instant.ofEpochMilli(row.number(column));
    }
}
