/**
 * The state machine of a Raft group. {@link GroupApplier} applies log entries to a replica's files, {@link Flusher}
 * syncs them so that the log can be purged, and {@link GroupTime} gives operations their time. It knows the storage,
 * but no other member and no other group: a damaged file is only reported to a handler.
 */
@NullMarked
package io.spillway.cluster.directory.engine.apply;

import org.jspecify.annotations.NullMarked;
