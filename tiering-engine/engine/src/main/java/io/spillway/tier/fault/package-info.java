/**
 * Defines the fault injection points at which a test may kill the process or fail a step. They do nothing outside
 * tests, and are the engine's only test hooks.
 */
@NullMarked
package io.spillway.tier.fault;

import org.jspecify.annotations.NullMarked;
