/**
 * A seeded program that drives real processes through S3 and the command line, against a model of what they
 * acknowledged. Start at {@code Thrasher}; docs/internals/thrasher.md says how to run and extend it.
 */
package io.spillway.system.thrasher;
