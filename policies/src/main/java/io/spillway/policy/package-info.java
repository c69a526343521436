/**
 * The policy language. {@code Policy} is a validated policy: its scope, its rules in order and their actions.
 * {@code PolicyChecker} parses and validates a policy's text, and {@code Evaluator} decides what a policy does with one
 * object. Evaluation reads no file, clock or network.
 */
@NullMarked
package io.spillway.policy;

import org.jspecify.annotations.NullMarked;
