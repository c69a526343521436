/**
 * Assembles and schedules the tiering engine; the sibling packages implement its steps.
 *
 * <p>{@code TieringEngine} assembles the parts, and {@code TieringLoop} runs their background tasks.
 * {@code TransitionScheduler} picks up open intents, also after a crash, and bounds concurrency. {@code MovePipeline}
 * reads, uploads, verifies and commits each move.
 */
@NullMarked
package io.spillway.tier.engine;

import org.jspecify.annotations.NullMarked;
