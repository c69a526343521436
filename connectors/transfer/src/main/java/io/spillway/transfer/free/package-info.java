/**
 * Removes offloaded files from their share. {@link io.spillway.transfer.free.FreeRun} has the steps of a job,
 * {@link io.spillway.transfer.free.SafetyCheck} decides which files may go, and
 * {@link io.spillway.transfer.free.Quarantine} moves and deletes them. Users change the share meanwhile, so every write
 * goes through a descriptor, never through a path from the root.
 */
@NullMarked
package io.spillway.transfer.free;

import org.jspecify.annotations.NullMarked;
