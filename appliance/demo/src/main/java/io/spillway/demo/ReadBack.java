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

import io.spillway.demo.Fingerprint.Middle;
import io.spillway.demo.ObjectReader.MissingObjectException;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.Seen;
import io.spillway.demo.ObjectReader.StoredObject;

/** Reads objects back and compares them with what was put. */
final class ReadBack {
    private final ObjectReader reader;

    ReadBack(ObjectReader reader) {
        this.reader = reader;
    }

    /** Returns the objects that are lost or changed, or listed but never uploaded. */
    List<Difference> differences(Collection<StoredObject> objects, Consumer<StoredObject> compared)
            throws DemoException, InterruptedException {
        List<Difference> found = Collections.synchronizedList(new ArrayList<>());
        Map<ObjectName, Seen> listed = listed(objects);
        Crowd.each(objects, object -> {
            compare(object, Optional.ofNullable(listed.get(object.name()))).ifPresent(found::add);
            compared.accept(object);
        });
        Set<ObjectName> strangers = new HashSet<>(listed.keySet());
        objects.forEach(object -> strangers.remove(object.name()));
        strangers.forEach(name -> found.add(new Difference(name, Difference.Kind.CHANGED,
                "it is listed, but was never uploaded")));
        return List.copyOf(found);
    }

    private Map<ObjectName, Seen> listed(Collection<StoredObject> objects) throws DemoException {
        Map<ObjectName, Seen> listed = new HashMap<>();
        for (String bucket : objects.stream().map(object -> object.name().bucket()).collect(Collectors.toSet())) {
            listed.putAll(reader.list(bucket));
        }
        return listed;
    }

    private Optional<Difference> compare(StoredObject object, Optional<Seen> listed) {
        if (listed.isEmpty()) {
            return lost(object, "it is not listed");
        }
        try {
            Seen head = reader.head(object.name());
            if (!agrees(object, listed.get()) || !agrees(object, head)) {
                return changed(object, "size and ETag were %d and %s, but the listing has %s and HEAD %s".formatted(
                        object.size(), object.etag(), listed.get(), head));
            }
            if (!reader.readWhole(object.name(), object.size()).equals(object.fingerprint())) {
                return changed(object, "GET returned different bytes");
            }
            Optional<Middle> middle = Middle.of(object.size());
            if (middle.isPresent()
                    && !reader.readRange(object.name(), middle.get()).equals(object.fingerprint().middle())) {
                return changed(object, "bytes %d to %d differ from the upload".formatted(middle.get().first(),
                        middle.get().last()));
            }
            return Optional.empty();
        } catch (MissingObjectException | DemoException e) {
            return lost(object, String.valueOf(e.getMessage()));
        }
    }

    private static boolean agrees(StoredObject object, Seen seen) {
        return seen.size() == object.size() && seen.etag().equals(object.etag());
    }

    private static Optional<Difference> lost(StoredObject object, String what) {
        return Optional.of(new Difference(object.name(), Difference.Kind.LOST, what));
    }

    private static Optional<Difference> changed(StoredObject object, String what) {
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
