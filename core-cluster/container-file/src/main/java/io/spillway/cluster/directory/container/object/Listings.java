package io.spillway.cluster.directory.container.object;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Held;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Page;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.change.ChangeLog.Stamp;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.FileOperations.Details;
import io.spillway.cluster.api.object.MultipartUploads.Parties;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Pages of current versions, of all versions, and of open uploads. */
public final class Listings {
    private static final int SIZES_PER_PAGE = 2000;

    private Listings() {}

    static List<BatchReads.KeyAndSize> listSizes(Database file, String prefix, String after) {
        byte[] first = Ids.utf8(prefix);
        byte[] next = Ids.successor(Ids.utf8(after));
        return file.queryAll("SELECT key, size FROM version WHERE key>=? AND key<? ORDER BY key LIMIT ?",
                row -> new BatchReads.KeyAndSize(row.text(1), row.number(2)),
                after.isEmpty() || Arrays.compareUnsigned(next, first) < 0 ? first : next,
                Ids.prefixEnd(first).orElseGet(KeyRange::afterAllKeys), SIZES_PER_PAGE);
    }

    static VersionPage listVersionPage(Database file, ListRequest request) {
        DelimitedScan<ObjectVersion> scan = new DelimitedScan<>(new Versions(file), version -> version.key().utf8(),
                request.prefix(), request.delimiter());
        byte[] after = Ids.utf8(request.after());
        byte[] low = firstKey(scan, Ids.utf8(request.prefix()), after);
        scan.collectPage((source, high, limit) -> source.from(low, high, limit), request.limit());
        Optional<String> last = scan.lastRow().map(version -> version.key().value()).or(scan::lastPrefix);
        return new VersionPage(scan.rows(), scan.prefixes(), scan.isTruncated() ? last : Optional.empty());
    }

    static FileOperations.DetailedListing listWithDetails(Database file, ListRequest request) {
        Detailed objects = new Detailed(file, Header.load(file).name);
        DelimitedScan<Details> scan = new DelimitedScan<>(objects, row -> row.stat().ref().key().utf8(),
                request.prefix(),
                request.delimiter());
        byte[] low = firstKey(scan, Ids.utf8(request.prefix()), Ids.utf8(request.after()));
        scan.collectPage((source, high, limit) -> source.from(low, high, limit), request.limit());
        Map<String, Details> details = new HashMap<>();
        for (String prefix : scan.prefixes()) {
            byte[] key = Ids.utf8(prefix);
            objects.from(key, Ids.successor(key), 1).forEach(marker -> details.put(prefix, marker));
        }
        Set<String> markers = Set.copyOf(details.keySet());
        scan.rows().forEach(row -> details.put(row.stat().ref().key().value(), row));
        Optional<String> last = scan.lastRow().map(row -> row.stat().ref().key().value()).or(scan::lastPrefix);
        return new FileOperations.DetailedListing(
                new ObjectReader.Listing(scan.rows().stream().map(Details::stat).toList(), scan.prefixes(),
                        scan.isTruncated() ? last : Optional.empty()),
                markers, details);
    }

    static VersionListing allVersions(Database file, ContainerName container, VersionListRequest request) {
        DelimitedScan<VersionRow> scan = new DelimitedScan<>(new AllVersions(file), VersionRow::keyBytes,
                request.prefix(),
                request.delimiter());
        byte[] after = Ids.utf8(request.afterKey());
        byte[] low = firstKey(scan, Ids.utf8(request.prefix()), after);
        OptionalLong marked = request.afterKey().startsWith(request.prefix()) && !scan.isCommonPrefix(after)
                ? VersionCursor.resolve(file, request)
                : OptionalLong.empty();
        scan.collectPage((source, high, limit) -> marked.isPresent()
                ? new AllVersions(file).resumeListing(after, marked.getAsLong(), high, limit)
                : source.from(low, high, limit), request.limit());
        List<VersionListing.Entry> entries = new ArrayList<>();
        // The marker's key has shown its latest version on an earlier page, unless all of those have been deleted.
        boolean shown = marked.isPresent() && new AllVersions(file).from(after, Ids.successor(after), 1).stream()
                .anyMatch(latest -> latest.value().stamp() >= marked.getAsLong());
        byte[] passed = shown ? after : new byte[0];
        for (VersionRow row : scan.rows()) {
            entries.add(toListingEntry(file, container, row, !Arrays.equals(row.keyBytes(), passed)));
            passed = row.keyBytes();
        }
        if (!scan.isTruncated()) {
            return new VersionListing(entries, scan.prefixes(), Optional.empty(), Optional.empty());
        }
        Optional<VersionRow> last = scan.lastRow();
        return new VersionListing(entries, scan.prefixes(), last.map(row -> row.key().value()).or(scan::lastPrefix),
                last.map(VersionRow::publicId),
                last.map(row -> VersionCursor.position(file, row)).orElseGet(OptionalLong::empty));
    }

