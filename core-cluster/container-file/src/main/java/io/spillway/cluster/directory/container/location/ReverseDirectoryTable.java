package io.spillway.cluster.directory.container.location;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

import io.spillway.cluster.api.location.Redundancy;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.transaction.PendingHoldings;
import io.spillway.cluster.directory.container.transaction.PendingHoldings.Entry;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;

/**
 * The container's reverse directory: its metachunks by volume. It is derived from their rows and written in the same
 * transaction. Adding and removing are idempotent, so the fill of an older or restored file needs no coordination with
 * writes.
 */
public final class ReverseDirectoryTable {
    /** One command indexes this many metachunks, which blocks writers for a few milliseconds. */
    private static final int BACKFILL_BATCH_SIZE = 250;
    /** A key has two UUIDs and six one-byte numbers, followed by the policy's name. */
    private static final int KEY_BYTES = 38;
    private static final HexFormat HEX = HexFormat.of();
    private static final RowWrite INSERT = RowWrite.insertInto("INSERT OR IGNORE", "held", 3);
    private static final RowWrite DELETE = RowWrite.delete("held", "holding owner idx");

    private ReverseDirectoryTable() {}

    static void add(Transaction tx, MetachunkRow row) {
        for (Holding share : holdingsOf(row)) {
            PendingHoldings pending = tx.header().pendingHoldings;
            if (pending != null) {
                bufferChange(tx, pending, row, share, /* adds= */ true);
            } else {
                long id = findOrCreate(tx, encodeHoldingKey(share));
                adjustTotals(tx, id, List.of(share),
                        tx.file().update("INSERT OR IGNORE INTO held VALUES (?,?,?)", id, row.owner(), row.index()));
            }
        }
    }

    static void remove(Transaction tx, MetachunkRow row) {
        for (Holding share : holdingsOf(row)) {
            PendingHoldings pending = tx.header().pendingHoldings;
            if (pending != null) {
                bufferChange(tx, pending, row, share, /* adds= */ false);
            } else {
                find(tx, encodeHoldingKey(share)).ifPresent(id -> {
                    adjustTotals(tx, id, List.of(share), -tx.file().update(
                            "DELETE FROM held WHERE holding=? AND owner=? AND idx=?", id, row.owner(), row.index()));
                    dropIfEmpty(tx, id);
                });
            }
        }
    }

    private static void bufferChange(Transaction tx, PendingHoldings pending, MetachunkRow row, Holding share,
            boolean adds) {
        if (adds != pending.adding) {
            flush(tx, pending);
            pending.adding = adds;
        }
        pending.byHolding.computeIfAbsent(ByteBuffer.wrap(encodeHoldingKey(share)), _ -> new ArrayList<>())
                .add(new Entry(row.owner(), row.index(), share));
    }

    /** Writes the changes that a batch has collected. */
    public static void flush(Transaction tx, PendingHoldings pending) {
        pending.byHolding.values().forEach(entries -> {
            long id = findOrCreate(tx, encodeHoldingKey(entries.getFirst().share()));
            Set<Position> present = new HashSet<>(tx.file().allIn(
                    "SELECT owner, idx FROM held WHERE holding=? AND owner IN",
                    row -> new Position(HEX.formatHex(row.bytes(1)), row.integer(2)),
                    entries.stream().map(entry -> entry.owner()).toList(), id));
            List<Holding> changed = new ArrayList<>();
            for (Entry entry : entries) {
                var position = new Position(HEX.formatHex(entry.owner()), entry.index());
                if (pending.adding ? present.add(position) : present.remove(position)) {
                    tx.file().write(pending.adding ? INSERT : DELETE, id, entry.owner(), entry.index());
                    changed.add(entry.share());
                }
            }
            adjustTotals(tx, id, changed, pending.adding ? 1 : -1);
            dropIfEmpty(tx, id);
        });
        pending.byHolding.clear();
    }

    private static long findOrCreate(Transaction tx, byte[] key) {
        return find(tx, key).orElseGet(() -> {
            tx.file().update("INSERT OR IGNORE INTO holding VALUES (NULL,?,0,0,0,0)", key);
            return find(tx, key).orElse(0L);
        });
    }

    private static void dropIfEmpty(Transaction tx, long id) {
        tx.file().update("DELETE FROM holding WHERE id=?1 AND NOT EXISTS (SELECT 1 FROM held WHERE holding=?1)", id);
    }

    private static List<Holding> holdingsOf(MetachunkRow row) {
        return row.local() == null
                ? List.of()
                : Holding.of(row.replicas(), row.length(),
                        Optional.ofNullable(row.policy()).map(StoragePolicyName::new));
    }

    private static Optional<Long> find(Transaction tx, byte[] key) {
        return tx.file().queryFirst("SELECT id FROM holding WHERE key=?", row -> row.number(1), key);
    }

