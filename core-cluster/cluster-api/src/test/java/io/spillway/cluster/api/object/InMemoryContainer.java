package io.spillway.cluster.api.object;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.ContainerStat;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;

/** A container of {@link InMemoryObjectStore}; guarded by the store's lock. */
final class InMemoryContainer {
    private static final Comparator<UploadListing.Upload> UPLOAD_ORDER = Comparator
            .comparing(UploadListing.Upload::key).thenComparing(upload -> upload.id().value());

    final ContainerStat stat;
    Tags tags = Tags.NONE;
    List<NotificationRule> notifications = List.of();
    Versioning versioning = Versioning.OFF;
    Optional<ObjectLock.Settings> locking = Optional.empty();
    Optional<StoredLifecycle> lifecycle = Optional.empty();
    final Map<String, String> settings = new HashMap<>();
    /** Current versions. */
    final NavigableMap<ObjectKey, StoredObject> objects = new TreeMap<>();
    /** All other versions and the markers of each key, the latest first. */
    final NavigableMap<ObjectKey, List<Former>> former = new TreeMap<>();
    final NavigableMap<String, InMemoryUpload> uploads = new TreeMap<>();
    /** The order of all versions that ever were here. */
    private final Map<VersionId, Long> positions = new HashMap<>();

    /** @param completed the upload that made it, if it was made by one */
    @SuppressWarnings("ArrayRecordComponent") // never compared; the array stays inside the store
    record StoredObject(ObjectStat stat, byte[] bytes, Optional<UploadId> completed) {}

    /**
     * @param by who wrote it; told of delete markers only
     * @param object none for a delete marker
     */
    record Former(VersionId id, boolean named, Instant modified, String by, Optional<StoredObject> object) {
        static Former of(StoredObject object) {
            return new Former(object.stat().version(), object.stat().publicId().isPresent(), object.stat().modified(),
                    "", Optional.of(object));
        }

        boolean is(VersionId wanted) {
            return wanted.equals(VersionId.NULL) ? !named : wanted.equals(id);
        }

        VersionId publicId() {
            return named ? id : VersionId.NULL;
        }

        DeleteMarker marker(ObjectKey key) {
            return new DeleteMarker(key, publicId(), modified, by);
        }
    }

    InMemoryContainer(ContainerStat stat) {
        this.stat = stat;
    }

    /** All of a key, the latest first. */
    List<Former> history(ObjectKey key) {
        return Stream.concat(Optional.ofNullable(objects.get(key)).map(Former::of).stream(),
                former.getOrDefault(key, List.of()).stream()).toList();
    }

    StoredObject find(ObjectRef ref) throws ObjectStoreException {
        List<Former> history = history(ref.key());
        if (ref.version().isEmpty()) {
            Optional<Former> latest = history.stream().findFirst();
            return latest.flatMap(Former::object).orElseThrow(() -> new ObjectStoreException.NoSuchKey(ref.container(),
                    ref.key(), latest.map(there -> there.marker(ref.key()))));
        }
        Former exact = history.stream().filter(one -> one.is(ref.version().get())).findFirst()
                .orElseThrow(() -> new ObjectStoreException.NoSuchVersion(ref));
        return exact.object()
                .orElseThrow(() -> new ObjectStoreException.IsDeleteMarker(ref, exact.marker(ref.key())));
    }

    /** Makes this the latest of its key. */
    void add(ObjectKey key, Former latest) {
        List<Former> before = new ArrayList<>(history(key));
        switch (versioning) {
            case OFF -> before.clear();
            case ENABLED -> {
                // All stay.
            }
            case SUSPENDED -> before.removeIf(one -> !one.named());
        }
        before.addFirst(latest);
        positions.put(latest.id(), positions.size() + 1L);
        keep(key, before);
    }

    /** Removes one for good. Answers what it was. */
    Optional<Former> remove(ObjectKey key, VersionId version) {
        List<Former> left = new ArrayList<>(history(key));
        Optional<Former> gone = left.stream().filter(one -> one.is(version)).findFirst();
        gone.ifPresent(left::remove);
        keep(key, left);
        return gone;
    }

    /** Instead of one that is there. */
    void replace(ObjectKey key, StoredObject other) {
        keep(key, history(key).stream()
                .map(one -> one.id().equals(other.stat().version()) ? Former.of(other) : one).toList());
    }

