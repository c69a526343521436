/** Decides when and where functions run asynchronously: after events, on a schedule and in batches. */
@NullMarked
package io.spillway.functions.trigger;

import org.jspecify.annotations.NullMarked;
