/**
 * Alarms: conditions that need an operator, are counted, and stay active until cleared. This package does not access
 * data or targets.
 */
@NullMarked
package io.spillway.cluster.api.alarm;

import org.jspecify.annotations.NullMarked;
