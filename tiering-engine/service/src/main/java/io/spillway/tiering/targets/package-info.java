/** Targets: their settings, open connections, rate limits and budgets. */
@NullMarked
package io.spillway.tiering.targets;

import org.jspecify.annotations.NullMarked;