    private void keep(ObjectKey key, List<Former> history) {
        objects.remove(key);
        former.remove(key);
        boolean current = !history.isEmpty() && history.getFirst().object().isPresent();
        if (current) {
            objects.put(key, history.getFirst().object().get());
        }
        if (history.size() > (current ? 1 : 0)) {
            former.put(key, List.copyOf(history.subList(current ? 1 : 0, history.size())));
        }
    }

    /** The same with the time at which a lifecycle rule expires it. */
    ObjectStat current(ObjectStat stat) {
        return lifecycle.map(stored -> stat.withExpiry(stored.deadlines())).orElse(stat);
    }

    /** A stat as readers get it. */
    ObjectStat named(ObjectStat stat) {
        return versioning == Versioning.OFF || stat.publicId().isPresent()
                ? stat
                : new ObjectStat(stat.ref(), Optional.of(VersionId.NULL), stat.size(), stat.etag(), stat.modified(),
                        stat.attributes(), stat.tags(), stat.checksums(), stat.storagePolicy(), stat.storageClass(),
                        stat.partSizes(), stat.lock());
    }

    private long position(Former version) {
        return positions.getOrDefault(version.id(), 0L);
    }

    VersionListing list(VersionListRequest request) {
        OptionalLong lastPosition = OptionalLong.empty();
        List<VersionListing.Entry> found = new ArrayList<>();
        TreeSet<ObjectKey> prefixes = new TreeSet<>();
        Optional<String> lastKey = Optional.empty();
        Optional<VersionId> lastVersion = Optional.empty();
        SortedSet<ObjectKey> keys = new TreeSet<>(objects.keySet());
        keys.addAll(former.keySet());
        for (ObjectKey key : keys) {
            List<Former> history = history(key);
            int first = 0;
            if (key.value().equals(request.afterKey()) && request.afterVersion().isPresent()) {
                VersionId marker = request.afterVersion().get();
                long position = request.afterPosition().orElseGet(() -> positions.getOrDefault(history.stream()
                        .filter(one -> one.is(marker)).map(Former::id).findFirst().orElse(marker), 0L));
                first = (int) history.stream().filter(one -> position(one) >= position).count();
            } else if (!isBehind(key.value(), request.prefix(), request.delimiter(), request.afterKey())) {
                continue;
            }
            Optional<String> folded = fold(key.value(), request.prefix(), request.delimiter());
            for (int at = first; at < history.size() && key.value().startsWith(request.prefix()); at++) {
                if (folded.isPresent() && prefixes.contains(new ObjectKey(folded.get()))) {
                    break;
                }
                if (found.size() + prefixes.size() == request.limit()) {
                    return new VersionListing(found, values(prefixes), lastKey, lastVersion, lastPosition);
                }
                Former one = history.get(at);
                lastKey = Optional.of(folded.orElse(key.value()));
                lastVersion = folded.isPresent() ? Optional.empty() : Optional.of(one.publicId());
                lastPosition = folded.isEmpty() && !one.named() && history.size() > 1
                        ? OptionalLong.of(position(one))
                        : OptionalLong.empty();
                boolean latest = at == 0;
                folded.ifPresentOrElse(prefix -> prefixes.add(new ObjectKey(prefix)),
                        () -> found.add(one.object().isPresent()
                                ? new VersionListing.Version(one.publicId(), one.object().get().stat(), latest)
                                : new VersionListing.Marker(one.marker(key), latest)));
            }
        }
        return new VersionListing(found, values(prefixes), Optional.empty(), Optional.empty());
    }

    InMemoryUpload find(MultipartUploads.UploadRef ref) throws ObjectStoreException {
        InMemoryUpload upload = uploads.get(ref.id().value());
        if (upload == null || !upload.request().key().equals(ref.key())) {
            throw new ObjectStoreException.NoSuchUpload(ref.id());
        }
        return upload;
    }

