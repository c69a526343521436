/** The weekly test of recovery from each target, and the report on it for auditors. */
@NullMarked
package io.spillway.appliance.recovery;

import org.jspecify.annotations.NullMarked;
