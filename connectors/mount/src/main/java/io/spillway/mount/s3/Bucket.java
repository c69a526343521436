package io.spillway.mount.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The objects of one bucket. A failed condition is an {@link ErrnoException#isConflict() conflict}. */
public final class Bucket {
    /** Passed as the expected ETag, this requires that the object does not exist. */
    public static final String ABSENT = "";
    /** Passed as the expected ETag, this makes the request unconditional. */
    public static final String ANY = "any";
    public static final int PAGE_SIZE = 1000;
    /** The limit of PutObject and CopyObject. */
    public static final long MAX_PUT_BYTES = 5L << 30;
    private static final long COPY_PART_BYTES = 1L << 30;

    /** Reported when the access key is confined to a prefix. Programs refuse to write if no space is free. */
    private static final Capacity UNKNOWN_CAPACITY = new Capacity(0, 1L << 50);

    final Endpoints endpoints;
    private final String name;

    public Bucket(Endpoints endpoints, String name) {
        this.endpoints = endpoints;
        this.name = name;
    }

    /** @param next the continuation token; empty on the last page */
    public record Page<T>(List<T> items, String next) {}

    public record Capacity(long used, long available) {}

    Request request(String method, String key) {
        return new Request(method, name + "/" + key);
    }

    String path(String key) {
        return Request.path(name + "/" + key);
    }

    public Optional<StoredObject> head(String key) throws IOException {
        return find(request("HEAD", key), response -> Optional.of(StoredObject.of(key, response)));
    }

    /** Describes the object if it has this entry of user metadata. */
    public Optional<Receipt> receipt(String key, String entry, String value) throws IOException {
        return find(request("HEAD", key).header("x-amz-checksum-mode", "ENABLED"), response -> Optional
                .of(Receipt.of(response)).filter(_ -> response.header(StoredObject.META + entry).equals(value)));
    }

    private <T> Optional<T> find(Request head, Endpoints.Handler<Optional<T>> handler) throws IOException {
        try {
            return endpoints.call(head, handler);
        } catch (ErrnoException e) {
            if (e.errno() == Errno.ENOENT) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Reads up to {@code limit} bytes of a small object. */
    public byte[] get(String key, int limit) throws IOException {
        return endpoints.call(request("GET", key).header("range", "bytes=0-" + (limit - 1)),
                response -> response.body.readNBytes(limit));
    }

    /** Returns the new ETag. */
    public String put(String key, String expected, Map<String, String> headers, Body body) throws IOException {
        return put(key, expected, headers, body, body.crc32c()).etag();
    }

    public Receipt put(String key, String expected, Map<String, String> headers, Body body, String crc32c)
            throws IOException {
        return endpoints.call(
                request("PUT", key).expecting(expected).headers(headers).header(Receipt.CHECKSUM, crc32c).body(body),
                Receipt::of);
    }

    /** The server verifies the checksum before it commits, and the signature covers it. */
    String upload(Request request) throws IOException {
        return endpoints.send(request.header(Receipt.CHECKSUM, request.body.crc32c()));
    }

    /**
     * A server that ignores unknown parameters would take a rename or a metadata update for the PUT of an empty object.
     */
    public void requireSpillway() throws IOException {
        try {
            if (!endpoints.document(request("GET", "").parameter("capacity", "")).name().equals("BucketCapacity")) {
                throw new IOException("the endpoint is not a Spillway node; check --endpoint");
            }
        } catch (ErrnoException e) {
            // A key may be confined to its prefix.
            if (e.errno() != Errno.EACCES) {
                throw e;
            }
        }
    }

    public void delete(String key) throws IOException {
        endpoints.send(request("DELETE", key));
    }

    public Capacity capacity() throws IOException {
        try {
            Xml capacity = endpoints.document(request("GET", "").parameter("capacity", ""));
            return new Capacity(Long.parseLong(capacity.text("Used")), Long.parseLong(capacity.text("Available")));
        } catch (ErrnoException e) {
            if (e.errno() != Errno.EACCES) {
                throw e;
            }
            return UNKNOWN_CAPACITY;
        }
    }

    /** Lists one level with metadata: first the page's objects, then its common prefixes. */
    public Page<StoredObject> list(String prefix, String token, int limit) throws IOException {
        return list(listing(prefix, token, limit));
    }

    /** Lists one level with metadata, starting after the key. */
    public List<StoredObject> listAfter(String prefix, String key, int limit) throws IOException {
        return list(listing(prefix, "", limit).parameter("start-after", key)).items();
    }

    private Page<StoredObject> list(Request listing) throws IOException {
        Xml page = endpoints.document(listing.parameter("delimiter", "/").parameter("spillway-metadata", true));
        List<StoredObject> objects = new ArrayList<>();
        List<StoredObject> prefixes = new ArrayList<>();
        for (Xml item : page.children()) {
            if (item.name().equals("Contents")) {
                objects.add(describe(item.decoded("Key"), item));
            } else if (item.name().equals("CommonPrefixes")) {
                prefixes.add(describe(item.decoded("Prefix"), item.child("Marker")));
            }
        }
        objects.addAll(prefixes);
        return new Page<>(objects, page.text("NextContinuationToken"));
    }

    private StoredObject describe(String key, Xml item) throws IOException {
        StoredObject listed = StoredObject.of(key, item);
        try {
            return item.name().isEmpty() || item.has("Metadata") ? listed : head(key).orElse(listed);
        } catch (ErrnoException _) {
            // An object that the key may not read still has a name and a size.
            return listed;
        }
    }

    /** Lists the keys and common prefixes of one level. */
    public Page<String> keys(String prefix, String token, int limit) throws IOException {
        return keys(listing(prefix, token, limit).parameter("delimiter", "/"));
    }

    private Page<String> keys(Request listing) throws IOException {
        Xml page = endpoints.document(listing);
        return new Page<>(page.children().stream().map(item -> item.decoded(item.has("Key") ? "Key" : "Prefix"))
                .filter(key -> !key.isEmpty()).toList(), page.text("NextContinuationToken"));
    }

    private Request listing(String prefix, String token, int limit) {
        Request request = request("GET", "").parameter("list-type", 2).parameter("encoding-type", "url")
                .parameter("prefix", prefix).parameter("max-keys", limit);
        return token.isEmpty() ? request : request.parameter("continuation-token", token);
    }

    /** Sets and removes entries of user metadata. Returns the ETag, which only a copy can change. */
    public String updateMetadata(String key, String expected, Map<String, String> set, Set<String> removed)
            throws IOException {
        Request request = request("PUT", key).parameter("updateMetadata", "").expecting(expected)
                .headers(StoredObject.requestHeaders(Map.of(), set));
        try {
            return endpoints.send(
                    removed.isEmpty() ? request : request.header("x-spillway-remove-meta", String.join(",", removed)));
        } catch (ErrnoException e) {
            StoredObject object = sourceOfCopy(key, e);
            Map<String, String> metadata = new HashMap<>(object.metadata());
            metadata.putAll(set);
            metadata.keySet().removeAll(removed);
            return copy(object, key, expected.equals(ANY) ? object.etag() : expected, metadata);
        }
    }

    /**
     * Renames an object, by copy and delete where the bucket requires it.
     *
     * @param expected the condition on the destination
     * @return the translation from an ETag before the rename to the ETag after it
     */
    public UnaryOperator<String> rename(String from, String to, String expected) throws IOException {
        try {
            endpoints.send(request("PUT", to).parameter("renameObject", "").expecting(expected)
                    .header("x-amz-rename-source", path(from))
                    .header("x-amz-client-token", UUID.randomUUID().toString()));
            return UnaryOperator.identity();
        } catch (ErrnoException e) {
            StoredObject source = sourceOfCopy(from, e);
            String copied = move(source, to, expected);
            return etag -> etag.equals(source.etag()) ? copied : etag;
        }
    }

    /** Renames all objects under a prefix, and replaces only folder markers. A repeat continues an interrupted call. */
    public void renamePrefix(String from, String to) throws IOException {
        Request request = request("PUT", to).parameter("renamePrefix", "").expecting(ABSENT)
                .header("x-amz-rename-source", path(from));
        for (boolean more = true; more;) {
            try {
                more = endpoints.document(request).text("IsTruncated").equals("true");
            } catch (ErrnoException e) {
                if (!e.requiresCopy()) {
                    throw e;
                }
                Page<String> page = keys(listing(from, "", PAGE_SIZE));
                for (String key : page.items().reversed()) {
                    var _ = rename(key, to + key.substring(from.length()), key.endsWith("/") ? ANY : ABSENT);
                }
                more = !page.next().isEmpty();
            }
        }
    }

    private StoredObject sourceOfCopy(String key, ErrnoException refusal) throws IOException {
        if (!refusal.requiresCopy()) {
            throw refusal;
        }
        return head(key).orElseThrow(() -> new ErrnoException(Errno.ENOENT));
    }

    private String move(StoredObject source, String to, String expected) throws IOException {
        if (source.size() <= MAX_PUT_BYTES) {
            try {
                return endpoints.document(copyRequest(source, to, expected, source.metadata())
                        .header("x-spillway-delete-source", "true")).text("ETag");
            } catch (ErrnoException e) {
                if (!e.requiresCopy()) {
                    String etag = earlierCopy(source, to, e);
                    // The source is still there if that attempt took two steps.
                    return e.errno() == Errno.ENOENT ? etag : deleteSource(source, to, etag);
                }
            }
        }
        String etag;
        try {
            etag = copy(source, to, expected, source.metadata());
        } catch (ErrnoException e) {
            etag = earlierCopy(source, to, e);
        }
        return deleteSource(source, to, etag);
    }

    /** Returns the ETag of the copy that an earlier attempt made, or else throws the refusal. */
    private String earlierCopy(StoredObject source, String to, ErrnoException refusal) throws IOException {
        return head(to).filter(found -> refusal.isConflict() && found.etag().equals(source.etag())
                && found.metadata().equals(source.metadata())).orElseThrow(() -> refusal).etag();
    }

    private String deleteSource(StoredObject source, String to, String etag) throws IOException {
        try {
            endpoints.send(request("DELETE", source.key()).expecting(source.etag()));
        } catch (ErrnoException e) {
            // What another client has since written under the old name stays.
            if (!e.isConflict()) {
                throw e;
            }
            if (head(source.key()).filter(found -> found.etag().equals(source.etag())).isPresent()) {
                throw new ErrnoException(Errno.EIO,
                        "the file was copied to " + to + " but not deleted; remove one of the two: " + e.getMessage());
            }
        }
        return etag;
    }

    private String copy(StoredObject source, String to, String expected, Map<String, String> metadata)
            throws IOException {
        if (source.size() <= MAX_PUT_BYTES) {
            return endpoints.document(copyRequest(source, to, expected, metadata)).text("ETag");
        }
        MultipartUpload upload = new MultipartUpload(this, to, StoredObject.requestHeaders(source.headers(), metadata));
        try {
            List<String> parts = new ArrayList<>();
            for (long at = 0; at < source.size(); at += COPY_PART_BYTES) {
                parts.add(upload.copy(parts.size(), source.key(), source.etag(), at,
                        Math.min(source.size(), at + COPY_PART_BYTES)));
            }
            return upload.complete(parts, expected);
        } catch (ErrnoException e) {
            upload.abort();
            throw e;
        }
    }

    private Request copyRequest(StoredObject source, String to, String expected, Map<String, String> metadata) {
        return request("PUT", to).expecting(expected).headers(StoredObject.requestHeaders(source.headers(), metadata))
                .header("x-amz-metadata-directive", "REPLACE").header("x-amz-copy-source", path(source.key()))
                .header("x-amz-copy-source-if-match", source.etag());
    }
}