    /** Of the version that is named, or of the current one. */
    void require(ObjectRef ref, WriteCondition condition) throws ObjectStoreException {
        StoredObject current = ref.version().isEmpty()
                ? objects.get(ref.key())
                : history(ref.key()).stream().filter(one -> one.is(ref.version().get())).findFirst()
                        .flatMap(Former::object).orElse(null);
        boolean holds = switch (condition) {
            case WriteCondition.Always _ -> true;
            case WriteCondition.IfAbsent _ -> current == null;
            case WriteCondition.IfPresent _ -> current != null;
            case WriteCondition.IfVersion(var version) -> current != null && current.stat().version().equals(version);
            case WriteCondition.IfMatch match -> current != null && current.stat().etag().equals(match.etag());
            case WriteCondition.IfVersioned(var other) -> {
                if (versioning != Versioning.ENABLED) {
                    throw new ObjectStoreException.PreconditionFailed(condition.toString());
                }
                require(ref, other);
                yield true;
            }
        };
        if (!holds && current == null) {
            throw new ObjectStoreException.NoSuchKey(ref.container(), ref.key());
        }
        if (!holds) {
            throw new ObjectStoreException.PreconditionFailed(condition.toString());
        }
    }

    Listing list(ListRequest request) {
        List<ObjectStat> found = new ArrayList<>();
        TreeSet<ObjectKey> prefixes = new TreeSet<>();
        String last = "";
        for (StoredObject object : objects.values()) {
            String key = object.stat().ref().key().value();
            if (!isBehind(key, request.prefix(), request.delimiter(), request.after())) {
                continue;
            }
            Optional<String> folded = fold(key, request.prefix(), request.delimiter());
            if (folded.isPresent() && prefixes.contains(new ObjectKey(folded.get()))) {
                continue;
            }
            if (found.size() + prefixes.size() == request.limit()) {
                return new Listing(found, values(prefixes),
                        request.limit() == 0 ? Optional.empty() : Optional.of(last));
            }
            last = folded.orElse(key);
            folded.ifPresentOrElse(prefix -> prefixes.add(new ObjectKey(prefix)), () -> found.add(object.stat()));
        }
        return new Listing(found, values(prefixes), Optional.empty());
    }

    UploadListing list(UploadListRequest request) {
        List<UploadListing.Upload> found = new ArrayList<>();
        TreeSet<ObjectKey> prefixes = new TreeSet<>();
        Optional<String> lastKey = Optional.empty();
        Optional<UploadId> lastUpload = Optional.empty();
        for (UploadListing.Upload upload : uploads.values().stream().map(InMemoryUpload::listed).sorted(UPLOAD_ORDER)
                .toList()) {
            if (!isBehind(upload, request)) {
                continue;
            }
            Optional<String> folded = fold(upload.key().value(), request.prefix(), request.delimiter());
            if (folded.isPresent() && prefixes.contains(new ObjectKey(folded.get()))) {
                continue;
            }
            if (found.size() + prefixes.size() == request.limit()) {
                return new UploadListing(found, values(prefixes), lastKey, lastUpload);
            }
            lastKey = Optional.of(folded.orElse(upload.key().value()));
            lastUpload = folded.isPresent() ? Optional.empty() : Optional.of(upload.id());
            folded.ifPresentOrElse(prefix -> prefixes.add(new ObjectKey(prefix)), () -> found.add(upload));
        }
        return new UploadListing(found, values(prefixes), Optional.empty(), Optional.empty());
    }

    private static boolean isBehind(UploadListing.Upload upload, UploadListRequest request) {
        String key = upload.key().value();
        if (key.equals(request.afterKey()) && request.afterUpload().isPresent()) {
            return key.startsWith(request.prefix())
                    && upload.id().value().compareTo(request.afterUpload().get().value()) > 0;
        }
        return isBehind(key, request.prefix(), request.delimiter(), request.afterKey());
    }

    private static boolean isBehind(String key, String prefix, String delimiter, String after) {
        if (!key.startsWith(prefix)) {
            return false;
        }
        boolean afterIsFolded = fold(after, prefix, delimiter).equals(Optional.of(after));
        if (afterIsFolded && key.startsWith(after)) {
            return false;
        }
        return Arrays.compareUnsigned(key.getBytes(StandardCharsets.UTF_8),
                after.getBytes(StandardCharsets.UTF_8)) > 0;
    }

    /** The folded prefix that stands for this key in the listing, if one does. */
    private static Optional<String> fold(String key, String prefix, String delimiter) {
        if (delimiter.isEmpty() || !key.startsWith(prefix)) {
            return Optional.empty();
        }
        int at = key.indexOf(delimiter, prefix.length());
        return at < 0 ? Optional.empty() : Optional.of(key.substring(0, at + delimiter.length()));
    }

    private static List<String> values(SortedSet<ObjectKey> keys) {
        return keys.stream().map(ObjectKey::value).toList();
    }
}
