/**
 * Clouds that objects move to while it is measured: a fake of S3 that forgets what it was sent, the simulator of B2,
 * and the plain uploads that moves are compared with.
 */
@NullMarked
package io.spillway.bench.cloud;

import org.jspecify.annotations.NullMarked;
