/** Compares each applied policy's forecast with the actual usage of its targets. */
@NullMarked
package io.spillway.tiering.cost.promise;

import org.jspecify.annotations.NullMarked;
