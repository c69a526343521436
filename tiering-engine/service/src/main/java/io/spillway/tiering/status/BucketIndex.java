package io.spillway.tiering.status;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;

/**
 * Lists, searches and sorts the keys of one bucket, holding two pages in memory at most. It checks no permission. An
 * instance stays with its bucket, even if another account later takes the name.
 */
public final class BucketIndex {
    /** Below the two minutes that a node waits for the leader. */
    public static final Duration SCAN_TIMEOUT = Duration.ofSeconds(100);

    /** Begins a search by tag: {@code tag:KEY} or {@code tag:KEY=VALUE}. */
    private static final String TAG = "tag:";

    private final Directory directory;
    private final ContainerEntry bucket;
    private final Clock clock;

    BucketIndex(Directory directory, ContainerName name, Clock clock) throws ObjectStoreException {
        directory.awaitCurrent();
        this.directory = directory;
        this.bucket = directory.findContainer(name).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
        this.clock = clock;
    }

    /** The order of a search. Ties are in key order. */
    public enum Order {
        NAME, LARGEST, SMALLEST, NEWEST, OLDEST;

        private long rank(ObjectStat object) {
            return switch (this) {
                case NAME -> 0;
                case LARGEST -> -object.size();
                case SMALLEST -> object.size();
                case NEWEST -> -object.modified().toEpochMilli();
                case OLDEST -> object.modified().toEpochMilli();
            };
        }
    }

    /**
     * An object, a version or a delete marker.
     *
     * @param version empty in a listing of current objects
     * @param stat empty for a delete marker
     */
    public record Row(ObjectKey key, String version, boolean latest, Instant modified, Optional<ObjectStat> stat) {
        private static Row current(ObjectStat stat) {
            return new Row(stat.ref().key(), "", true, stat.modified(), Optional.of(stat));
        }

        private static Row of(VersionListing.Entry entry) {
            return switch (entry) {
                case VersionListing.Version version -> new Row(entry.key(), entry.id().toString(), entry.latest(),
                        version.stat().modified(), Optional.of(version.stat()));
                case VersionListing.Marker marker -> new Row(entry.key(), entry.id().toString(), entry.latest(),
                        marker.marker().modified(), Optional.empty());
            };
        }
    }

    /** @param cursor the {@code after} of the next request to the same method; empty at the end */
    public record Page(List<String> folders, List<Row> rows, String cursor) {}

    private record Position(long rank, ObjectKey key) {
        static final Comparator<Position> ORDER = Comparator.comparingLong(Position::rank).thenComparing(Position::key);
    }

    public ContainerEntry bucket() {
        return bucket;
    }

    public Page objects(ListRequest request) throws ObjectStoreException {
        var page = directory.list(bucket.ref(), request);
        return new Page(page.prefixes(),
                page.versions().stream().map(version -> Row.current(version.stat(bucket.name()))).toList(),
                page.next().orElse(""));
    }

    public Page versions(ListRequest request) throws ObjectStoreException {
        List<String> after = fields(request.after().isEmpty() ? "::" : request.after(), 3);
        VersionListing page = directory.versions(bucket.ref(),
                new VersionListRequest(request.prefix(), request.delimiter(), after.get(2),
                        Optional.of(after.get(0)).filter(id -> !id.isEmpty()).map(VersionId::parse),
                        after.get(1).isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(after.get(1))),
                        request.limit()));
        String version = page.nextVersion().map(VersionId::toString).orElse("");
        String position = page.nextPosition().isPresent() ? Long.toString(page.nextPosition().getAsLong()) : "";
        return new Page(page.prefixes(), page.entries().stream().map(Row::of).toList(),
                page.nextKey().map(key -> version + ":" + position + ":" + key).orElse(""));
    }

    /** Scans all current objects under the prefix for keys that contain the text, ignoring case. */
    public Page search(ListRequest request, String text, Order order, Predicate<ObjectKey> mayReadTags)
            throws ObjectStoreException, TimeoutException {
        Optional<Position> after = Optional.of(request.after()).filter(cursor -> !cursor.isEmpty())
                .map(cursor -> fields(cursor, 2))
                .map(parts -> new Position(Long.parseLong(parts.get(0)), new ObjectKey(parts.get(1))));
        String wanted = text.toLowerCase(Locale.ROOT);
        Instant deadline = clock.instant().plus(SCAN_TIMEOUT);
        TreeMap<Position, Row> best = new TreeMap<>(Position.ORDER);
        boolean more = false;
        Optional<String> next = Optional
                .of(after.filter(_ -> order == Order.NAME).map(last -> last.key().value()).orElse(""));
        while (next.isPresent() && !(more && order == Order.NAME)) {
            if (clock.instant().isAfter(deadline)) {
                throw new TimeoutException("the scan took more than " + SCAN_TIMEOUT.toSeconds()
                        + " s; search inside a folder, or use an inventory report");
            }
            var page = directory.list(bucket.ref(),
                    new ListRequest(request.prefix(), "", next.get(), ListRequest.MAX_LIMIT));
            for (var version : page.versions()) {
                if (more && order == Order.NAME) {
                    break;
                }
                ObjectStat object = version.stat(bucket.name());
                var position = new Position(order.rank(object), object.ref().key());
                if ((after.isEmpty() || Position.ORDER.compare(position, after.get()) > 0) && (text.startsWith(TAG)
                        ? hasTag(position.key(), text.substring(TAG.length())) && mayReadTags.test(position.key())
                        : position.key().value().substring(request.prefix().length()).toLowerCase(Locale.ROOT)
                                .contains(wanted))) {
                    best.put(position, Row.current(object));
                }
                if (best.size() > request.limit()) {
                    best.pollLastEntry();
                    more = true;
                }
            }
            next = page.next();
        }
        return new Page(List.of(), List.copyOf(best.values()),
                more ? best.lastKey().rank() + ":" + best.lastKey().key().value() : "");
    }

    /** A listing carries no tags. Both parts of a tag may contain an equals sign, so the pair is compared whole. */
    private boolean hasTag(ObjectKey key, String wanted) throws ObjectStoreException {
        return directory.findCurrentVersion(bucket.ref(), key).stream()
                .flatMap(version -> version.head().tags().pairs().entrySet().stream())
                .anyMatch(tag -> wanted.equals(tag.getKey()) || wanted.equals(tag.getKey() + "=" + tag.getValue()));
    }

    private static List<String> fields(String cursor, int count) {
        List<String> fields = List.of(cursor.split(":", count));
        if (fields.size() != count) {
            throw new IllegalArgumentException("the cursor belongs to another listing; start at the first page");
        }
        return fields;
    }
}
