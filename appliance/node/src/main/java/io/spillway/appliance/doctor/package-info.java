/** Diagnoses current and impending problems on a running or stopped node, without changing it. */
@NullMarked
package io.spillway.appliance.doctor;

import org.jspecify.annotations.NullMarked;
