/**
 * Determines whether and from where a version can be read, and iterates over all retained versions. Every feature that
 * reports data as safe or lost uses this package. It changes neither metadata nor targets.
 */
@NullMarked
package io.spillway.tier.evidence;

import org.jspecify.annotations.NullMarked;
