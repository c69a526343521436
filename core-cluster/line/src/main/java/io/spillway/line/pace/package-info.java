/** The monotonic clock, retry backoff and rate limits. */
@NullMarked
package io.spillway.line.pace;

import org.jspecify.annotations.NullMarked;
