package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkDigester;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.encryption.ObjectEncryption;

/** Looks up and reads many objects with a few queries. Whatever is unusual is left to the single read. */
record ClusterBatchReads(ClusterReads store, LocalNode node, AccessCheck access,
        ObjectEncryption encryption) implements BatchReads {
    /** Keeps an answer of inline bodies to a MiB. */
    private static final int ROWS_PER_QUERY = 64;
    private static final String LAST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);

    @Override
    public Map<ObjectKey, Listed> find(ContainerName bucket, Collection<ObjectKey> keys) throws ObjectStoreException {
        ContainerRef container = access.find(bucket).ref();
        Set<ObjectKey> wanted = new HashSet<>(keys);
        List<ObjectKey> sorted = keys.stream().sorted().toList();
        Map<ObjectKey, Listed> found = new HashMap<>();
        String after = "";
        int limit = ListRequest.MAX_LIMIT;
        int next = 0;
        while (next < sorted.size()) {
            String before = justBefore(sorted.get(next).value());
            var page = node.directory().list(container, new ListRequest("", "",
                    after.startsWith(before) ? after : before, Math.min(limit, sorted.size() - next)));
            for (ObjectVersion version : page.versions()) {
                if (wanted.contains(version.key())) {
                    found.put(version.key(),
                            new Listed(version.stat(bucket), version.lastRead(), version.onlyTarget()));
                }
            }
            if (page.next().isEmpty()) {
                break;
            }
            after = page.next().get();
            int position = Collections.binarySearch(sorted, new ObjectKey(after));
            int passed = Math.max(next, position < 0 ? -position - 1 : position + 1);
            // Pages shrink where the bucket has many other keys between the wanted ones.
            limit = Math.clamp(2L * (passed - next), 2, ListRequest.MAX_LIMIT);
            next = passed;
        }
        return found;
    }

    @Override
    public List<KeyAndSize> listSizes(ContainerName bucket, String prefix, String after) throws ObjectStoreException {
        ContainerRef container = access.find(bucket).ref();
        // The bucket's leader may run the previous release.
        return node.directory().levels().has(FormatFeature.SIZE_LISTINGS)
                ? node.directory().listSizes(container, prefix, after)
                : node.directory().list(container, new ListRequest(prefix, "", after, ListRequest.MAX_LIMIT)).versions()
                        .stream().map(version -> new KeyAndSize(version.key().value(), version.head().size())).toList();
    }

    @Override
    public BucketAsOf asOf(ContainerName bucket, Instant moment) {
        return new ClusterBucketAsOf(store, bucket, moment);
    }

    /** A text before the key. Only keys that start with this text lie between the two. */
    private static String justBefore(String key) {
        int last = key.codePointBefore(key.length());
        String stem = key.substring(0, key.length() - Character.charCount(last));
        int previous = last == Character.MAX_SURROGATE + 1 ? Character.MIN_SURROGATE - 1 : last - 1;
        return last == 0 ? stem : stem + Character.toString(previous) + LAST_CHARACTER;
    }

    @Override
    public List<Optional<ObjectContent>> fetch(ContainerName bucket, List<ObjectStat> versions)
            throws ObjectStoreException {
        return fetch(bucket, versions, Optional::of);
    }

    @Override
    public List<Optional<ObjectContent>> fetchFromTargets(ContainerName bucket, List<ObjectStat> versions)
            throws ObjectStoreException {
        return fetch(bucket, versions, StoredContent::withoutLocalCopy);
    }

    @Override
    public ObjectContent openInTarget(ContainerName bucket, ObjectStat version) throws ObjectStoreException {
        StoredContent stored = StoredContent.open(node, access.find(bucket).ref(), version)
                .orElseThrow(() -> new ObjectStoreException.NoSuchVersion(version.ref()));
        stored.ignoreLocalCopies();
        return encryption.decrypt(stored, Optional.empty(), () -> {});
    }

    private List<Optional<ObjectContent>> fetch(ContainerName bucket, List<ObjectStat> versions,
            Function<Metachunk, Optional<Metachunk>> source) throws ObjectStoreException {
        ContainerRef container = access.find(bucket).ref();
        List<Optional<Metachunk>> rows = new ArrayList<>();
        for (int from = 0; from < versions.size(); from += ROWS_PER_QUERY) {
            rows.addAll(node.directory().singleMetachunks(container, versions.subList(from,
                    Math.min(versions.size(), from + ROWS_PER_QUERY)).stream().map(ObjectStat::version).toList()));
        }
        Map<Integer, byte[]> bodies = new ConcurrentHashMap<>();
        List<RemoteCopy> copies = new ArrayList<>();
        List<Integer> owners = new ArrayList<>();
        for (int i = 0; i < versions.size(); i++) {
            int index = i;
            Metachunk row = rows.get(index).flatMap(source).orElse(null);
            if (row == null) {
                bodies.put(index, new byte[0]);
            } else if (row.location() instanceof Location.Remote(RemoteCopy copy)) {
                copies.add(copy);
                owners.add(index);
            } else {
                readLocal(row).ifPresent(bytes -> bodies.put(index, bytes));
            }
        }
        node.remote().readEach(copies, (bytes, copy) -> {
            if (matches(rows.get(owners.get(copy)).orElseThrow(), bytes)) {
                bodies.put(owners.get(copy), bytes);
            }
        });
        return IntStream.range(0, versions.size()).mapToObj(index -> Optional.ofNullable(bodies.get(index))
                .flatMap(bytes -> open(versions.get(index), bytes))).toList();
    }

    private static boolean matches(Metachunk row, byte[] bytes) {
        ChunkDigester digester = new ChunkDigester();
        digester.update(bytes, 0, bytes.length);
        return Arrays.equals(digester.finish().blocks().toBytes(), row.blocks().bytes());
    }

    /**
     * Reads a local metachunk. Returns empty if any replica fails, so that the single-object read triggers its repair.
     */
    private Optional<byte[]> readLocal(Metachunk row) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(row.length()));
        try (MetachunkReader reader = new MetachunkReader(node, row)) {
            while (bytes.hasRemaining()) {
                int _ = reader.read(bytes.position(), bytes.remaining(), bytes.limit(), bytes);
            }
            return Optional.of(bytes.array()).filter(_ -> !reader.isDamaged() && reader.missingReplicas().isEmpty());
        } catch (ObjectStoreException _) {
            return Optional.empty();
        }
    }

    private Optional<ObjectContent> open(ObjectStat version, byte[] stored) {
        if (stored.length != Envelope.storedSize(version)
                || version.attributes().system(ObjectFilters.MANIFEST).isPresent()) {
            return Optional.empty();
        }
        try {
            return Optional.of(encryption.decrypt(new InMemory(version, ByteBuffer.wrap(stored)), Optional.empty(),
                    () -> {}));
        } catch (ObjectStoreException _) {
            return Optional.empty();
        }
    }

    private record InMemory(ObjectStat stat, ByteBuffer bytes) implements ObjectContent {
        @Override
        public void select(ByteRange range) {
            bytes.limit(Math.toIntExact(range.end())).position(Math.toIntExact(range.offset()));
        }

        @Override
        public int read(ByteBuffer target) {
            if (!bytes.hasRemaining()) {
                return -1;
            }
            int count = Math.min(bytes.remaining(), target.remaining());
            target.put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            return count;
        }

        @Override
        public void close() {}
    }
}
