package io.spillway.cluster.tiered;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerRows;

/**
 * Finds the cached objects that were deleted, overwritten or expired, through any node. A bucket without changes costs
 * one query.
 */
final class CacheSweep {
    /**
     * A busy bucket's cached objects are all checked within this many one-second steps, which matches chunk garbage
     * collection.
     */
    private static final int STEPS_PER_SWEEP = 10;
    private static final int MIN_LOOKUPS = 64;
    private static final long UNKNOWN = -1;

    private final ContainerRows directory;
    private final ChangeLog changes;
    /** A read that began before a delete can add its object after the bucket was checked. */
    private final Set<TieredObject> added = ConcurrentHashMap.newKeySet();
    private final LinkedHashSet<TieredObject> due = new LinkedHashSet<>();
    /** The position of each cached bucket's change log at its last check. */
    private final Map<ContainerRef, Long> checked = new HashMap<>();
    private int lookupsPerStep = MIN_LOOKUPS;

    CacheSweep(ContainerRows directory, ChangeLog changes) {
        this.directory = directory;
        this.changes = changes;
    }

    void recordAdded(TieredObject object) {
        added.add(object);
    }

    synchronized void step(Supplier<List<TieredObject>> cached, Consumer<TieredObject> gone) {
        for (TieredObject object : List.copyOf(added)) {
            added.remove(object);
            due.add(object);
            checked.putIfAbsent(object.bucket(), UNKNOWN);
        }
        Set<ContainerRef> changed = new HashSet<>();
        checked.replaceAll((bucket, before) -> {
            long now = position(bucket);
            if (now == UNKNOWN || now != before) {
                changed.add(bucket);
            }
            return now;
        });
        if (!changed.isEmpty()) {
            List<TieredObject> all = cached.get();
            all.stream().filter(object -> changed.contains(object.bucket())).forEach(due::add);
            checked.keySet().retainAll(all.stream().map(TieredObject::bucket).collect(Collectors.toSet()));
        }
        lookupsPerStep = due.isEmpty()
                ? MIN_LOOKUPS
                : Math.max(lookupsPerStep, Math.ceilDiv(due.size(),
                        STEPS_PER_SWEEP));
        for (int i = 0; i < lookupsPerStep && !due.isEmpty(); i++) {
            TieredObject object = due.removeFirst();
            if (checked.getOrDefault(object.bucket(), UNKNOWN) == UNKNOWN || !exists(object)) {
                gone.accept(object);
            }
        }
    }

    private long position(ContainerRef bucket) {
        try {
            return changes.listVersions(bucket, Optional.empty(), 1).position();
        } catch (ObjectStoreException _) {
            // The bucket may have been deleted.
            return UNKNOWN;
        }
    }

    private boolean exists(TieredObject object) {
        try {
            return directory.findVersionById(object.bucket(), object.key(), object.version()).isPresent();
        } catch (ObjectStoreException _) {
            checked.put(object.bucket(), UNKNOWN);
            return false;
        }
    }
}
