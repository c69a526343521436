package io.spillway.cluster.directory.container.version;

import java.nio.ByteBuffer;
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
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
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
public record VersionRow(byte[] keyBytes, byte[] rawId, long size, long created, @Nullable Long lastRead,
        @Nullable Long exemptUntil,
        @Nullable Long touched, Value value, RowTable table) {
    private static final String COLUMNS = "key version size created last_read stays touched value ";
    private static final String MUTABLE_COLUMNS = "last_read stays touched value crc";
    private static final RowWrite UPDATE_CURRENT = RowWrite.update("version", COLUMNS + "crc", "key version",
            MUTABLE_COLUMNS);
    private static final RowWrite UPDATE_FORMER = RowWrite.update("former", COLUMNS + "stamp named crc", "key stamp",
            MUTABLE_COLUMNS);
    private static final RowWrite UPDATE_EXPIRED = RowWrite.update("expired", COLUMNS + "batch marked crc", "version",
            MUTABLE_COLUMNS);

    /** Where a version's bytes are, as the column keeps it; a delete marker has none. */
    public enum Placement {
        LOCAL, BOTH, REMOTE, MARKER
    }

    /** The table that a row is in. */
    public sealed interface RowTable {
        RowTable CURRENT = new Current();
        RowTable FORMER = new Former();

        record Current() implements RowTable {}

        record Former() implements RowTable {}

        /**
         * The table of expired versions.
         *
         * @param batch the ID of the batch that the row expired with
         * @param kind stored by ordinal
         */
        record Expired(long batch, Kind kind) implements RowTable {
            public boolean representsMarker() {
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

    public static VersionRow read(Row row) throws SQLException {
        return read(row, _ -> RowTable.CURRENT);
    }

    /**
     * Reads a row.
     *
     * @param rest reads and verifies the columns after {@code value}
     */
    static VersionRow read(Row row, Row.Reader<RowTable> rest) throws SQLException {
        return read(row, rest, Value::readTags);
    }

    /** Reads a current version without decoding its tags. */
    static VersionRow readUntagged(Row row) throws SQLException {
        return read(row, _ -> RowTable.CURRENT, _ -> Tags.NONE);
    }

    private static VersionRow read(Row row, Row.Reader<RowTable> rest, Function<ByteBuffer, Tags> tags)
            throws SQLException {
        row.startChecksum();
        byte[] key = row.bytes(1);
        byte[] version = row.bytes(2);
        long size = row.number(3);
        long created = row.number(4);
        Long lastRead = row.numberOrNull(5);
        Long exemptUntil = row.numberOrNull(6);
        Long touched = row.numberOrNull(7);
        ByteBuffer value = ByteBuffer.wrap(row.bytes(8));
        RowTable table = rest.read(row);
        if (table instanceof RowTable.Current) {
            row.verifyChecksum("version", 9);
        }
        return new VersionRow(key, version, size, created, lastRead, exemptUntil, touched, Value.read(value, tags),
                table);
    }

    /** Returns this row with another value, marked as touched for policies. */
    public VersionRow withValue(Transaction tx, Value other) {
        return new VersionRow(keyBytes, rawId, size, created, lastRead, exemptUntil, tx.now(), other, table);
    }

    public VersionRow withTouchTime(Transaction tx) {
        return withValue(tx, value);
    }

    public VersionRow withLastRead(Transaction tx, long time) {
        return new VersionRow(keyBytes, rawId, size, created, time, exemptUntil, tx.now(), value, table);
    }

    /** Returns this row exempted from rules until the given time. */
    public VersionRow withExemption(Transaction tx, Instant until) {
        return new VersionRow(keyBytes, rawId, size, created, lastRead, until.toEpochMilli(), tx.now(), value, table);
    }

    /**
     * Returns this row with another storage policy. It is not marked as touched, since no condition uses the storage
     * policy.
     */
    public VersionRow withStoragePolicy(StoragePolicyName policy) {
        return new VersionRow(keyBytes, rawId, size, created, lastRead, exemptUntil, touched,
                value.withStoragePolicy(policy), table);
    }

    /** Returns this row with another size, so that a marker's row can report the size of the object that it hides. */
    public VersionRow withSize(long bytes) {
        return new VersionRow(keyBytes, rawId, bytes, created, lastRead, exemptUntil, touched, value, table);
    }

    /** Returns this row under a new key, marked as touched because policies select by key. */
    public VersionRow withKeyAndStamp(Transaction tx, ObjectKey key, long stamp) {
        return new VersionRow(key.utf8(), rawId, size, created, lastRead, exemptUntil, tx.now(), value.withStamp(stamp),
                table);
    }

    /** Returns this row assigned to another table. */
    public VersionRow inTable(RowTable other) {
        return new VersionRow(keyBytes, rawId, size, created, lastRead, exemptUntil, touched, value, other);
    }

    /** Updates only the mutable columns, so that the other indexes are not rewritten. */
    public void update(Transaction tx) {
        store(tx, switch (table) {
            case RowTable.Current _ -> UPDATE_CURRENT;
            case RowTable.Former _ -> UPDATE_FORMER;
            case RowTable.Expired _ -> UPDATE_EXPIRED;
        });
    }

    /** Writes this row with a statement for its table. */
    public void store(Transaction tx, RowWrite statement) {
        byte[] bytes = value.bytes();
        switch (table) {
            case RowTable.Current _ -> tx.file().writeChecked(statement, keyBytes, rawId, size, created, lastRead,
                    exemptUntil,
                    touched, bytes);
            case RowTable.Former _ -> tx.file().writeChecked(statement, keyBytes, rawId, size, created, lastRead,
                    exemptUntil,
                    touched, bytes, value.stamp, value.named ? 1 : 0);
            case RowTable.Expired(long batch, RowTable.Kind kind) -> tx.file().writeChecked(statement, keyBytes, rawId,
                    size,
                    created, lastRead, exemptUntil, touched, bytes, batch, kind.ordinal());
        }
    }

    public boolean isCurrent() {
        return table instanceof RowTable.Current;
    }

    public boolean isMarker() {
        return value.placement == Placement.MARKER;
    }

    /** Returns the client's view of this delete marker. */
    public DeleteMarker marker() {
        return new DeleteMarker(key(), publicId(), modified(), value.policy);
    }

    /** Whether this is the version that is asked for, by its id or as {@link VersionId#NULL}. */
    public boolean hasId(VersionId wanted) {
        return wanted.equals(VersionId.NULL) ? !value.named : Arrays.equals(rawId, Ids.toBytes(wanted));
    }

    /** Returns the ID that clients see if versioning was ever enabled. */
    public VersionId publicId() {
        return value.named ? version() : VersionId.NULL;
    }

    public ObjectKey key() {
        return Ids.toObjectKey(keyBytes);
    }

    public VersionId version() {
        return Ids.toVersionId(rawId);
    }

    /** Returns the digest of the version's block checksums, in hex. */
    public String digest() {
        return Ids.toHex(value.blocksDigest);
    }

    public Instant modified() {
        return Instant.ofEpochMilli(value.modifiedMillis);
    }

    /**
     * The decoded {@code value} column.
     *
     * @param policy the storage policy or, for a delete marker, its creator
     * @param stamp the position of the committing change; a key's highest is its newest version
     * @param named whether its ID is public; otherwise it is the key's {@link VersionId#NULL}
     * @param attributes the checksum of its row in the attributes table; 0 without one
     * @param lock {@link VersionLock#isInForce} says whether it forbids deletion
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this package
    public record Value(String etag, String policy, byte[] blocksDigest, int metachunks, long stamp, boolean named,
            long modifiedMillis, int attributes, Placement placement, @Nullable String target,
            @Nullable String storageClass, VersionLock lock, Tags tags) {
        private static final List<Placement> PLACEMENTS = List.of(Placement.values());
        /** The length of a SHA-256 digest. */
        private static final int DIGEST_BYTES = 32;
        private static final int PLACEMENT_OFFSET = 2 * Long.BYTES + 2 * Integer.BYTES + 1;
        /** This flag marks a version with a public ID. The flags byte precedes the placement. */
        private static final int NAMED_FLAG = 1;
        /** This flag means that a lock follows the digest. */
        private static final int LOCKED_FLAG = 2;
        private static final byte[] NO_LOCK = {};

        private static Value read(ByteBuffer value, Function<ByteBuffer, Tags> tags) {
            long modified = value.getLong();
            long stamp = value.getLong();
            int metachunks = value.getInt();
            int attributes = value.getInt();
            int flags = value.get();
            Placement placement = PLACEMENTS.get(value.get());
            byte[] digest = new byte[DIGEST_BYTES];
            value.get(digest);
            VersionLock lock = (flags & LOCKED_FLAG) == 0 ? VersionLock.NONE : VersionLock.read(value);
            return new Value(Ids.readText(value), Ids.readText(value), digest, metachunks, stamp,
                    (flags & NAMED_FLAG) != 0,
                    modified,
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
            byte[] lockBytes = locked ? lock.encode() : NO_LOCK;
            ByteBuffer value = ByteBuffer.allocate(PLACEMENT_OFFSET + 1 + DIGEST_BYTES + lockBytes.length + textBytes);
            value.putLong(modifiedMillis).putLong(stamp).putInt(metachunks).putInt(attributes)
                    .put((byte) ((named ? NAMED_FLAG : 0) | (locked ? LOCKED_FLAG : 0)))
                    .put((byte) PLACEMENTS.indexOf(placement))
                    .put(blocksDigest).put(lockBytes);
            texts.forEach(text -> value.putShort((short) text.length).put(text));
            return value.array();
        }

        /** Reads the tags, which come last so that they take no space if there are none. */
        private static Tags readTags(ByteBuffer value) {
            if (!value.hasRemaining()) {
                return Tags.NONE;
            }
            Map<String, String> pairs = new HashMap<>();
            while (value.hasRemaining()) {
                pairs.put(Ids.readText(value), Ids.readText(value));
            }
            return new Tags(pairs);
        }

        private static @Nullable String textOrNull(ByteBuffer value) {
            String text = Ids.readText(value);
            return text.isEmpty() ? null : text;
        }

        /** The target that the column names, if one holds the bytes; the rest is not read. */
        public static Optional<String> decodeTarget(byte[] value) {
            return value[PLACEMENT_OFFSET] == 0 ? Optional.empty() : Optional.of(Ids.readText(skipStrings(value, 2)));
        }

        public static boolean isLocal(byte[] value) {
            return PLACEMENTS.get(value[PLACEMENT_OFFSET]) != Placement.REMOTE;
        }

        public static VersionLock decodeLock(byte[] value) {
            return (value[PLACEMENT_OFFSET - 1] & LOCKED_FLAG) == 0
                    ? VersionLock.NONE
                    : VersionLock.read(ByteBuffer.wrap(value).position(PLACEMENT_OFFSET + 1 + DIGEST_BYTES));
        }

        public static Tags decodeTags(byte[] value) {
            return readTags(skipStrings(value, 4));
        }

        /** Returns a buffer positioned after the given number of strings. */
        private static ByteBuffer skipStrings(byte[] value, int texts) {
            ByteBuffer at = ByteBuffer.wrap(value).position(PLACEMENT_OFFSET + 1 + DIGEST_BYTES);
            if ((value[PLACEMENT_OFFSET - 1] & LOCKED_FLAG) != 0) {
                VersionLock _ = VersionLock.read(at);
            }
            for (int left = texts; left > 0; left--) {
                at.position(at.position() + Short.BYTES + at.getShort(at.position()));
            }
            return at;
        }

        Value withPlacement(Placement place, @Nullable String where, @Nullable String as) {
            return copyWith(modifiedMillis, attributes, place, where, as, lock, tags);
        }

        public Value withLock(VersionLock other) {
            return copyWith(modifiedMillis, attributes, placement, target, storageClass, other, tags);
        }

        public Value withTags(Tags others) {
            return copyWith(modifiedMillis, attributes, placement, target, storageClass, lock, others);
        }

        /** Returns this value with a new modification time and attributes checksum. */
        public Value withModification(long time, int checksum) {
            return copyWith(time, checksum, placement, target, storageClass, lock, tags);
        }

        private Value withStamp(long other) {
            return new Value(etag, policy, blocksDigest, metachunks, other, named, modifiedMillis, attributes,
                    placement, target, storageClass, lock, tags);
        }

        public Value withStoragePolicy(StoragePolicyName other) {
            return new Value(etag, other.value(), blocksDigest, metachunks, stamp, named, modifiedMillis, attributes,
                    placement, target, storageClass, lock, tags);
        }

        /** Replaces the mutable fields of this value. */
        private Value copyWith(long modified, int checksum, Placement place, @Nullable String where,
                @Nullable String as,
                VersionLock held, Tags others) {
            return new Value(etag, policy, blocksDigest, metachunks, stamp, named, modified, checksum, place, where, as,
                    held, others);
        }
    }
}
