/** Timeouts for calls to a hung target, used for folders, members of a pair, and probes. */
@NullMarked
package io.spillway.cloud.api.timeout;

import org.jspecify.annotations.NullMarked;
