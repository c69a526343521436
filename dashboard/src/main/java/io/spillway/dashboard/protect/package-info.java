/** The pages of protection, history and rollback. */
@NullMarked
package io.spillway.dashboard.protect;

import org.jspecify.annotations.NullMarked;
