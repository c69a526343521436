/** Assigns nodes to Raft groups and buckets to groups, and moves buckets between them. */
@NullMarked
package io.spillway.cluster.directory.engine.placement;

import org.jspecify.annotations.NullMarked;
