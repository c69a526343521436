/** Sums the meters of all nodes' transfers, and counts what they have left. */
@NullMarked
package io.spillway.tiering.activity;

import org.jspecify.annotations.NullMarked;