    private static VersionListing.Entry toListingEntry(Database file, ContainerName container, VersionRow row,
            boolean latest) {
        return row.isMarker()
                ? new VersionListing.Marker(row.marker(), latest)
                : new VersionListing.Version(row.publicId(),
                        AttributeTable.loadForListing(file, row).stat(container), latest);
    }

    /** Lists the versions and delete markers in a key range, by key and then newest first. */
    public static List<VersionRow> listVersionRows(Database file, byte[] low, byte[] high, int limit) {
        return new AllVersions(file).from(low, high, limit);
    }

    /** Lists the versions and delete markers that follow the given key and stamp. */
    public static List<VersionRow> listVersionRows(Database file, byte[] key, long stamp, byte[] high, int limit) {
        return new AllVersions(file).listAfter(key, stamp, high, limit);
    }

    static UploadListing listUploads(Database file, UploadListRequest request) {
        Uploads uploads = new Uploads(file);
        DelimitedScan<UploadEntry> scan = new DelimitedScan<>(uploads, upload -> upload.head().key().utf8(),
                request.prefix(), request.delimiter());
        byte[] after = Ids.utf8(request.afterKey());
        byte[] low = firstKey(scan, Ids.utf8(request.prefix()), after);
        // Uploads of the marked key itself that follow the marked upload come before those of later keys. The marked
        // one may have ended since: its id alone says where it stood.
        boolean marked = request.afterUpload().isPresent() && request.afterKey().startsWith(request.prefix())
                && !scan.isCommonPrefix(after);
        scan.collectPage((source, high, limit) -> marked
                ? uploads.listAfter(after, request.afterUpload().orElseThrow(), high, limit)
                : source.from(low, high, limit), request.limit());
        Optional<UploadId> lastUpload = scan.lastRow().map(UploadEntry::id);
        Optional<String> lastKey = scan.lastRow().map(upload -> upload.head().key().value()).or(scan::lastPrefix);
        return new UploadListing(
                scan.rows().stream()
                        .map(upload -> new UploadListing.Upload(upload.head().key(), upload.id(), upload.begun(),
                                upload.head().checksum(), upload.head().kind(),
                                Optional.of(Parties.of(upload.head().attributes()))))
                        .toList(),
                scan.prefixes(), scan.isTruncated() ? lastKey : Optional.empty(),
                scan.isTruncated() ? lastUpload : Optional.empty());
    }

    /** The first key that a page may hold. */
    private static byte[] firstKey(DelimitedScan<?> scan, byte[] prefix, byte[] after) {
        if (after.length == 0) {
            return prefix;
        }
        byte[] low = scan.isCommonPrefix(after) ? Ids.prefixEnd(after).orElse(after) : Ids.successor(after);
        return Arrays.compareUnsigned(low, prefix) < 0 ? prefix : low;
    }

    private record Detailed(Database file, ContainerName container) implements DelimitedScan.Source<Details> {
        @Override
        public List<Details> from(byte[] low, byte[] high, int limit) {
            return VersionTable.listDetails(file, container, low, high, limit);
        }

        @Override
        public List<Details> after(Details row, byte[] high, int limit) {
            return from(Ids.successor(row.stat().ref().key().utf8()), high, limit);
        }
    }

    private record Versions(Database file) implements DelimitedScan.Source<ObjectVersion> {
        @Override
        public List<ObjectVersion> from(byte[] low, byte[] high, int limit) {
            return VersionTable.listKeyRange(file, low, high, limit);
        }

        @Override
        public List<ObjectVersion> after(ObjectVersion row, byte[] high, int limit) {
            return from(Ids.successor(row.key().utf8()), high, limit);
        }
    }

