/**
 * The only way in which the engine advances intents. It resolves a commit with a lost response by rereading the row.
 * Callers decide what each step means.
 */
@NullMarked
package io.spillway.tier.journal;

import org.jspecify.annotations.NullMarked;
