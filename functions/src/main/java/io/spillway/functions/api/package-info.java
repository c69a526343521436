/** The values and ports that the registry, the triggers and the runtime of functions share. */
@NullMarked
package io.spillway.functions.api;

import org.jspecify.annotations.NullMarked;
