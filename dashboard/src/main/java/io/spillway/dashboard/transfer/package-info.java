/** The import and export pages. */
@NullMarked
package io.spillway.dashboard.transfer;

import org.jspecify.annotations.NullMarked;
