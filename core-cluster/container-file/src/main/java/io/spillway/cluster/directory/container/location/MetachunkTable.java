package io.spillway.cluster.directory.container.location;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.location.MetachunkRow.PackLocation;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;

/**
 * Metachunks with their locations. The owner is a version, or the write of a part or of a long write that is not
 * committed yet; the write column says which write's chunk files the local replicas are.
 */
public final class MetachunkTable {
    private static final String COLUMNS = """
            SELECT m.owner, m.idx, m.position, m.length, m.write, m.local, m.pack, m.place, m.stored, m.blocks,
              m.body, m.policy, m.crc""";
    private static final String SELECT_SQL = COLUMNS + " FROM metachunk m ";
    private static final String SELECT_WITH_LOCATIONS = COLUMNS + ", b.bytes, " + PackTable.COLUMNS
            + " FROM metachunk m LEFT JOIN body b ON b.id=m.body LEFT JOIN pack p ON p.id=m.pack ";

    private static final HexFormat HEX = HexFormat.of();
    /** The placeholder for a pack ID that is not yet known. */
    private static final long UNASSIGNED_PACK = 0;
    private static final RowWrite INSERT_BODY = RowWrite.insertInto("INSERT", "body", 2);
    public static final RowWrite DELETE_BODY = RowWrite.delete("body", "id");

    private MetachunkTable() {}

    /**
     * Inserts a metachunk. {@link #setRemote} adds a remote location later. A replicated remote-only metachunk has no
     * pack until {@link #assignPack} assigns one.
     */
    public static void insert(Transaction tx, byte[] owner, byte[] write, Metachunk metachunk) {
        new MetachunkRow(owner, metachunk.index(), metachunk.offset(), metachunk.length(),
                metachunk.location() instanceof Location.Local ? write : new byte[0],
                metachunk.location() instanceof Location.Local(List<ChunkReplica> replicas) ? encode(replicas) : null,
                metachunk.location() instanceof Location.Remote(RemoteCopy copy)
                        ? new PackLocation(UNASSIGNED_PACK, new PackEntry(copy.offset(), copy.stored()))
                        : null,
                metachunk.blocks().bytes(),
                metachunk.location() instanceof Location.Inline(InlineBytes bytes) ? insertBody(tx, bytes) : null, null)
                .insert(tx);
    }

    /**
     * Inserts an inline body. Bodies have their own rowid table, because a WITHOUT ROWID row overflows at a quarter of
     * a page.
     */
    private static Long insertBody(Transaction tx, InlineBytes bytes) {
        long id = ++tx.header().lastBody;
        tx.file().write(INSERT_BODY, id, bytes.bytes());
        return id;
    }

    private static byte[] encode(List<ChunkReplica> replicas) {
        return Cbor.encodeList(replicas, ChunkReplica.class);
    }

    private static Metachunk read(Row row) throws SQLException {
        MetachunkRow stored = MetachunkRow.read(row);
        byte[] body = row.bytesOrNull(14);
        return stored.toMetachunk(body, stored.remote() == null ? null : PackTable.read(row, 15).object());
    }

    public static List<Metachunk> of(Database file, byte[] owner) {
        return file.queryAll(SELECT_WITH_LOCATIONS + "WHERE m.owner=? ORDER BY m.idx", MetachunkTable::read, owner);
    }

    /** Returns all metachunks of an owner, and reports damage unless there are exactly {@code count}. */
    public static List<Metachunk> requireAll(Database file, byte[] owner, int count) {
        List<Metachunk> all = of(file, owner);
        if (all.size() != count) {
            throw missingMetachunkError(file, count);
        }
        return all;
    }

    private static DamagedRowException missingMetachunkError(Database file, long index) {
        return new DamagedRowException(file.file() + " is damaged: metachunk " + index + " of an object is missing");
    }