    private static void adjustTotals(Transaction tx, long id, List<Holding> shares, long times) {
        long bytes = 0;
        long metachunks = 0;
        long objectBytes = 0;
        for (Holding share : shares) {
            bytes += share.bytes();
            metachunks += share.metachunks();
            objectBytes += share.objectBytes();
        }
        tx.file().update("""
                UPDATE holding SET chunks=chunks+?, bytes=bytes+?, metachunks=metachunks+?, object_bytes=object_bytes+?
                WHERE id=?""", times * shares.size(), times * bytes, times * metachunks, times * objectBytes, id);
    }

    private static byte[] encodeHoldingKey(Holding holding) {
        Holding.Shape shape = holding.shape();
        byte[] policy = shape.policy().map(StoragePolicyName::value).orElse("").getBytes(StandardCharsets.UTF_8);
        ByteBuffer key = ByteBuffer.allocate(KEY_BYTES + policy.length);
        for (UUID id : List.of(holding.node().value(), holding.volume().value())) {
            key.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        }
        for (int number : new int[]{shape.needed(), shape.files(), shape.redundancy().volumes(),
                shape.redundancy().nodes(), shape.redundancy().crowd(), shape.cells()}) {
            key.put((byte) number);
        }
        return key.put(policy).array();
    }

    private static Holding read(Row row) throws SQLException {
        ByteBuffer key = ByteBuffer.wrap(row.bytes(2));
        String policy = new String(key.array(), KEY_BYTES, key.limit() - KEY_BYTES, StandardCharsets.UTF_8);
        return new Holding(row.number(1), new NodeId(new UUID(key.getLong(), key.getLong())),
                new VolumeId(new UUID(key.getLong(), key.getLong())),
                new Holding.Shape(key.get(), key.get(), new Redundancy(key.get(), key.get(), key.get()),
                        Optional.of(policy).filter(name -> !name.isEmpty()).map(StoragePolicyName::new), key.get()),
                row.number(3), row.number(4), row.number(5), row.number(6));
    }

    /** Empty while the index is incomplete or unreadable. */
    public static Optional<List<Holding>> holdings(Database file) {
        if (fillPosition(file).isPresent()) {
            return Optional.empty();
        }
        try {
            return Optional.of(file.queryAll("SELECT * FROM holding", ReverseDirectoryTable::read));
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private record Position(String owner, int index) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            return owner.equals(other.owner) ? Integer.compare(index, other.index) : owner.compareTo(other.owner);
        }
    }

    /**
     * Merges the metachunks of several holdings, in order and each once. A short page is not the last; an empty one is.
     */
    public static List<Copies> listMetachunksAfter(Database file, List<Holding> holdings, String owner, int index,
            int limit) {
        int each = Math.max(16, limit / Math.max(1, holdings.size()));
        NavigableSet<Position> found = new TreeSet<>();
        NavigableSet<Position> cutOff = new TreeSet<>();
        for (Holding holding : holdings) {
            List<Position> some = file.queryAll(
                    "SELECT owner, idx FROM held WHERE holding=? AND (owner, idx)>(?,?) ORDER BY owner, idx LIMIT ?",
                    row -> new Position(HEX.formatHex(row.bytes(1)), row.integer(2)), holding.id(), HEX.parseHex(owner),
                    index, each);
            found.addAll(some);
            if (some.size() == each) {
                cutOff.add(some.getLast());
            }
        }
        return (cutOff.isEmpty() ? found : found.headSet(cutOff.first(), true)).stream().limit(limit)
                .flatMap(at -> MetachunkTable.listReplicas(file, at.owner, at.index - 1, 1).stream()).toList();
    }

    /** Returns the index and owner of the last indexed metachunk, or empty if the backfill is complete. */
    private static Optional<ByteBuffer> fillPosition(Database file) {
        return file.queryFirst("SELECT position FROM fill WHERE name='held'",
                row -> ByteBuffer.wrap(Objects.requireNonNullElse(row.bytesOrNull(1), new byte[0])));
    }

    /** Indexes the next page, and returns how many rows it read; 0 when the index is complete. */
    public static Outcome backfill(Transaction tx) {
        List<MetachunkRow> page = fillPosition(tx.file()).map(after -> {
            int index = after.hasRemaining() ? after.getInt() : -1;
            byte[] owner = new byte[after.remaining()];
            after.get(owner);
            return MetachunkTable.listAfter(tx.file(), owner,
                    index, BACKFILL_BATCH_SIZE);
        }).orElse(List.of());
        page.forEach(row -> add(tx, row));
        if (page.isEmpty()) {
            tx.file().update("DELETE FROM fill WHERE name='held'");
        } else {
            MetachunkRow last = page.getLast();
            tx.file().update("UPDATE fill SET position=? WHERE name='held'", ByteBuffer
                    .allocate(Integer.BYTES + last.owner().length).putInt(last.index()).put(last.owner()).array());
        }
        return new Outcome.Moved(page.size());
    }
}
