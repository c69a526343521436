/** The pages of functions. */
@NullMarked
package io.spillway.dashboard.function;

import org.jspecify.annotations.NullMarked;
