/**
 * Verifies that a target holds exactly the uploaded bytes, by comparing its checksum of the exact generation with ours.
 * This package uploads and deletes nothing.
 */
@NullMarked
package io.spillway.tier.proof;

import org.jspecify.annotations.NullMarked;
