package io.spillway.functions.runtime;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.object.Tags;
import io.spillway.functions.sandbox.Guest;

/** The host calls on objects. The store authorises each like the matching S3 request. */
final class ObjectCalls {
    /** Bounds the heap that a page of long keys takes. */
    private static final int MAX_PAGE = 200;
    /** As in S3. */
    private static final int MAX_TAGS = 10;
    private static final int MAX_METADATA = 2048;
    private static final String GET = "s3:GetObject";
    private static final String GET_TAGS = "s3:GetObjectTagging";
    private static final String PUT_TAGS = "s3:PutObjectTagging";

    private final ObjectStore store;
    private final Principal principal;
    private final Run run;
    private final Clock clock;
    /** The event's version stands for its key, until the function overwrites it. */
    private Optional<ObjectRef> subject;
    /** Consecutive ranges of one key come from one version. */
    private Optional<ObjectRef> reading = Optional.empty();

    ObjectCalls(ObjectStore store, Principal principal, Run run, Clock clock) {
        this.store = store;
        this.principal = principal;
        this.run = run;
        this.clock = clock;
        subject = run.invocation.object();
    }

    Form stat(Form args) throws ObjectStoreException {
        ObjectRef object = object(args);
        try {
            ObjectStat stat = store.stat(context(GET, GET_TAGS), object);
            return details(stat).withGroup("tag.", stat.tags().pairs());
        } catch (ObjectStoreException.AccessDenied _) {
            return details(store.stat(context(GET), object));
        }
    }

    private static Form details(ObjectStat stat) {
        return summary(stat).withGroup("meta.", stat.attributes().metadata())
                .with("content-type", stat.attributes().headers().getOrDefault("content-type", ""));
    }

    private static Form summary(ObjectStat stat) {
        return new Form().with("key", stat.ref().key().value()).with("size", stat.size()).with("etag", stat.etag())
                .with("modified", stat.modified()).with("storage-class", stat.storageClass());
    }

    Stream<Form> list(Form args) throws ObjectStoreException {
        var request = new ObjectReader.ListRequest(args.get("prefix", ""), "", args.get("after", ""), MAX_PAGE);
        RequestContext context = context("s3:ListBucket").with(keys -> {
            keys.add("s3:prefix", request.prefix());
            keys.add("s3:max-keys", MAX_PAGE);
        });
        return store.list(context, run.function.id().account().namespace().bucket(args.require("bucket")), request)
                .objects().stream()
                .map(ObjectCalls::summary);
    }

    int read(Form args, Guest.Span target) throws ObjectStoreException, IOException {
        long offset = Long.parseLong(args.get("offset", "0"));
        if (offset < 0) {
            throw new IllegalArgumentException("the offset must not be negative");
        }
        try (ObjectContent content = store.get(context(GET), object(args))) {
            reading = Optional.of(content.stat().ref());
            int length = Math.clamp(content.stat().size() - offset, 0, target.length());
            if (length > 0) {
                content.select(new ObjectContent.ByteRange(offset, length));
            }
            byte[] buffer = new byte[Math.min(length, Run.CHUNK)];
            for (int done = 0; done < length;) {
                int count = content.read(ByteBuffer.wrap(buffer));
                if (count < 0) {
                    throw new EOFException(content.stat().ref() + " ended early");
                }
                target.put(done, buffer, count);
                done += count;
                run.readBytes += count;
                run.checkTime();
            }
            return length;
        }
    }

    void write(Form args, Guest.Span body) throws ObjectStoreException, IOException {
        ObjectRef object = object(args);
        Tags tags = checked(args.group("tag."));
        var request = new ObjectWriter.PutRequest(object.container(), object.key(), attributes(args), tags, Set.of(),
                Optional.empty(), ObjectWriter.WriteCondition.ALWAYS);
        RequestContext context = (tags.pairs().isEmpty() ? context("s3:PutObject") : context("s3:PutObject", PUT_TAGS))
                .with(keys -> {
                    keys.addRequestTags(tags.pairs());
                    keys.replace(Map.of("s3:objectcreationoperation", List.of("true")));
                });
        store.authorise(context, Action.WRITE_OBJECT, object);
        run.chargeOutput(body.length());
        if (run.invocation.dryRun()) {
            run.effects.add("write " + name(object) + " (" + body.length() + " bytes)");
            return;
        }
        store.put(context, request, new Body(body));
        subject = subject.filter(pinned -> !sameKey(pinned, object));
        reading = reading.filter(pinned -> !sameKey(pinned, object));
    }

