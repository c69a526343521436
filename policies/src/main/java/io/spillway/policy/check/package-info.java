/**
 * Parses and validates policy files, and reports each problem with its position and a remedy. Keys reserved for later
 * versions are rejected by name, never ignored.
 */
@NullMarked
package io.spillway.policy.check;

import org.jspecify.annotations.NullMarked;
