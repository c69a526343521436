/**
 * Estimates a policy's cost by applying prices to the same rules and facts that the engine uses. Nothing here reads a
 * clock, a file or a catalogue.
 */
@NullMarked
package io.spillway.policy.bill;

import org.jspecify.annotations.NullMarked;
