/** The pages that list, add and probe targets. */
@NullMarked
package io.spillway.dashboard.target;

import org.jspecify.annotations.NullMarked;
