/** What the plan of an applied policy promised, and what its targets have counted since. */
@NullMarked
package io.spillway.tiering.cost.promise;

import org.jspecify.annotations.NullMarked;
