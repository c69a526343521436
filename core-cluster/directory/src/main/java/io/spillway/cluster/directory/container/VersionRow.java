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
 * One version or delete marker, without its attributes. Columns of their own have the key and what a policy's conditions select
 * by; the others are in one value, which is read faster than ten.
 *
 * @param touched when something that a policy may ask for last changed; null if nothing has since it was written, and it
 *        has neither tags nor a lock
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
         * @param batch those that expired with it
         * @param kind kept by its place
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
            /** The null version whose place that marker has taken; the brake counts the two once. */
            REPLACED
        }
    }

    static VersionRow read(Row row) throws SQLException {
        return read(row, _ -> Shelf.CURRENT);
    }

    /** @param rest reads and checks the columns behind {@code value} */
    static VersionRow read(Row row, Row.Reader<Shelf> rest) throws SQLException {
        return read(row, rest, Value::rest);
    }

    /** The same without tags. */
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

    /** The same row with another value, as one that has just changed, for policies. */
    VersionRow with(Transaction tx, Value other) {
        return new VersionRow(utf8, raw, size, created, lastRead, stays, tx.now(), other, shelf);
    }

    VersionRow touched(Transaction tx) {
        return with(tx, value);
    }

    VersionRow readAt(Transaction tx, long time) {
        return new VersionRow(utf8, raw, size, created, time, stays, tx.now(), value, shelf);
    }

    /** The same row where a person wants it, so that rules leave it there for a while. */
    VersionRow staying(Transaction tx, Instant until) {
        return new VersionRow(utf8, raw, size, created, lastRead, until.toEpochMilli(), tx.now(), value, shelf);
    }

    /** The same row by another storage policy. No policy's condition asks for that, so the row does not count as touched. */
    VersionRow storedBy(StoragePolicyName policy) {
        return new VersionRow(utf8, raw, size, created, lastRead, stays, touched, value.storedBy(policy), shelf);
    }

    /** The row that stands for a marker, with the size of what is behind it. */
    VersionRow sized(long bytes) {
        return new VersionRow(utf8, raw, bytes, created, lastRead, stays, touched, value, shelf);
    }

    /** Counts as touched, since policies select by key. */
    VersionRow renamed(Transaction tx, ObjectKey key, long stamp) {
        return new VersionRow(key.utf8(), raw, size, created, lastRead, stays, tx.now(), value.stamped(stamp), shelf);
    }

    /** The same row in another table. */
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

    /** For a row that is there already; what does not change is left out, so that its index need not be written. */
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

    /** Removes the row alone: what hangs on the version stays. */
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

    /** Keeps the container's figures; whatever adds or removes a row comes by here. What was set aside counts no more. */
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

    /** What a client learns of a delete marker. */
    DeleteMarker marker() {
        return new DeleteMarker(key(), publicId(), modified(), value.policy);
    }

    /** Whether this is the version that is asked for, by its id or as {@link VersionId#NULL}. */
    boolean is(VersionId wanted) {
        return wanted.equals(VersionId.NULL) ? !value.named : Arrays.equals(raw, Ids.raw(wanted));
    }

    /** What clients call it in a container that has, or had, versions. */
    VersionId publicId() {
        return value.named ? version() : VersionId.NULL;
    }

    ObjectKey key() {
        return Ids.key(utf8);
    }

    VersionId version() {
        return Ids.version(raw);
    }

    /** Of the version's blocks. */
    String digest() {
        return Ids.hex(value.blocksDigest);
    }

    Instant modified() {
        return Instant.ofEpochMilli(value.modifiedMillis);
    }

    /**
     * What the column {@code value} holds.
     *
     * @param policy by which it is stored; of a delete marker, which is not, who made it
     * @param stamp the number of the change that it was committed with: the highest of a key is the latest
     * @param named whether clients know it by its id; otherwise it is the key's {@link VersionId#NULL}
     * @param attributes the checksum of what stands beside the row; 0 if nothing does
     * @param lock {@link VersionLock#holds} says whether the version may be removed
     */
    @SuppressWarnings("ArrayRecordComponent") // as above
    record Value(String etag, String policy, byte[] blocksDigest, int metachunks, long stamp, boolean named,
            long modifiedMillis, int attributes, Placement placement, @Nullable String target,
            @Nullable String storageClass, VersionLock lock, Tags tags) {
        private static final List<Placement> PLACEMENTS = List.of(Placement.values());
        /** Of a SHA-256, in bytes. */
        private static final int DIGEST = 32;
        /** Where the placement stands. */
        private static final int PLACEMENT = 2 * Long.BYTES + 2 * Integer.BYTES + 1;
        /** Of the byte before the placement. */
        private static final int NAMED = 1;
        /** With this one, a lock follows the digest. */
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

        /** Tags come last, so that an object without any has nothing for them. */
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

        /** What follows so many texts. */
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

        /** With other attributes, which clients see as a change of the object. */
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

        /** The rest of what a version was written with stays for ever. */
        private Value with(long modified, int checksum, Placement place, @Nullable String where, @Nullable String as,
                VersionLock held, Tags others) {
            return new Value(etag, policy, blocksDigest, metachunks, stamp, named, modified, checksum, place, where, as,
                    held, others);
        }
    }
}
