/**
 * The pipeline that moves object data: select, read, encode, write, verify, commit. Start at
 * {@link io.spillway.tier.move.MovePipeline}. What moves and when is decided in {@code run} and {@code schedule}; the
 * source's copy is released later, in {@code release}.
 */
@NullMarked
package io.spillway.tier.move;

import org.jspecify.annotations.NullMarked;
