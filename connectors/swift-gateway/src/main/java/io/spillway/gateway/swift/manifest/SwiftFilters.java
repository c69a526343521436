package io.spillway.gateway.swift.manifest;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Joins the segments of large objects and hides expired objects. It runs inside the store, so S3 reads what Swift
 * wrote, even on a node without a Swift port. Each segment is read with the caller's own permissions.
 *
 * @param next the filters of functions, which see the joined content
 */
public record SwiftFilters(ObjectReader store, ContainerNames names, ObjectFilters next,
        Clock clock) implements ObjectFilters {
    /** How many manifests enclose the current call to the store. */
    private static final ScopedValue<Integer> DEPTH = ScopedValue.newInstance();
    private static final int MAX_DEPTH = 10;
    /** A reader keeps all segment names in memory. */
    private static final int MAX_DYNAMIC_SEGMENTS = 10_000;
    private static final int BYTES_PER_SEGMENT = 200;
    /** The KiB of manifests that open reads may hold: a sixteenth of the heap. */
    private static final Semaphore MEMORY = new Semaphore((int) (Runtime.getRuntime().maxMemory() / 16 / 1024));

    /** Calls the store so that it reads and copies manifests themselves. */
    public static <T> T unjoined(ScopedValue.CallableOp<T, ObjectStoreException> call) throws ObjectStoreException {
        return ScopedValue.where(DEPTH, MAX_DEPTH).call(call);
    }

    /** Calls the store so that it joins only static manifests, as it does for a segment. */
    public static <T> T asSegment(ScopedValue.CallableOp<T, ObjectStoreException> call) throws ObjectStoreException {
        return ScopedValue.where(DEPTH, 1).call(call);
    }

    /** Tiering and replication work on stored bytes. */
    private static boolean joins(RequestContext context) {
        return (!context.access().isOperator() || context.principal().equals(EXPORT)) && DEPTH.orElse(0) < MAX_DEPTH;
    }

    @Override
    public Optional<ReadFilter> onRead(RequestContext context, AccountName owner, ObjectStat object) {
        if (isExpired(object) && !context.access().isOperator()
                && !(object.publicId().isPresent() && namesVersion(context.access()))) {
            return Optional.of(stored -> {
                stored.close();
                throw new ObjectStoreException.NoSuchKey(object.ref().container(), object.ref().key());
            });
        }
        Optional<Manifest> manifest = Manifest.of(object.attributes());
        if (manifest.isEmpty() || !joins(context) || DEPTH.isBound() && manifest.get() instanceof Manifest.Dynamic) {
            return next.onRead(context, owner, object);
        }
        Segments segments = new Segments(store, names, context.withRequiredPermissions("s3:GetObject")
                .with(Encryption.Request.NONE),
                owner, DEPTH.orElse(0) + 1);
        return Optional.of(stored -> {
            ObjectContent joined = segments.join(stored, manifest.get());
            Optional<ReadFilter> function = next.onRead(context, owner, joined.stat());
            return function.isPresent() ? function.get().apply(joined) : joined;
        });
    }

    @Override
    public Optional<WriteFilter> onWrite(RequestContext context, AccountName owner, PutRequest request,
            OptionalLong size) {
        if (Manifest.of(request.attributes()).isEmpty()) {
            return next.onWrite(context, owner, request, size);
        }
        return next.onWrite(context, owner, request, OptionalLong.empty()).map(_ -> (_, _) -> {
            throw new ObjectStoreException.FunctionRefused("a function checks uploads to " + request.container() + "/"
                    + request.key() + "; send the object in a single PUT, not in segments");
        });
    }

    @Override
    public ObjectFilters readingFrom(ObjectReader segments) {
        return new SwiftFilters(segments, names, next, clock);
    }

    @Override
    public boolean isExpired(ObjectStat object) {
        return Expirer.isExpired(object, clock);
    }

    @Override
    public ObjectStat describeInListing(RequestContext context, ObjectStat object) {
        return Manifest.of(object.attributes()).orElse(null) instanceof Manifest.Static(long size, String etag)
                && joins(context) ? resized(object, size, etag) : object;
    }

    @Override
    public ObjectAttributes attributesForCopy(RequestContext context, ObjectAttributes source) {
        if (!joins(context)) {
            return source;
        }
        Map<String, String> headers = new HashMap<>(source.headers());
        headers.remove(Expirer.DELETE_AT);
        return new ObjectAttributes(headers, source.metadata()).withSystem(MANIFEST, Optional.empty());
    }

    private static boolean namesVersion(AccessRequest request) {
        return request.source().map(List::of).orElse(request.permissions()).contains("s3:GetObjectVersion");
    }

    /** Returns what frees the memory and closes the manifest. */
    private static Runnable reserve(ObjectContent stored, long bytes) throws ObjectStoreException {
        int permits = (int) (bytes / 1024);
        if (!MEMORY.tryAcquire(permits)) {
            throw new ObjectStoreException.Unavailable("too many large objects are being read; retry",
                    Duration.ofSeconds(1));
        }
        return () -> {
            MEMORY.release(permits);
            stored.close();
        };
    }

    private static ObjectStat resized(ObjectStat object, long size, String etag) {
        return new ObjectStat(object.ref(), object.publicId(), size, etag, object.modified(), object.attributes(),
                object.tags(), List.of(),
                object.storagePolicy(), object.storageClass(), List.of(), object.lock(), object.expires());
    }

    private record Segments(ObjectReader store, ContainerNames names, RequestContext context, AccountName owner,
            int depth) {
        ObjectContent join(ObjectContent stored, Manifest manifest) throws ObjectStoreException {
            try {
                return switch (manifest) {
                    case Manifest.Static(long size, String etag) ->
                        new JoinedContent(reserve(stored, stored.stat().size()), resized(stored.stat(), size, etag),
                                size, () -> loadStaticSegments(stored));
                    case Manifest.Dynamic(String location) ->
                        joinDynamicSegments(stored, SwiftPath.in(owner, SwiftPath.decode(location)));
                };
            } catch (SwiftException e) {
                stored.close();
                throw new ObjectStoreException.InvalidPart(1, String.valueOf(e.getMessage()));
            } catch (ObjectStoreException | RuntimeException e) {
                stored.close();
                throw e;
            }
        }

        private List<JoinedContent.Piece> loadStaticSegments(ObjectContent stored) throws IOException,
                ObjectStoreException {
            List<JoinedContent.Piece> pieces = new ArrayList<>();
            for (JsonNode segment : Manifest.segments(stored)) {
                pieces.add(segment.has("data")
                        ? new JoinedContent.Literal(ByteBuffer.wrap(Manifest.data(segment)))
                        : new JoinedContent.Slice(opener(pieces.size() + 1, segment.path("name").asText(),
                                segment.path("hash").asText(), segment.path("bytes").asLong()),
                                Manifest.range(segment)));
            }
            return pieces;
        }

        private ObjectContent joinDynamicSegments(ObjectContent stored, SwiftPath prefix)
                throws SwiftException, ObjectStoreException {
            ContainerName bucket = names.find(prefix)
                    .orElseThrow(() -> new ObjectStoreException.NoSuchKey(stored.stat().ref().container(),
                            stored.stat().ref().key()));
            RequestContext listing = context.withRequiredPermissions("s3:ListBucket")
                    .with(keys -> keys.replace(Map.of("s3:prefix", List.of(prefix.object()))));
            List<JoinedContent.Piece> pieces = new ArrayList<>();
            long held = 0;
            StringBuilder hashes = new StringBuilder();
            for (Optional<String> after = Optional.of(""); after.isPresent();) {
                if (pieces.size() >= MAX_DYNAMIC_SEGMENTS) {
                    throw new SwiftException(409, "a dynamic large object has at most " + MAX_DYNAMIC_SEGMENTS
                            + " segments; use larger ones");
                }
                Listing page = store.list(listing, bucket,
                        new ListRequest(prefix.object(), "", after.get(), ListRequest.MAX_LIMIT));
                for (ObjectStat segment : page.objects()) {
                    held += BYTES_PER_SEGMENT + segment.ref().key().value().length();
                    hashes.append(Manifest.hash(segment));
                    pieces.add(new JoinedContent.Slice(opener(pieces.size() + 1,
                            prefix.container() + "/" + segment.ref().key(), Manifest.hash(segment), segment.size()),
                            new ByteRange(0, segment.size())));
                }
                after = page.next();
            }
            long size = pieces.stream().mapToLong(JoinedContent::length).reduce(0, Math::addExact);
            return new JoinedContent(reserve(stored, held),
                    resized(stored.stat(), size, Manifest.md5(hashes.toString().getBytes(UTF_8)) + "-" + pieces.size()),
                    size, () -> pieces);
        }

        private JoinedContent.Opener opener(int number, String path, String hash, long size) {
            return () -> {
                try {
                    ObjectRef ref = names.object(SwiftPath.in(owner, path));
                    ObjectContent segment = ScopedValue.where(DEPTH, depth).call(() -> store.get(context, ref));
                    if (segment.stat().size() == size && Manifest.hash(segment.stat()).equals(hash)) {
                        return segment;
                    }
                    segment.close();
                    throw new ObjectStoreException.InvalidPart(number,
                            "the segment " + path + " has changed or is nested too deeply; upload the object again");
                } catch (SwiftException | ObjectStoreException.NoSuchKey _) {
                    throw new ObjectStoreException.InvalidPart(number,
                            "the segment " + path + " is missing; upload the object again");
                }
            };
        }
    }
}
