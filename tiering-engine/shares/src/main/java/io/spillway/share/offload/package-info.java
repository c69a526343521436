/**
 * Offloads, which copy only the files of a share that a policy would tier, and end when those are safe in a target.
 * {@code DueFiles} selects the files, {@code Selection} keeps its verdicts stable during a job, and
 * {@code FolderOffload} copies the files.
 */
@NullMarked
package io.spillway.share.offload;

import org.jspecify.annotations.NullMarked;
