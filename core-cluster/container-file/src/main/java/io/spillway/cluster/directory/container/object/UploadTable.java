package io.spillway.cluster.directory.container.object;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** Rows of multipart uploads and their parts. */
public final class UploadTable {
    static final String COLUMNS = "id, key, begun, head, completed, completed_at, crc FROM upload";
    private static final String SELECT_PART = """
            SELECT upload, number, write, size, etag, modified, metachunks, checksums, crc FROM part
            """;

    /** An encrypted part's nonce follows its ETag, because a new column would change the checksums of all rows. */
    private static final String NONCE_SEPARATOR = " ";

    private UploadTable() {}

    static UploadEntry read(Row row) throws SQLException {
        row.startChecksum();
        byte[] id = row.bytes(1);
        row.bytes(2);
        long begun = row.number(3);
        byte[] head = row.bytes(4);
        Optional<byte[]> completed = Optional.ofNullable(row.bytesOrNull(5));
        row.numberOrNull(6);
        row.verifyChecksum("upload", 7);
        return new UploadEntry(new UploadId(Ids.toHex(id)), Cbor.decode(head, UploadHead.class),
                Instant.ofEpochMilli(begun), completed.map(Ids::toVersionId));
    }

    public static Optional<UploadEntry> find(Database file, UploadId upload) {
        return file.queryFirst("SELECT " + COLUMNS + " WHERE id=?", UploadTable::read, Ids.toBytes(upload));
    }

    public static List<UploadId> listOpen(Database file) {
        return file.queryAll("SELECT id FROM upload WHERE completed IS NULL ORDER BY key, id",
                row -> new UploadId(Ids.toHex(row.bytes(1))));
    }

    public static void insert(Transaction tx, UploadId upload, UploadHead head) {
        tx.file().updateChecked("INSERT INTO upload VALUES (?,?,?,?,?,?,?)", Ids.toBytes(upload), head.key().utf8(),
                tx.now(),
                Cbor.encode(head), null, null);
    }

    public static void markCompleted(Transaction tx, UploadEntry upload, byte[] version) {
        tx.file().updateChecked("INSERT OR REPLACE INTO upload VALUES (?,?,?,?,?,?,?)", Ids.toBytes(upload.id()),
                upload.head().key().utf8(), upload.begun().toEpochMilli(), Cbor.encode(upload.head()), version,
                tx.now());
    }

    static void delete(Transaction tx, UploadId upload) {
        tx.file().update("DELETE FROM upload WHERE id=?", Ids.toBytes(upload));
    }

    /** A stored part. Parts sort by number. */
    @SuppressWarnings("ArrayRecordComponent") // parts are never compared whole, and the array never leaves this package
    public record Part(int number, byte[] write, long size, String etag, long modified, int metachunks,
            List<Checksum> checksums, String nonce) implements Comparable<Part> {
        @Override
        public int compareTo(Part other) {
            return Integer.compare(number, other.number);
        }

        PartStat stat() {
            return new PartStat(number, size, etag, Instant.ofEpochMilli(modified), checksums);
        }
    }

    private static Part readPart(Row row) throws SQLException {
        row.startChecksum();
        row.bytes(1);
        int number = row.integer(2);
        byte[] write = row.bytes(3);
        long size = row.number(4);
        String[] etagAndNonce = row.text(5).split(NONCE_SEPARATOR, 2);
        long modified = row.number(6);
        int metachunks = row.integer(7);
        byte[] checksums = row.bytes(8);
        row.verifyChecksum("part", 9);
        return new Part(number, write, size, etagAndNonce[0], modified, metachunks,
                Cbor.decodeList(checksums, Checksum.class), etagAndNonce.length == 1 ? "" : etagAndNonce[1]);
    }

    static Optional<Part> findPart(Database file, UploadId upload, int number) {
        return file.queryFirst(SELECT_PART + "WHERE upload=? AND number=?", UploadTable::readPart, Ids.toBytes(upload),
                number);
    }

    public static List<Part> listParts(Database file, UploadId upload) {
        return listParts(file, upload, 0, Integer.MAX_VALUE);
    }

    static List<Part> listParts(Database file, UploadId upload, int after, int limit) {
        return file.queryAll(SELECT_PART + "WHERE upload=? AND number>? ORDER BY number LIMIT ?", UploadTable::readPart,
                Ids.toBytes(upload), after, limit);
    }

    public static void insertPart(Transaction tx, CommitPart part, byte[] write, int metachunks) {
        tx.file().updateChecked("INSERT INTO part VALUES (?,?,?,?,?,?,?,?,?)", Ids.toBytes(part.upload()),
                part.number(),
                write,
                part.size(), part.etag() + part.nonce().map(NONCE_SEPARATOR::concat).orElse(""), tx.now(), metachunks,
                Cbor.encodeList(part.checksums(), Checksum.class));
        tx.header().partBytes += part.size();
    }

    static void deletePart(Transaction tx, UploadId upload, Part part) {
        tx.file().update("DELETE FROM part WHERE upload=? AND number=?", Ids.toBytes(upload), part.number());
        tx.header().partBytes -= part.size();
    }

    static void deleteParts(Transaction tx, UploadId upload) {
        byte[] id = Ids.toBytes(upload);
        tx.header().partBytes -= tx.file().queryFirst("SELECT coalesce(sum(size),0) FROM part WHERE upload=?",
                row -> row.number(1), id).orElse(0L);
        tx.file().update("DELETE FROM part WHERE upload=?", id);
    }
}
