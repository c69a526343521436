/**
 * The rows of a bucket's moves and recalls: intents, their cohorts, and the totals that reports read. It knows
 * versions and locations. The commands that advance intents belong to the package {@code move}.
 */
@NullMarked
package io.spillway.cluster.directory.container.intent;

import org.jspecify.annotations.NullMarked;
