package io.spillway.gateway.s3.object;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.ObjectWriter.Deletion;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.lock.LockRules;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Preconditions;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlInput;
import io.spillway.gateway.s3.xml.XmlOutput;

/** DeleteObjects: up to a thousand keys, each with a result of its own. */
public final class DeleteObjects {
    private static final int MAX_KEYS = 1000;
    /** Fits a thousand keys of the maximum length. */
    private static final int MAX_BODY = 2 << 20;
    /** A request's deletes run concurrently so that they share the store's log syncs. */
    private static final int MAX_CONCURRENT_DELETES = 128;

    private final ObjectWriter objects;

    private record Entry(String key, Optional<String> version, Optional<String> etag) {}

    private record Batch(List<Entry> entries, boolean quiet) {}

    private record Outcome(Entry entry, Deletion deletion, Optional<S3Exception> error) {}

    private static final Deletion NO_DELETION = new Deletion(Optional.empty(), false);

    public DeleteObjects(ObjectWriter objects) {
        this.objects = objects;
    }

    public S3Response handle(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        Batch batch = parse(call.checkedBody().readSmall(MAX_BODY, call.heap()));
        Bypass bypass = LockRules.parseBypassHeader(call.headers());
        XmlOutput xml = XmlOutput.inS3Namespace("DeleteResult");
        for (Outcome outcome : deleteAll(call, batch.entries(), bypass)) {
            if (outcome.error().isPresent()) {
                S3Exception error = outcome.error().get();
                xml.open("Error").element("Key", outcome.entry().key()).element("VersionId", outcome.entry().version())
                        .element("Code", error.code().code())
                        .element("Message", error.text()).close();
            } else if (!batch.quiet()) {
                xml.open("Deleted").element("Key", outcome.entry().key())
                        .element("VersionId", outcome.entry().version());
                if (outcome.deletion().marker()) {
                    xml.element("DeleteMarker", true).element("DeleteMarkerVersionId",
                            outcome.deletion().publicId().map(VersionId::toString));
                }
                xml.close();
            }
        }
        return S3Response.xml(xml);
    }

    private List<Outcome> deleteAll(S3Call call, List<Entry> entries, Bypass bypass)
            throws S3Exception, ObjectStoreException {
        List<Outcome> outcomes = new ArrayList<>(entries.size());
        try (ExecutorService workers = Executors.newFixedThreadPool(MAX_CONCURRENT_DELETES,
                Thread.ofVirtual().factory())) {
            List<Future<Outcome>> running = new ArrayList<>(entries.size());
            for (Entry entry : entries) {
                running.add(workers.submit(() -> delete(call, entry, bypass)));
            }
            for (Future<Outcome> outcome : running) {
                outcomes.add(outcome.get());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ObjectStoreException ofAll) {
                throw ofAll;
            }
            throw new IllegalStateException("a delete failed unexpectedly", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while objects were deleted", e);
        }
        return outcomes;
    }

    /** Returns a per-key error as the outcome; a missing bucket fails the whole request. */
    private Outcome delete(S3Call call, Entry entry, Bypass bypass) throws ObjectStoreException {
        try {
            ObjectKey key = ResourcePath.parseKey(entry.key());
            ObjectRef current = ObjectRef.current(call.bucket(), key);
            ObjectRef ref = entry.version().isPresent()
                    ? current.atVersion(ResourcePath.parseVersionId(entry.version().get()))
                    : current;
            WriteCondition condition = RequestAttributes.withVersioningCondition(call.headers(), ref,
                    entry.etag().isPresent() ? RequestAttributes.ifMatch(entry.etag().get()) : WriteCondition.ALWAYS);
            return new Outcome(entry, objects.delete(call.context(), ref, condition, bypass), Optional.empty());
        } catch (ObjectStoreException.NoSuchContainer e) {
            throw e;
        } catch (ObjectStoreException e) {
            return new Outcome(entry, NO_DELETION, Optional.of(StoreErrors.translate(e)));
        } catch (S3Exception e) {
            return new Outcome(entry, NO_DELETION, Optional.of(e));
        }
    }

    private static Batch parse(byte[] document) throws S3Exception {
        List<Entry> entries = new ArrayList<>();
        boolean quiet = false;
        XmlInput xml = XmlInput.open(document, "Delete");
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "Object" -> entries.add(readEntry(xml));
                case "Quiet" -> quiet = xml.text().strip().equals("true");
                case String other -> throw XmlInput.malformed("unknown element " + other);
            }
            if (entries.size() > MAX_KEYS) {
                throw XmlInput.malformed("more than " + MAX_KEYS + " objects");
            }
        }
        if (entries.isEmpty()) {
            throw XmlInput.malformed("no object is named");
        }
        return new Batch(entries, quiet);
    }

    /** Truncates an overlong key, which the error response echoes. The result is still too long to be valid. */
    private static String truncateOverlongKey(String key) {
        return key.codePointCount(0, key.length()) > ObjectKey.MAX_BYTES
                ? key.substring(0, key.offsetByCodePoints(0, ObjectKey.MAX_BYTES + 1))
                : key;
    }

    private static Entry readEntry(XmlInput xml) throws S3Exception {
        Optional<String> key = Optional.empty();
        Optional<String> version = Optional.empty();
        Optional<String> etag = Optional.empty();
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "Key" -> key = Optional.of(truncateOverlongKey(xml.text()));
                case "ETag" -> etag = Optional.of(Preconditions.unquote(xml.text()));
                case "VersionId" -> version = Optional.of(xml.text());
                case "LastModifiedTime", "Size" -> throw S3Exception
                        .notImplemented("The element " + xml.name() + " of an object to delete");
                case String other -> throw XmlInput.malformed("unknown element " + other);
            }
        }
        return new Entry(key.orElseThrow(() -> XmlInput.malformed("an object without a key")), version, etag);
    }
}
