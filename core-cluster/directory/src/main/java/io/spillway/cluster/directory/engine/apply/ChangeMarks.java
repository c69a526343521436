package io.spillway.cluster.directory.engine.apply;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

import io.spillway.cluster.api.change.ContainerRef;

/**
 * Tells that a bucket has not changed, without opening its file, which takes milliseconds. Buckets share the marks, so a
 * mark may also advance for another bucket.
 */
public final class ChangeMarks {
    private static final int MARKS = 16_384;
    /** One counter serves all groups, so that a bucket's mark differs once it has moved and changed. */
    private static final AtomicLong LAST = new AtomicLong();

    private final long created = LAST.incrementAndGet();
    private final AtomicLongArray marks = new AtomicLongArray(MARKS);

    /** Call it after the change. A reader takes the mark before it reads. */
    void advance(ContainerRef bucket) {
        marks.set(Math.floorMod(bucket.hashCode(), MARKS), LAST.incrementAndGet());
    }

    public long of(ContainerRef bucket) {
        return Math.max(created, marks.get(Math.floorMod(bucket.hashCode(), MARKS)));
    }
}
