package io.spillway.replication.status;

import java.time.Duration;
import java.util.List;

/**
 * A bucket's replication progress.
 *
 * @param lagMillis the age of the oldest unreplicated change, or 0; at the secondary, an upper bound
 * @param whole whether the initial sync has listed all its objects
 */
public record BucketProgress(boolean whole, long lagMillis, long late, List<LateObject> lateObjects) {
    /** The progress of a bucket whose replication is about to start. */
    public static final BucketProgress NOT_STARTED = new BucketProgress(/* whole= */ false, 0, 0, List.of());

    public BucketProgress withLag(Duration lag) {
        return new BucketProgress(whole, lag.toMillis(), late, lateObjects);
    }
}
