/** The commands of protection, history and rollback. */
@NullMarked
package io.spillway.cli.protect;

import org.jspecify.annotations.NullMarked;
