/** The charts of what is stored. */
@NullMarked
package io.spillway.dashboard.insights;

import org.jspecify.annotations.NullMarked;
