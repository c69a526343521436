/**
 * Tests each operation of any kind of target on temporary objects, and reports failures with remedies. Displaying the
 * report is the caller's job.
 */
@NullMarked
package io.spillway.cloud.api.probe;

import org.jspecify.annotations.NullMarked;
