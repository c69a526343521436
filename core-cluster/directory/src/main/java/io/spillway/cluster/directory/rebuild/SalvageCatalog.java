package io.spillway.cluster.directory.rebuild;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.restore.BackupContents;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FileFormat;

/** What a salvage has found, sorted on disk, since a bucket may have more objects than fit the heap. Thread-safe. */
public final class SalvageCatalog implements AutoCloseable {
    /** The application ID spells "SpSv" in ASCII. */
    private static final FileFormat FORMAT = new FileFormat("salvage catalog", 0x53705376, 1, List.of(
            "CREATE TABLE item (id TEXT PRIMARY KEY, key BLOB, stamp INTEGER) WITHOUT ROWID",
            "CREATE INDEX item_key ON item (key, stamp, id)", "CREATE TABLE found (kind TEXT, id TEXT, value BLOB)",
            "CREATE INDEX found_id ON found (id, kind)"), List.of());
    private static final long AFTER_BACKUP = Long.MAX_VALUE;

    private final Database file;

    /** A version or marker of the backup, or else a version or upload that only chunks or packs name. */
    public record Item(VersionId id, boolean backedUp, boolean superseded) {}

    public SalvageCatalog(Path path) {
        Database.create(path, FORMAT, _ -> {});
        file = Database.open(path, FORMAT);
        // The catalog needs no durability, because each run builds its own.
        file.execute("PRAGMA journal_mode=OFF; PRAGMA synchronous=OFF; PRAGMA cache_size=-16384; BEGIN");
    }

    /** An expired version gets no key, so that neither it nor its data is listed. */
    public synchronized void addItem(BackupContents.ListedVersion version) {
        file.update("INSERT OR IGNORE INTO item VALUES (?,?,?)", version.version().value(),
                version.expired() ? null : version.key().utf8(), version.stamp());
    }

    /** Changes nothing if the id is listed already, under whichever key. */
    public synchronized void addItem(ObjectKey key, String id) {
        file.update("INSERT OR IGNORE INTO item VALUES (?,?,?)", id, key.utf8(), AFTER_BACKUP);
    }

    public synchronized void add(String id, Record data) {
        file.update("INSERT INTO found VALUES (?,?,?)", data.getClass().getSimpleName(), id, Cbor.encode(data));
    }

    public synchronized <T extends Record> List<T> find(String id, Class<T> kind) {
        return file.queryAll("SELECT value FROM found WHERE id=? AND kind=?", row -> Cbor.decode(row.bytes(1), kind),
                id,
                kind.getSimpleName());
    }

    public Stream<ObjectKey> keys() {
        return Stream.iterate(keyAfter(new byte[0]), Optional::isPresent, last -> keyAfter(last.orElseThrow().utf8()))
                .map(Optional::orElseThrow);
    }

    private synchronized Optional<ObjectKey> keyAfter(byte[] key) {
        return file.queryFirst("SELECT key FROM item WHERE key>? ORDER BY key LIMIT 1",
                row -> ObjectKey.fromUtf8(row.bytes(1)), key);
    }

    /**
     * Oldest first. A write that the backup lacks, though it has a later one, has probably failed: it goes below that
     * one.
     */
    public synchronized List<Item> items(ObjectKey key) {
        List<Item> all = file.queryAll("SELECT id, stamp FROM item WHERE key=? ORDER BY stamp, id",
                row -> new Item(new VersionId(row.text(1)), row.number(2) != AFTER_BACKUP, false), key.utf8());
        Queue<Item> unknown = new ArrayDeque<>(all.stream().filter(item -> !item.backedUp).toList());
        List<Item> ordered = new ArrayList<>();
        for (Item known : all.stream().filter(Item::backedUp).toList()) {
            while (!unknown.isEmpty() && unknown.element().id.writtenAt().isBefore(known.id.writtenAt())) {
                ordered.add(new Item(unknown.remove().id, false, true));
            }
            ordered.add(known);
        }
        ordered.addAll(unknown);
        return ordered;
    }

    @Override
    public synchronized void close() {
        file.close();
    }
}
