package io.spillway.demo;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.spillway.demo.Fingerprint.MiddleRange;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.StoredObject;

/** Objects in a map, which a test may spoil in each of the ways in which a server can answer. */
final class InMemoryObjects implements ObjectReader {
    private final Map<ObjectName, byte[]> objects = new HashMap<>();
    UnaryOperator<byte[]> whole = UnaryOperator.identity();
    UnaryOperator<byte[]> range = UnaryOperator.identity();
    Optional<String> headEtag = Optional.empty();

    StoredObject put(String bucket, String key, byte[] bytes) {
        ObjectName name = new ObjectName(bucket, key);
        objects.put(name, bytes);
        return new StoredObject(name, bytes.length, etag(bytes), fingerprint(bytes, bytes.length));
    }

    void remove(ObjectName name) {
        objects.remove(name);
    }

    @Override
    public Map<ObjectName, ObjectSummary> list(String bucket) {
        return objects.entrySet().stream().filter(entry -> entry.getKey().bucket().equals(bucket))
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> seen(entry.getValue())));
    }

    @Override
    public ObjectSummary head(ObjectName name) throws MissingObjectException {
        ObjectSummary seen = seen(bytes(name));
        return new ObjectSummary(seen.size(), headEtag.orElse(seen.etag()), seen.storageClass());
    }

    @Override
    public Fingerprint readWhole(ObjectName name, long size) throws MissingObjectException {
        return fingerprint(whole.apply(bytes(name)), size);
    }

    @Override
    public String readRange(ObjectName name, MiddleRange wanted) throws MissingObjectException {
        byte[] part = Arrays.copyOfRange(range.apply(bytes(name)), (int) wanted.first(), (int) wanted.last() + 1);
        return fingerprint(part, part.length).whole();
    }

    private byte[] bytes(ObjectName name) throws MissingObjectException {
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new MissingObjectException("GET finds no object", new IllegalStateException("it was removed"));
        }
        return bytes;
    }

    private static ObjectSummary seen(byte[] bytes) {
        return new ObjectSummary(bytes.length, etag(bytes), "STANDARD");
    }

    private static String etag(byte[] bytes) {
        return "\"" + Arrays.hashCode(bytes) + "\"";
    }

    private static Fingerprint fingerprint(byte[] bytes, long size) {
        try {
            return Fingerprint.of(new ByteArrayInputStream(bytes), size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
