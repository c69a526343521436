/** Collects the alarms of all services. */
@NullMarked
package io.spillway.tiering.alarm;

import org.jspecify.annotations.NullMarked;