    /** Supplies all versions, by key and then newest first. */
    private record AllVersions(Database file) implements DelimitedScan.Source<VersionRow> {
        @Override
        public List<VersionRow> from(byte[] low, byte[] high, int limit) {
            Deque<VersionRow> current = new ArrayDeque<>(VersionTable.listRows(file, low, high, limit));
            Deque<VersionRow> former = new ArrayDeque<>(NoncurrentTable.listKeyRange(file, low, high, limit));
            List<VersionRow> merged = new ArrayList<>();
            while (merged.size() < limit && !(current.isEmpty() && former.isEmpty())) {
                boolean next = former.isEmpty() || (!current.isEmpty()
                        && Arrays.compareUnsigned(current.getFirst().keyBytes(), former.getFirst().keyBytes()) <= 0);
                merged.add(next ? current.removeFirst() : former.removeFirst());
            }
            return merged;
        }

        @Override
        public List<VersionRow> after(VersionRow row, byte[] high, int limit) {
            return listAfter(row.keyBytes(), row.value().stamp(), high, limit);
        }

        /**
         * Resumes after a version of an earlier page. If that version and all newer ones were deleted, an older one is
         * now current.
         */
        private List<VersionRow> resumeListing(byte[] key, long stamp, byte[] high, int limit) {
            List<VersionRow> found = new ArrayList<>(VersionTable.listRows(file, key, Ids.successor(key), 1));
            found.removeIf(current -> current.value().stamp() >= stamp);
            found.addAll(listAfter(key, stamp, high, limit - found.size()));
            return found;
        }

        private List<VersionRow> listAfter(byte[] key, long stamp, byte[] high, int limit) {
            List<VersionRow> found = new ArrayList<>(NoncurrentTable.listOlderThan(file, key, stamp, limit));
            if (found.size() < limit) {
                found.addAll(from(Ids.successor(key), high, limit - found.size()));
            }
            return found;
        }
    }

    /** Supplies open uploads. An upload ID begins with its creation time, so ID order is creation order. */
    private record Uploads(Database file) implements DelimitedScan.Source<UploadEntry> {
        @Override
        public List<UploadEntry> from(byte[] low, byte[] high, int limit) {
            return file.queryAll("SELECT " + UploadTable.COLUMNS + " INDEXED BY upload_open"
                    + " WHERE completed IS NULL AND key>=? AND key<? ORDER BY key, id LIMIT ?", UploadTable::read, low,
                    high, limit);
        }

        @Override
        public List<UploadEntry> after(UploadEntry row, byte[] high, int limit) {
            return listAfter(row.head().key().utf8(), row.id(), high, limit);
        }

        private List<UploadEntry> listAfter(byte[] key, UploadId id, byte[] high, int limit) {
            return file.queryAll("SELECT " + UploadTable.COLUMNS + " INDEXED BY upload_open"
                    + " WHERE completed IS NULL AND (key, id)>(?,?) AND key<? ORDER BY key, id LIMIT ?",
                    UploadTable::read, key, Ids.toBytes(id), high, limit);
        }
    }

    /** Lists a page of the container's versions after a mark. */
    static Page readListingPage(Database file, Optional<Mark> after, int limit) {
        Header header = Header.load(file);
        NavigableMap<Long, Epoch> epochs = EpochTable.epochs(file);
        List<VersionRow> rows = listVersionsAfter(file, after, limit);
        return new Page(header.lastChange,
                rows.stream()
                        .map(row -> new Held(
                                new Slot(row.key(),
                                        ChangeTable.publicId(ChangeTable.slotKindOf(header.versioning, row),
                                                row.rawId()),
                                        row.version(),
                                        Optional.empty(), row.size(), row.value().etag()),
                                new Stamp(epochs.floorEntry(row.value().stamp()).getValue().number(),
                                        row.value().stamp()),
                                row.modified(), row.isMarker()))
                        .toList(),
                rows.size() < limit
                        ? Optional.empty()
                        : Optional.of(new Mark(rows.getLast().key(), rows.getLast().value().stamp())));
    }

    /** Lists the versions and delete markers that follow a mark, or the first ones. */
    public static List<VersionRow> listVersionsAfter(Database file, Optional<Mark> after, int limit) {
        return after.isEmpty()
                ? listVersionRows(file, new byte[0], KeyRange.afterAllKeys(), limit)
                : listVersionRows(file, after.get().key().utf8(), after.get().position(),
                        KeyRange.afterAllKeys(),
                        limit);
    }

    public static Mark listingPositionOf(VersionRow row) {
        return new Mark(row.key(), row.value().stamp());
    }

    public static boolean isAfter(VersionRow row, Mark mark) {
        int keys = Arrays.compareUnsigned(row.keyBytes(), mark.key().utf8());
        return keys > 0 || (keys == 0 && row.value().stamp() < mark.position());
    }
}
