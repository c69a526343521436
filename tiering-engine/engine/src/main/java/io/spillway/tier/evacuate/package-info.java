/** Plans the evacuation of one target into another. The ordinary move pipeline carries out the moves. */
@NullMarked
package io.spillway.tier.evacuate;

import org.jspecify.annotations.NullMarked;
