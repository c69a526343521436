/** Decides which open intents run next, batches them, and bounds their concurrency. The journal is the queue. */
@NullMarked
package io.spillway.tier.schedule;

import org.jspecify.annotations.NullMarked;
