package io.spillway.cluster.directory.container.site;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.directory.Section.Check;
import io.spillway.cluster.directory.Section.Stretch;
import io.spillway.cluster.directory.container.object.Listings;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.ExtrasCodec;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * A digest of consecutive version slots, which is equal at two sites if everything that clients see is equal. It covers
 * data by its checksums, and excludes locations and read times.
 */
final class SlotDigest {
    private static final int PAGE_SIZE = 500;

    private final MessageDigest sha256;
    private long slots;
    private long bytes;
    private long remote;
    private long exemptions;
    private long reads;

    private SlotDigest() {
        sha256 = Digests.sha256();
    }

    /** Digests up to {@code limit} slots after a mark. */
    static Check of(Database file, Optional<Mark> after, int limit) {
        SlotDigest digest = new SlotDigest();
        List<VersionRow> rows = Listings.listVersionsAfter(file, after, limit);
        rows.forEach(row -> digest.add(file, row));
        return digest.toCheckResult(file,
                new Stretch(after,
                        rows.size() < limit
                                ? Optional.empty()
                                : Optional.of(Listings.listingPositionOf(rows.getLast()))));
    }

    /** Digests all slots in a key range. */
    static Check of(Database file, Stretch stretch) {
        SlotDigest digest = new SlotDigest();
        Optional<Mark> after = stretch.after();
        List<VersionRow> page = Listings.listVersionsAfter(file, after, PAGE_SIZE);
        boolean inside = true;
        while (inside && !page.isEmpty()) {
            for (VersionRow row : page) {
                inside = inside && stretch.last().filter(last -> Listings.isAfter(row, last)).isEmpty();
                if (inside) {
                    digest.add(file, row);
                }
            }
            after = Optional.of(Listings.listingPositionOf(page.getLast()));
            page = Listings.listVersionsAfter(file, after, PAGE_SIZE);
        }
        return digest.toCheckResult(file, stretch);
    }

    private Check toCheckResult(Database file, Stretch stretch) {
        Header header = Header.load(file);
        return new Check(header.lastChange, stretch, slots, bytes, remote, Ids.toHex(sha256.digest()),
                stretch.after().isEmpty()
                        ? Optional.of(SlotExporter.loadBucketSettings(file, header))
                        : Optional.empty(),
                Optional.of(exemptions), Optional.of(reads));
    }

    /** Two sites may have stored the same attributes at different format levels, and so in different encodings. */
    private static int checksumAttributes(Database file, VersionRow version) {
        int stored = version.value().attributes();
        return stored == 0 ? 0 : file.queryFirst("SELECT value FROM attributes WHERE version=?", row -> {
            row.startChecksum();
            byte[] value = row.bytes(1);
            row.verifyExpectedChecksum("attributes", stored);
            return value;
        }, version.rawId()).map(value -> file.checksumOf(ExtrasCodec.toCanonicalEncoding(value))).orElse(0);
    }

    private void add(Database file, VersionRow row) {
        VersionRow.Value value = row.value();
        slots++;
        exemptions = 31 * exemptions + Objects.requireNonNullElse(row.exemptUntil(), 0L);
        reads = 31 * reads + Objects.requireNonNullElse(row.lastRead(), 0L);
        bytes += row.size();
        remote += value.placement() == VersionRow.Placement.REMOTE ? 1 : 0;
        add(row.keyBytes());
        add(row.rawId());
        add(ByteBuffer.allocate(5 * Long.BYTES + 2 * Integer.BYTES + 2).putLong(row.size()).putLong(row.created())
                .putLong(value.stamp()).putLong(value.modifiedMillis())
                .putLong(value.lock().terms().retention().map(retention -> retention.until().toEpochMilli()).orElse(0L))
                .putInt(value.metachunks()).putInt(checksumAttributes(file, row)).put((byte) (value.named() ? 1 : 0))
                .put((byte) (row.isMarker() ? 1 : 0)).array());
        add(value.blocksDigest());
        add(Ids.utf8(value.etag()));
        add(Ids.utf8(value.policy()));
        add(Ids.utf8(value.lock().terms().retention().map(retention -> retention.mode().name()).orElse("")));
        add(Ids.utf8(value.lock().terms().hold().map(Enum::name).orElse("")));
        value.lock().terms().freed().ifPresent(entry -> add(VersionLock.encodeLedgerEntry(entry)));
        new TreeMap<>(value.tags().pairs()).forEach((name, text) -> {
            add(Ids.utf8(name));
            add(Ids.utf8(text));
        });
    }

    /** Hashes a field with a length prefix, so that field boundaries are unambiguous. */
    private void add(byte[] field) {
        sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(field.length).array());
        sha256.update(field);
    }
}
