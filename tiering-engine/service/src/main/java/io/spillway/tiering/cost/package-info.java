/** Cost estimates of policies over the live catalogue. */
@NullMarked
package io.spillway.tiering.cost;

import org.jspecify.annotations.NullMarked;
