/** The pages that list, add and probe targets. */
@NullMarked
package io.spillway.dashboard.targets;

import org.jspecify.annotations.NullMarked;
