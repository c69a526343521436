package io.spillway.demo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.demo.Fingerprint.MiddleRange;
import io.spillway.demo.ObjectReader.MissingObjectException;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.ObjectSummary;
import io.spillway.demo.ObjectReader.StoredObject;

/** Reads objects back and compares them with what was put. */
final class ReadBack {
    private final ObjectReader reader;

    ReadBack(ObjectReader reader) {
        this.reader = reader;
    }

    /** Returns the objects that are lost or changed, or listed but never uploaded. */
    List<Difference> findDifferences(Collection<StoredObject> objects, Consumer<StoredObject> compared)
            throws DemoException, InterruptedException {
        List<Difference> found = Collections.synchronizedList(new ArrayList<>());
        Map<ObjectName, ObjectSummary> listed = listObjects(objects);
        ParallelTasks.forEach(objects, object -> {
            compare(object, Optional.ofNullable(listed.get(object.name()))).ifPresent(found::add);
            compared.accept(object);
        });
        Set<ObjectName> unexpected = new HashSet<>(listed.keySet());
        objects.forEach(object -> unexpected.remove(object.name()));
        unexpected.forEach(name -> found.add(new Difference(name, Difference.Kind.CHANGED,
                "it is listed, but was never uploaded")));
        return List.copyOf(found);
    }

    private Map<ObjectName, ObjectSummary> listObjects(Collection<StoredObject> objects) throws DemoException {
        Map<ObjectName, ObjectSummary> listed = new HashMap<>();
        for (String bucket : objects.stream().map(object -> object.name().bucket()).collect(Collectors.toSet())) {
            listed.putAll(reader.list(bucket));
        }
        return listed;
    }

    private Optional<Difference> compare(StoredObject object, Optional<ObjectSummary> listed) {
        if (listed.isEmpty()) {
            return lostDifference(object, "it is not listed");
        }
        try {
            ObjectSummary head = reader.head(object.name());
            if (!hasSameSizeAndEtag(object, listed.get()) || !hasSameSizeAndEtag(object, head)) {
                return changedDifference(object,
                        "size and ETag were %d and %s, but the listing has %s and HEAD %s".formatted(
                                object.size(), object.etag(), listed.get(), head));
            }
            if (!reader.readWhole(object.name(), object.size()).equals(object.fingerprint())) {
                return changedDifference(object, "GET returned different bytes");
            }
            Optional<MiddleRange> middle = MiddleRange.of(object.size());
            if (middle.isPresent()
                    && !reader.readRange(object.name(), middle.get()).equals(object.fingerprint().middle())) {
                return changedDifference(object, "bytes %d to %d differ from the upload".formatted(middle.get().first(),
                        middle.get().last()));
            }
            return Optional.empty();
        } catch (MissingObjectException | DemoException e) {
            return lostDifference(object, String.valueOf(e.getMessage()));
        }
    }

    private static boolean hasSameSizeAndEtag(StoredObject object, ObjectSummary seen) {
        return seen.size() == object.size() && seen.etag().equals(object.etag());
    }

    private static Optional<Difference> lostDifference(StoredObject object, String what) {
        return Optional.of(new Difference(object.name(), Difference.Kind.LOST, what));
    }

    private static Optional<Difference> changedDifference(StoredObject object, String what) {
        return Optional.of(new Difference(object.name(), Difference.Kind.CHANGED, what));
    }

    /** An object that is not as it was acknowledged. */
    record Difference(ObjectName object, Kind kind, String what) {
        enum Kind {
            LOST, CHANGED
        }

        @Override
        public String toString() {
            return object + ": " + what;
        }
    }
}
