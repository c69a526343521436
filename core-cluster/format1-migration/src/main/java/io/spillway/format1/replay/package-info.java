/**
 * Crash recovery for format 1: applies its Raft log to copies of its databases. The log also holds commands that were
 * refused, so every decision here must be the one that the first release made; these rules never change. Counters,
 * usage and the change log are not maintained, since the import derives them again.
 */
@NullMarked
package io.spillway.format1.replay;

import org.jspecify.annotations.NullMarked;
