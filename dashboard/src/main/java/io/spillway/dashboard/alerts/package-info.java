/** The page of alarms and alert channels. */
@NullMarked
package io.spillway.dashboard.alerts;

import org.jspecify.annotations.NullMarked;
