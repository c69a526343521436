/** Measures the rate of each long transfer, and what its threads wait for. Nothing here is stored. */
@NullMarked
package io.spillway.line.meter;

import org.jspecify.annotations.NullMarked;
