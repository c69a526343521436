package io.spillway.cluster.directory.container;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * One version or delete marker, without its attributes. The key and the fields that policies filter on have their own
 * columns; the rest share one value, which is faster to read.
 *
 * @param touched when a fact that policies use last changed; null if none has, and the version has no tags or lock
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and the arrays never leave this package
record VersionRow(byte[] utf8, byte[] raw, long size, long created, @Nullable Long lastRead, @Nullable Long stays,
        @Nullable Long touched, Value value, Shelf shelf) {
    private static final String COLUMNS = "key version size created last_read stays touched value ";
    private static final String MUTABLE = "last_read stays touched value crc";
    private static final RowWrite INSERT_CURRENT = RowWrite.into("INSERT", "version", 9);
    private static final RowWrite INSERT_FORMER = RowWrite.into("INSERT", "former", 11);
    private static final RowWrite INSERT_EXPIRED = RowWrite.into("INSERT", "expired", 11);
    private static final RowWrite UPDATE_CURRENT = RowWrite.update("version", COLUMNS + "crc", "key version", MUTABLE);
    private static final RowWrite UPDATE_FORMER = RowWrite.update("former", COLUMNS + "stamp named crc", "key stamp",
            MUTABLE);
    private static final RowWrite UPDATE_EXPIRED = RowWrite.update("expired", COLUMNS + "batch marked crc", "version",
            MUTABLE);

    /** Where a version's bytes are, as the column keeps it; a delete marker has none. */
    enum Placement {
        LOCAL, BOTH, REMOTE, MARKER
    }

    /** The table that a row is in. */
    sealed interface Shelf {
        Shelf CURRENT = new Current();
        Shelf FORMER = new Former();

        record Current() implements Shelf {}

        record Former() implements Shelf {}

        /**
         * The table of expired versions.
         *
         * @param batch the ID of the batch that the row expired with
         * @param kind stored by ordinal
         */
        record Expired(long batch, Kind kind) implements Shelf {
            boolean marked() {
                return kind == Kind.MARKER;
            }
        }

        /** What a row of an expired object stands for. */
        enum Kind {
            VERSION,
            /** A delete marker, by whose removal the object comes back. */
            MARKER,
            /** The null version that an expiry's delete marker replaced. The expiry brake counts the pair once. */
            REPLACED
        }
    }

    static VersionRow read(Row row) throws SQLException {
        return read(row, _ -> Shelf.CURRENT);
    }

    /**
     * Reads a row.
     *
     * @param rest reads and verifies the columns after {@code value}
     */
    static VersionRow read(Row row, Row.Reader<Shelf> rest) throws SQLException {
        return read(row, rest, Value::rest);
    }

    /** Reads a current version without decoding its tags. */
    static VersionRow readUntagged(Row row) throws SQLException {
        return read(row, _ -> Shelf.CURRENT, _ -> Tags.NONE);
    }

    private static VersionRow read(Row row, Row.Reader<Shelf> rest, Function<ByteBuffer, Tags> tags)
            throws SQLException {
        row.begin();
        byte[] key = row.bytes(1);
        byte[] version = row.bytes(2);
        long size = row.number(3);
        long created = row.number(4);
        Long lastRead = row.numberOrNull(5);
        Long stays = row.numberOrNull(6);
        Long touched = row.numberOrNull(7);
        ByteBuffer value = ByteBuffer.wrap(row.bytes(8));
        Shelf shelf = rest.read(row);
        if (shelf instanceof Shelf.Current) {
            row.require("version", 9);
        }
        return new VersionRow(key, version, size, created, lastRead, stays, touched, Value.read(value, tags), shelf);
    }

    /** Returns this row with another value, marked as touched for policies. */
    VersionRow with(Transaction tx, Value other) {
        return new VersionRow(utf8, raw, size, created, lastRead, stays, tx.now(), other, shelf);
    }

    VersionRow touched(Transaction tx) {
        return with(tx, value);
    }

    VersionRow readAt(Transaction tx, long time) {
        return new VersionRow(utf8, raw, size, created, time, stays, tx.now(), value, shelf);
    }

    /** Returns this row exempted from rules until the given time. */
    VersionRow staying(Transaction tx, Instant until) {
        return new VersionRow(utf8, raw, size, created, lastRead, until.toEpochMilli(), tx.now(), value, shelf);
    }

    /**
     * Returns this row with another storage policy. It is not marked as touched, since no condition uses the storage
     * policy.
     */
    VersionRow storedBy(StoragePolicyName policy) {
        return new VersionRow(utf8, raw, size, created, lastRead, stays, touched, value.storedBy(policy), shelf);
    }

    /** Returns this row with another size, so that a marker's row can report the size of the object that it hides. */
    VersionRow sized(long bytes) {
        return new VersionRow(utf8, raw, bytes, created, lastRead, stays, touched, value, shelf);
    }

    /** Returns this row under a new key, marked as touched because policies select by key. */
    VersionRow renamed(Transaction tx, ObjectKey key, long stamp) {
        return new VersionRow(key.utf8(), raw, size, created, lastRead, stays, tx.now(), value.stamped(stamp), shelf);
    }

    /** Returns this row assigned to another table. */
    VersionRow on(Shelf other) {
        return new VersionRow(utf8, raw, size, created, lastRead, stays, touched, value, other);
    }

    void insert(Transaction tx) {
        insertNew(tx);
        if (current()) {
            FileTimeTable.insert(tx, this);
        }
    }

    /** Leaves the index of file times to the caller, who has the metadata at hand. */
    void insertNew(Transaction tx) {
        count(tx, 1);
        store(tx, switch (shelf) {
            case Shelf.Current _ -> INSERT_CURRENT;
            case Shelf.Former _ -> INSERT_FORMER;
            case Shelf.Expired _ -> INSERT_EXPIRED;
        });
    }

    /** Updates only the mutable columns, so that the other indexes are not rewritten. */
    void update(Transaction tx) {
        store(tx, switch (shelf) {
            case Shelf.Current _ -> UPDATE_CURRENT;
            case Shelf.Former _ -> UPDATE_FORMER;
            case Shelf.Expired _ -> UPDATE_EXPIRED;
        });
    }

    private void store(Transaction tx, RowWrite statement) {
        byte[] bytes = value.bytes();
        switch (shelf) {
            case Shelf.Current _ -> tx.file().writeChecked(statement, utf8, raw, size, created, lastRead, stays,
                    touched, bytes);
            case Shelf.Former _ -> tx.file().writeChecked(statement, utf8, raw, size, created, lastRead, stays,
                    touched, bytes, value.stamp, value.named ? 1 : 0);
            case Shelf.Expired(long batch, Shelf.Kind kind) -> tx.file().writeChecked(statement, utf8, raw, size,
                    created, lastRead, stays, touched, bytes, batch, kind.ordinal());
        }
    }

    /** Deletes only the row. The version's metachunks, attributes and intents stay. */
    void delete(Transaction tx) {
        count(tx, -1);
        switch (shelf) {
            case Shelf.Current _ -> {
                tx.file().update("DELETE FROM version WHERE key=? AND version=?", utf8, raw);
                FileTimeTable.delete(tx, this);
            }
            case Shelf.Former _ -> {
                tx.file().update("DELETE FROM former WHERE key=? AND stamp=?", utf8, value.stamp);
                if (isMarker()) {
                    // Without its marker, an expired object is hidden no more.
                    tx.file().update("DELETE FROM expired WHERE version=? AND marked=1", raw);
                }
            }
            case Shelf.Expired _ -> tx.file().update("DELETE FROM expired WHERE version=?", raw);
        }
    }

    /** Adjusts the container's usage for an inserted or deleted row. Expired rows do not count. */
    private void count(Transaction tx, int rows) {
        if (shelf instanceof Shelf.Expired) {
            return;
        }
        tx.header().objects += rows;
        tx.header().bytes += rows * size;
        if (current()) {
            tx.header().current += rows;
            tx.header().currentBytes += rows * size;
        }
    }

    boolean current() {
        return shelf instanceof Shelf.Current;
    }

    boolean isMarker() {
        return value.placement == Placement.MARKER;
    }

    /** Returns the client's view of this delete marker. */
    DeleteMarker marker() {
        return new DeleteMarker(key(), publicId(), modified(), value.policy);
    }

    /** Whether this is the version that is asked for, by its id or as {@link VersionId#NULL}. */
    boolean is(VersionId wanted) {
        return wanted.equals(VersionId.NULL) ? !value.named : Arrays.equals(raw, Ids.raw(wanted));
    }

    /** Returns the ID that clients see if versioning was ever enabled. */
    VersionId publicId() {
        return value.named ? version() : VersionId.NULL;
    }

    ObjectKey key() {
        return Ids.key(utf8);
    }

    VersionId version() {
        return Ids.version(raw);
    }

    /** Returns the digest of the version's block checksums, in hex. */
    String digest() {
        return Ids.hex(value.blocksDigest);
    }

    Instant modified() {
        return Instant.ofEpochMilli(value.modifiedMillis);
    }

    /**
     * The decoded {@code value} column.
     *
     * @param policy the storage policy or, for a delete marker, its creator
     * @param stamp the position of the committing change; a key's highest is its newest version
     * @param named whether its ID is public; otherwise it is the key's {@link VersionId#NULL}
     * @param attributes the checksum of its row in the attributes table; 0 without one
     * @param lock {@link VersionLock#holds} says whether it forbids deletion
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this package
    record Value(String etag, String policy, byte[] blocksDigest, int metachunks, long stamp, boolean named,
            long modifiedMillis, int attributes, Placement placement, @Nullable String target,
            @Nullable String storageClass, VersionLock lock, Tags tags) {
        private static final List<Placement> PLACEMENTS = List.of(Placement.values());
        /** The length of a SHA-256 digest. */
        private static final int DIGEST = 32;
        private static final int PLACEMENT = 2 * Long.BYTES + 2 * Integer.BYTES + 1;
        /** This flag marks a version with a public ID. The flags byte precedes the placement. */
        private static final int NAMED = 1;
        /** This flag means that a lock follows the digest. */
        private static final int LOCKED = 2;

        private static Value read(ByteBuffer value, Function<ByteBuffer, Tags> tags) {
            long modified = value.getLong();
            long stamp = value.getLong();
            int metachunks = value.getInt();
            int attributes = value.getInt();
            int flags = value.get();
            Placement placement = PLACEMENTS.get(value.get());
            byte[] digest = new byte[DIGEST];
            value.get(digest);
            VersionLock lock = (flags & LOCKED) == 0 ? VersionLock.NONE : VersionLock.read(value);
            return new Value(text(value), text(value), digest, metachunks, stamp, (flags & NAMED) != 0, modified,
                    attributes, placement, textOrNull(value), textOrNull(value), lock, tags.apply(value));
        }

        private byte[] bytes() {
            List<byte[]> texts = new ArrayList<>(List.of(Ids.utf8(etag), Ids.utf8(policy),
                    Ids.utf8(target == null ? "" : target), Ids.utf8(storageClass == null ? "" : storageClass)));
            tags.pairs().forEach((name, text) -> Collections.addAll(texts, Ids.utf8(name), Ids.utf8(text)));
            int textBytes = 0;
            for (byte[] text : texts) {
                textBytes += Short.BYTES + text.length;
            }
            boolean locked = !lock.terms().equals(ObjectLock.NONE);
            ByteBuffer value = ByteBuffer.allocate(PLACEMENT + 1 + DIGEST + (locked ? VersionLock.BYTES : 0)
                    + textBytes);
            value.putLong(modifiedMillis).putLong(stamp).putInt(metachunks).putInt(attributes)
                    .put((byte) ((named ? NAMED : 0) | (locked ? LOCKED : 0)))
                    .put((byte) PLACEMENTS.indexOf(placement))
                    .put(blocksDigest);
            if (locked) {
                lock.write(value);
            }
            texts.forEach(text -> value.putShort((short) text.length).put(text));
            return value.array();
        }

        /** Reads the tags, which come last so that they take no space if there are none. */
        private static Tags rest(ByteBuffer value) {
            if (!value.hasRemaining()) {
                return Tags.NONE;
            }
            Map<String, String> pairs = new HashMap<>();
            while (value.hasRemaining()) {
                pairs.put(text(value), text(value));
            }
            return new Tags(pairs);
        }

        private static String text(ByteBuffer value) {
            byte[] text = new byte[value.getShort()];
            value.get(text);
            return new String(text, StandardCharsets.UTF_8);
        }

        private static @Nullable String textOrNull(ByteBuffer value) {
            String text = text(value);
            return text.isEmpty() ? null : text;
        }

        /** The target that the column names, if one holds the bytes; the rest is not read. */
        static Optional<String> target(byte[] value) {
            return value[PLACEMENT] == 0 ? Optional.empty() : Optional.of(text(behind(value, 2)));
        }

        static boolean isLocal(byte[] value) {
            return PLACEMENTS.get(value[PLACEMENT]) != Placement.REMOTE;
        }

        static VersionLock lock(byte[] value) {
            return (value[PLACEMENT - 1] & LOCKED) == 0
                    ? VersionLock.NONE
                    : VersionLock.read(ByteBuffer.wrap(value).position(PLACEMENT + 1 + DIGEST));
        }

        static Tags tags(byte[] value) {
            return rest(behind(value, 4));
        }

        /** Returns a buffer positioned after the given number of strings. */
        private static ByteBuffer behind(byte[] value, int texts) {
            ByteBuffer at = ByteBuffer.wrap(value).position(PLACEMENT + 1 + DIGEST
                    + ((value[PLACEMENT - 1] & LOCKED) == 0 ? 0 : VersionLock.BYTES));
            for (int left = texts; left > 0; left--) {
                at.position(at.position() + Short.BYTES + at.getShort(at.position()));
            }
            return at;
        }

        Value placed(Placement place, @Nullable String where, @Nullable String as) {
            return with(modifiedMillis, attributes, place, where, as, lock, tags);
        }

        Value locked(VersionLock other) {
            return with(modifiedMillis, attributes, placement, target, storageClass, other, tags);
        }

        Value tagged(Tags others) {
            return with(modifiedMillis, attributes, placement, target, storageClass, lock, others);
        }

        /** Returns this value with a new modification time and attributes checksum. */
        Value modified(long time, int checksum) {
            return with(time, checksum, placement, target, storageClass, lock, tags);
        }

        private Value stamped(long other) {
            return new Value(etag, policy, blocksDigest, metachunks, other, named, modifiedMillis, attributes,
                    placement, target, storageClass, lock, tags);
        }

        Value storedBy(StoragePolicyName other) {
            return new Value(etag, other.value(), blocksDigest, metachunks, stamp, named, modifiedMillis, attributes,
                    placement, target, storageClass, lock, tags);
        }

        /** Replaces the mutable fields of this value. */
        private Value with(long modified, int checksum, Placement place, @Nullable String where, @Nullable String as,
                VersionLock held, Tags others) {
            return new Value(etag, policy, blocksDigest, metachunks, stamp, named, modified, checksum, place, where, as,
                    held, others);
        }
    }
}
