/** The distribution of current objects by age, idle time, size, type and prefix. Read-only. */
@NullMarked
package io.spillway.tiering.insights;

import org.jspecify.annotations.NullMarked;
