package io.spillway.replication.status;

import java.util.List;

/**
 * A bucket's replication progress.
 *
 * @param lagMillis how old the first change is that is not there; 0 without any
 * @param whole whether all that it holds has been listed once
 */
public record BucketProgress(boolean whole, long lagMillis, long late, List<LateObject> lateObjects) {
    /** Of a bucket that the other site is about to get. */
    public static final BucketProgress BEGINS = new BucketProgress(/* whole= */ false, 0, 0, List.of());
}
