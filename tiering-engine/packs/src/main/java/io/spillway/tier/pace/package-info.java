/** Throttles the tiering engine so that client requests have priority. */
@NullMarked
package io.spillway.tier.pace;

import org.jspecify.annotations.NullMarked;
