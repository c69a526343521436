/**
 * Removes offloaded files from their share. {@link io.spillway.share.free.FreeRun} has the steps of a job,
 * {@link io.spillway.share.free.SafetyCheck} decides which files may go, and
 * {@link io.spillway.share.free.Quarantine} moves and deletes them. Users change the share meanwhile, so every write
 * goes through a descriptor, never through a path from the root.
 */
@NullMarked
package io.spillway.share.free;

import org.jspecify.annotations.NullMarked;
