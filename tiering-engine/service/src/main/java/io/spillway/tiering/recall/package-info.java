/** Recalls that users request, and estimates of their cost and duration. */
@NullMarked
package io.spillway.tiering.recall;

import org.jspecify.annotations.NullMarked;
