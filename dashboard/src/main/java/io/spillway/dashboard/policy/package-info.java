/** The policy pages and the editor. */
@NullMarked
package io.spillway.dashboard.policy;

import org.jspecify.annotations.NullMarked;
