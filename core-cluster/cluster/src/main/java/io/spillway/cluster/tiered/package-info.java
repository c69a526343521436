/**
 * Reads from targets that are far away.
 *
 * <p>A {@code TieredRead} walks the blocks of its range. It takes each from the {@code ReadCache}, or claims it in
 * {@code Downloads}, which joins neighbours into one {@code RequestStream} and shares it among readers. A
 * {@code ReadAhead} outlives the read, and claims the blocks of the next ones. Without memory, the store reads the
 * block directly.
 */
@NullMarked
package io.spillway.cluster.tiered;

import org.jspecify.annotations.NullMarked;
