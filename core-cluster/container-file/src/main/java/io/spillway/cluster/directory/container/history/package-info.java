/**
 * What a bucket records so that it can return to an earlier time: events, activity counts, clock faults, gaps, batches
 * of set-aside versions, and the queue of unprotected versions. It knows versions and locations, but neither changes a
 * version nor logs a change. Rollbacks belong to the package {@code protection}.
 */
@NullMarked
package io.spillway.cluster.directory.container.history;

import org.jspecify.annotations.NullMarked;
