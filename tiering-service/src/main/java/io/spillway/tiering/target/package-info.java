/** Targets: their settings, open connections, rate limits and budgets. */
@NullMarked
package io.spillway.tiering.target;

import org.jspecify.annotations.NullMarked;