    /** Returns the metachunk of each of these versions that has exactly one. Each pack's row is read once. */
    public static List<Optional<Metachunk>> singleMetachunks(Database file, List<VersionId> versions) {
        record WithBody(MetachunkRow row, Optional<byte[]> body) {}
        Map<VersionId, Optional<Metachunk>> found = new HashMap<>();
        Map<Long, RemoteObject> packs = new HashMap<>();
        for (WithBody each : file.allIn(
                COLUMNS + ", b.bytes FROM metachunk m LEFT JOIN body b ON b.id=m.body WHERE m.idx<2 AND m.owner IN",
                row -> new WithBody(MetachunkRow.read(row), Optional.ofNullable(row.bytesOrNull(14))),
                versions.stream().distinct().map(Ids::toBytes).toList())) {
            PackLocation place = each.row.remote();
            RemoteObject pack = place == null
                    ? null
                    : packs.computeIfAbsent(place.pack(), id -> PackTable.get(file, id).object());
            found.merge(Ids.toVersionId(each.row.owner()),
                    Optional.of(each.row.toMetachunk(each.body.orElse(null), pack)),
                    (_, _) -> Optional.empty());
        }
        return versions.stream().map(version -> found.getOrDefault(version, Optional.empty())).toList();
    }

    public static List<MetachunkRow> firstRows(Database file, List<byte[]> owners) {
        return file.allIn(SELECT_SQL + "WHERE m.idx=0 AND m.owner IN", MetachunkRow::read, owners);
    }

    public static List<MetachunkRow> rowsOfOwner(Database file, byte[] owner) {
        return file.queryAll(SELECT_SQL + "WHERE m.owner=? ORDER BY m.idx", MetachunkRow::read, owner);
    }

    /** Lists an owner's metachunks that end after {@code offset}. */
    public static List<Metachunk> listFromOffset(Database file, byte[] owner, long offset, int limit) {
        int first = file.queryFirst("""
                SELECT idx FROM metachunk WHERE owner=? AND position+length>? ORDER BY idx LIMIT 1""",
                row -> row.integer(1), owner, offset).orElse(Integer.MAX_VALUE);
        List<Metachunk> found = file.queryAll(
                SELECT_WITH_LOCATIONS + "WHERE m.owner=? AND m.idx>=? ORDER BY m.idx LIMIT ?",
                MetachunkTable::read, owner, first, limit);
        long reached = found.isEmpty() ? offset : Math.min(offset, found.getFirst().offset());
        for (Metachunk metachunk : found) {
            // Damage in a page can hide a row, or show one twice.
            if (metachunk.offset() != reached) {
                throw missingMetachunkError(file, metachunk.index() - 1L);
            }
            reached = metachunk.offset() + metachunk.length();
        }
        return found;
    }

    static List<MetachunkRow> listAfter(Database file, byte[] owner, int index, int limit) {
        return file.queryAll(SELECT_SQL + "WHERE (m.owner, m.idx)>(?,?) ORDER BY m.owner, m.idx LIMIT ?",
                MetachunkRow::read,
                owner,
                index, limit);
    }

    /** Lists the rows that have chunk files, after the given owner and index. */
    public static List<MetachunkRow> listWithChunkFiles(Database file, byte[] owner, int index, int limit) {
        return file.queryAll(
                SELECT_SQL + "WHERE (m.owner, m.idx)>(?,?) AND m.local IS NOT NULL ORDER BY m.owner, m.idx LIMIT ?",
                MetachunkRow::read, owner, index, limit);
    }

    /**
     * Returns the count, total length and end of an owner's metachunks, which reveal any gap, and how many have chunk
     * files.
     */
    public static Extent extentOf(Database file, byte[] owner) {
        return file.queryFirst("""
                SELECT count(*), coalesce(max(idx)+1,0), coalesce(sum(length),0), coalesce(max(position+length),0),
                  count(local) FROM metachunk WHERE owner=?""",
                row -> new Extent(row.integer(1), row.integer(2), row.number(3), row.number(4), row.integer(5)), owner)
                .orElseThrow();
    }

    public record Extent(int count, int end, long bytes, long endOffset, int inFiles) {
        public static Extent of(List<Metachunk> metachunks) {
            int end = 0;
            long bytes = 0;
            long endOffset = 0;
            int inFiles = 0;
            for (Metachunk metachunk : metachunks) {
                end = Math.max(end, metachunk.index() + 1);
                bytes += metachunk.length();
                endOffset = Math.max(endOffset, metachunk.offset() + metachunk.length());
                inFiles += metachunk.location() instanceof Location.Local
                        || metachunk.location() instanceof Location.Both(Location.Local _, RemoteCopy _) ? 1 : 0;
            }
            return new Extent(metachunks.size(), end, bytes, endOffset, inFiles);
        }

