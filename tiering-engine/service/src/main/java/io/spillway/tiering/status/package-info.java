/** Read-only views of the tier: statistics, the history of an object, lost objects and alarms. */
@NullMarked
package io.spillway.tiering.status;

import org.jspecify.annotations.NullMarked;
