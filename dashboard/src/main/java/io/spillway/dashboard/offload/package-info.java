/** The pages that lead through an offload: survey, offload, free the source, and put back. */
@NullMarked
package io.spillway.dashboard.offload;

import org.jspecify.annotations.NullMarked;