        public boolean isComplete(long size) {
            return count == end && bytes == size && endOffset == size;
        }
    }

    /** The lowest index without a metachunk. Those of another site are staged in any order. */
    public static int firstMissing(Database file, byte[] owner) {
        return file.queryFirst("""
                SELECT min(next) FROM (SELECT 0 AS next UNION ALL SELECT idx+1 FROM metachunk WHERE owner=?1)
                WHERE NOT EXISTS (SELECT 1 FROM metachunk WHERE owner=?1 AND idx=next)""",
                row -> row.integer(1), owner).orElseThrow();
    }

    /** The block checksums of each metachunk. */
    public static List<byte[]> blockChecksumsOf(Database file, byte[] owner) {
        return rowsOfOwner(file, owner).stream().map(MetachunkRow::blocks).toList();
    }

    /** Reassigns metachunks to another owner, after its existing ones. */
    public static void changeOwner(Transaction tx, byte[] from, byte[] to, int firstIndex, long offset) {
        List<MetachunkRow> rows = rowsOfOwner(tx.file(), from);
        rows.forEach(row -> ReverseDirectoryTable.remove(tx, row));
        tx.file().update("DELETE FROM metachunk WHERE owner=?", from);
        rows.forEach(row -> new MetachunkRow(to, firstIndex + row.index(), offset + row.position(), row.length(),
                row.write(),
                row.local(), row.remote(), row.blocks(), row.body(), row.policy()).insert(tx));
    }

    public static void delete(Transaction tx, byte[] owner) {
        rowsOfOwner(tx.file(), owner).forEach(row -> deleteDependents(tx, row));
        tx.file().update("DELETE FROM metachunk WHERE owner=?", owner);
    }

    /** Removes what depends on a row that is about to be deleted. */
    private static void deleteDependents(Transaction tx, MetachunkRow row) {
        ReverseDirectoryTable.remove(tx, row);
        deleteBody(tx, row);
    }

    private static void deleteBody(Transaction tx, MetachunkRow row) {
        if (row.body() != null) {
            tx.file().write(DELETE_BODY, row.body());
        }
    }

    /** Deletes an owner's metachunks and records their chunk files as garbage. Returns how many had chunk files. */
    public static int dropAll(Transaction tx, byte[] owner) {
        int noted = 0;
        for (MetachunkRow row : rowsOfOwner(tx.file(), owner)) {
            noted += noteLocal(tx, row);
            deleteDependents(tx, row);
        }
        tx.file().update("DELETE FROM metachunk WHERE owner=?", owner);
        return noted;
    }

    /** Records a row's chunk files as garbage. Returns 1 if it had any, and otherwise 0. */
    private static int noteLocal(Transaction tx, MetachunkRow row) {
        if (row.local() == null) {
            return 0;
        }
        GarbageTable.noteChunks(tx, row.replicas(), row.write());
        return 1;
    }

    static int dropOne(Transaction tx, byte[] owner, int index) {
        int noted = 0;
        for (MetachunkRow row : rowsOfOwner(tx.file(), owner, index)) {
            noted += noteLocal(tx, row);
            deleteDependents(tx, row);
        }
        tx.file().update("DELETE FROM metachunk WHERE owner=? AND idx=?", owner, index);
        return noted;
    }

    public static List<MetachunkRow> rowsOfOwner(Database file, byte[] owner, int index) {
        return file.queryAll(SELECT_SQL + "WHERE m.owner=? AND m.idx=?", MetachunkRow::read, owner, index);
    }

    /**
     * Sets the remote location of a version's metachunks.
     *
     * @param places each metachunk's position in the pack, in order
     */
    public static void setRemote(Transaction tx, byte[] owner, long pack, List<PackEntry> places) {
        setRemote(tx, rowsOfOwner(tx.file(), owner), pack, places);
    }

    public static void setRemote(Transaction tx, List<MetachunkRow> rows, long pack, List<PackEntry> places) {
        for (int i = 0; i < rows.size(); i++) {
            MetachunkRow row = rows.get(i);
            row.withLocations(row.local(), new PackLocation(pack, places.get(i)), row.body()).replace(tx, row);
        }
    }

