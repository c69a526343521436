/** This node's replicas of Raft groups: they propose commands, apply the log and flush the files. */
@NullMarked
package io.spillway.cluster.directory.engine.replica;

import org.jspecify.annotations.NullMarked;
