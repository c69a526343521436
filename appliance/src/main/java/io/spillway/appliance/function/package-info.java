/** The admin API of functions. */
@NullMarked
package io.spillway.appliance.function;

import org.jspecify.annotations.NullMarked;