    private static ObjectStat.ObjectAttributes attributes(Form args) {
        Map<String, String> metadata = new TreeMap<>();
        args.group("meta.")
                .forEach((name, value) -> metadata.put(name.toLowerCase(Locale.ROOT), Form.header(name, value)));
        if (metadata.entrySet().stream().mapToInt(pair -> pair.getKey().length() + pair.getValue().length())
                .sum() > MAX_METADATA) {
            throw new IllegalArgumentException("an object has at most " + MAX_METADATA + " bytes of metadata");
        }
        return new ObjectStat.ObjectAttributes(
                Map.of("content-type",
                        Form.header("content-type", args.get("content-type", "application/octet-stream"))),
                metadata);
    }

    /** Keeps the object's other tags. A call that changes nothing causes no write and no event. */
    void tag(Form args) throws ObjectStoreException {
        ObjectStat stat = store.stat(context(GET_TAGS), object(args));
        Map<String, String> pairs = new TreeMap<>(stat.tags().pairs());
        pairs.keySet().removeAll(args.group("remove.").keySet());
        pairs.putAll(args.group("tag."));
        Tags tags = checked(pairs);
        if (run.invocation.dryRun()) {
            if (!tags.equals(stat.tags())) {
                store.authorise(context(PUT_TAGS).with(keys -> keys.addRequestTags(pairs)), Action.TAG_OBJECT,
                        stat.ref());
            }
            run.effects.add("tag " + name(stat.ref()) + " " + pairs);
        } else if (!tags.equals(stat.tags())) {
            store.setTags(context(PUT_TAGS), stat.ref(), tags);
        }
    }

    private static Tags checked(Map<String, String> pairs) {
        if (pairs.size() > MAX_TAGS) {
            throw new IllegalArgumentException("an object has at most " + MAX_TAGS + " tags");
        }
        pairs.forEach((key, value) -> {
            if (!Tags.isValidKey(key) || Tags.isReserved(key) || !Tags.isValidValue(value)) {
                throw new IllegalArgumentException(
                        "the tag " + key + " is invalid; use letters, digits, spaces and _.:/=+-@,"
                                + " at most 128 in a key and 256 in a value, and no aws: prefix");
            }
        });
        return new Tags(pairs);
    }

    private ObjectRef object(Form args) {
        ObjectRef named = ObjectRef.current(run.function.id().account().namespace().bucket(args.require("bucket")),
                new ObjectKey(args.require("key")));
        return reading.filter(pinned -> sameKey(pinned, named))
                .or(() -> subject.filter(pinned -> sameKey(pinned, named))).orElse(named);
    }

    private static boolean sameKey(ObjectRef one, ObjectRef other) {
        return one.container().equals(other.container()) && one.key().equals(other.key());
    }

    private static String name(ObjectRef object) {
        return object.container().localName() + "/" + object.key().value();
    }

    private RequestContext context(String... permissions) {
        Instant now = clock.instant();
        return new RequestContext(principal, "function:" + run.function.id().name(), Optional.empty(),
                now.plus(run.remaining()),
                new AccessRequest(List.of(permissions), Optional.empty(), keys -> {
                    keys.add("aws:CurrentTime", now);
                    keys.add("aws:EpochTime", now.getEpochSecond());
                    keys.add("aws:SecureTransport", true);
                    keys.add("s3:ObjectCreationOperation", false);
                }, Optional.empty()));
    }

    /** Streams from the guest's memory. */
    private static final class Body implements ObjectSource {
        private final Guest.Span bytes;
        private int position;

        Body(Guest.Span bytes) {
            this.bytes = bytes;
        }

        @Override
        public OptionalLong length() {
            return OptionalLong.of(bytes.length());
        }

        @Override
        public int read(ByteBuffer target) {
            if (position == bytes.length()) {
                return -1;
            }
            byte[] next = bytes.get(position, Math.min(target.remaining(), Run.CHUNK));
            target.put(next);
            position += next.length;
            return next.length;
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }
    }
}