    /** Assigns the pack of replicated metachunks that were inserted with only their positions. */
    public static void assignPack(Transaction tx, byte[] owner, long pack) {
        rowsOfOwner(tx.file(), owner).stream()
                .filter(row -> row.remote() != null && row.remote().pack() == UNASSIGNED_PACK)
                .forEach(row -> row.withLocations(null, new PackLocation(pack, row.remote().entry()), null).replace(tx,
                        row));
    }

    public static void clearRemote(Transaction tx, byte[] owner) {
        rowsOfOwner(tx.file(), owner).forEach(row -> row.withLocations(row.local(), null, row.body()).replace(tx, row));
    }

    /** The pack that holds the remote bytes of a version. */
    public static long packIdOf(Database file, byte[] version) {
        return file.queryFirst("SELECT pack FROM metachunk WHERE owner=? AND idx=0 AND pack IS NOT NULL",
                row -> row.number(1),
                version).orElseThrow(() -> missingMetachunkError(file, 0));
    }

    /** Returns whether an owner's first metachunk has the same pack position as the given one. */
    public static boolean beginsWith(Database file, byte[] owner, Metachunk first) {
        return first.location() instanceof Location.Remote(RemoteCopy copy) && rowsOfOwner(file, owner, 0).stream()
                .anyMatch(row -> row.remote() != null
                        && row.remote().entry().equals(new PackEntry(copy.offset(), copy.stored())));
    }

    /** Returns the space that a version occupies in its pack. */
    public static PackTable.Share packShareOf(Database file, byte[] version) {
        return new PackTable.Share(1, file.queryFirst("SELECT coalesce(sum(stored),0) FROM metachunk WHERE owner=?",
                row -> row.number(1), version).orElseThrow());
    }

    /** Records the rows' chunk files as garbage, and deletes their inline bodies. */
    public static void releaseLocal(Transaction tx, List<MetachunkRow> rows, GarbageTable.ChunkBatch released) {
        for (MetachunkRow row : rows) {
            if (row.local() != null) {
                released.add(tx, row.replicas(), row.write(), row.length());
            }
            deleteBody(tx, row);
            row.withLocations(null, row.remote(), null).replace(tx, row);
        }
    }

    /** Assigns a storage policy to a version's chunk files. Repair converts them later. */
    public static void setStoragePolicy(Transaction tx, byte[] owner, StoragePolicyName policy) {
        rowsOfOwner(tx.file(), owner).stream().filter(row -> row.local() != null)
                .forEach(row -> row.withPolicy(policy.value()).replace(tx, row));
    }

    /** Lists a page of metachunks that have chunk files, after the given owner and index. */
    public static List<Copies> listReplicas(Database file, String owner, int index, int limit) {
        return listWithChunkFiles(file, HEX.parseHex(owner), index, limit).stream()
                .map(row -> new Copies(HEX.formatHex(row.owner()), row.index(), row.length(),
                        new WriteId(HEX.formatHex(row.write())), new BlockCrcs(row.blocks()),
                        row.replicas(), row.remote() != null,
                        Optional.ofNullable(row.policy()).map(StoragePolicyName::new)))
                .toList();
    }

    public static void setLocal(Transaction tx, byte[] owner, int index, List<ChunkReplica> replicas, byte[] write,
            boolean keepsRemote) {
        for (MetachunkRow row : rowsOfOwner(tx.file(), owner, index)) {
            setRecalledLocation(tx, row, new Location.Local(replicas), write, keepsRemote);
        }
    }

    /** Points a row at recalled bytes. The caller notes any chunk files that the row had as garbage. */
    public static void setRecalledLocation(Transaction tx, MetachunkRow row, Location.Near near, byte[] write,
            boolean keepsRemote) {
        deleteBody(tx, row);
        PackLocation remote = keepsRemote ? row.remote() : null;
        switch (near) {
            case Location.Local(var replicas) ->
                new MetachunkRow(row.owner(), row.index(), row.position(), row.length(), write,
                        encode(replicas), remote, row.blocks(), null, null).replace(tx, row);
            case Location.Inline(var bytes) -> new MetachunkRow(row.owner(), row.index(), row.position(), row.length(),
                    new byte[0],
                    null, remote, row.blocks(), insertBody(tx, bytes), null).replace(tx, row);
        }
    }

    public static boolean hasLostMetachunk(Database file, byte[] owner, AvailableVolumes volumes) {
        return of(file, owner).stream().map(Metachunk::location).anyMatch(volumes::isLost);
    }
}
