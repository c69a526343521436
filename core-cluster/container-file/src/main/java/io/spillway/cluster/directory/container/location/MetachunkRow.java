package io.spillway.cluster.directory.container.location;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * A row of the metachunk table, as it is stored.
 *
 * @param body of a small object without chunk files
 * @param policy the storage policy that the chunk files have to follow; null for the one by which they were written
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and the arrays never leave this package
public record MetachunkRow(byte[] owner, int index, long position, long length, byte[] write, byte @Nullable [] local,
        @Nullable PackLocation remote, byte[] blocks, @Nullable Long body, @Nullable String policy) {
    private static final RowWrite INSERT = RowWrite.insertInto("INSERT", "metachunk", 13);
    private static final RowWrite UPDATE = RowWrite.update("metachunk",
            "owner idx position length write local pack place stored blocks body policy crc", "owner idx",
            "write local pack place stored body policy crc");

    static MetachunkRow read(Row row) throws SQLException {
        row.startChecksum();
        byte[] owner = row.bytes(1);
        int index = row.integer(2);
        long position = row.number(3);
        long length = row.number(4);
        byte[] write = row.bytes(5);
        byte[] local = row.bytesOrNull(6);
        Long pack = row.numberOrNull(7);
        Long place = row.numberOrNull(8);
        Long inPack = row.numberOrNull(9);
        MetachunkRow stored = new MetachunkRow(owner, index, position, length, write, local,
                pack == null || place == null || inPack == null
                        ? null
                        : new PackLocation(pack, new PackEntry(place, inPack)),
                row.bytes(10), row.numberOrNull(11), row.textOrNull(12));
        row.verifyChecksum("metachunk", 13);
        return stored;
    }

    public void insert(Transaction tx) {
        store(tx, INSERT);
        ReverseDirectoryTable.add(tx, this);
    }

    public void replace(Transaction tx, MetachunkRow former) {
        if (!Arrays.equals(local, former.local) || !Objects.equals(policy, former.policy)) {
            ReverseDirectoryTable.remove(tx, former);
            ReverseDirectoryTable.add(tx, this);
        }
        store(tx, UPDATE);
    }

    private void store(Transaction tx, RowWrite statement) {
        tx.file().writeChecked(statement, owner, index, position, length, write, local,
                remote == null ? null : Long.valueOf(remote.pack),
                remote == null ? null : Long.valueOf(remote.entry.offset()),
                remote == null ? null : Long.valueOf(remote.entry.length()),
                blocks, body, policy);
    }

    /** Returns this row with other locations. */
    MetachunkRow withLocations(byte @Nullable [] files, @Nullable PackLocation copy, @Nullable Long inline) {
        return new MetachunkRow(owner, index, position, length, write, files, copy, blocks, inline, policy);
    }

    /** Returns this row with other chunk files. */
    public MetachunkRow withReplicas(List<ChunkReplica> replicas) {
        return withLocations(Cbor.encodeList(replicas, ChunkReplica.class), remote, body);
    }

    /** Returns this row with another storage policy. */
    MetachunkRow withPolicy(String other) {
        return new MetachunkRow(owner, index, position, length, write, local, remote, blocks, body, other);
    }

    public List<ChunkReplica> replicas() {
        return local == null ? List.of() : Cbor.decodeList(local, ChunkReplica.class);
    }

    /**
     * Builds the metachunk with its location.
     *
     * @param bytes the inline data, which a backup may omit
     * @param object the remote object that holds its data
     */
    Metachunk toMetachunk(byte @Nullable [] bytes, @Nullable RemoteObject object) {
        Location.Near near = body == null
                ? local == null ? null : new Location.Local(replicas())
                : new Location.Inline(new InlineBytes(bytes == null ? new byte[0] : bytes));
        return new Metachunk(index, position, length, new BlockCrcs(blocks), location(near, object));
    }

    private Location location(Location.@Nullable Near near, @Nullable RemoteObject object) {
        if (remote == null || object == null) {
            return Objects.requireNonNull(near, "a metachunk must have a location");
        }
        RemoteCopy copy = new RemoteCopy(object.target(), object.fingerprint(), object.bucket(), object.key(),
                object.version(), object.etag(), remote.entry.offset(), length, remote.entry.length());
        return near == null ? new Location.Remote(copy) : new Location.Both(near, copy);
    }

    /** Where the bytes of a metachunk are in a pack. */
    public record PackLocation(long pack, PackEntry entry) {}
}
