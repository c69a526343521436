/** Ports for a bucket's history, and for the queue of versions that continuous protection has yet to copy. */
@NullMarked
package io.spillway.cluster.api.history;

import org.jspecify.annotations.NullMarked;
