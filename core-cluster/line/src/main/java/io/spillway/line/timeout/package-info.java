/** Timeouts for calls that nothing can end, such as those into a hung network share. */
@NullMarked
package io.spillway.line.timeout;

import org.jspecify.annotations.NullMarked;
