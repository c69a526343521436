/** Commands for targets, policies and backups. */
@NullMarked
package io.spillway.cli.tiering;

import org.jspecify.annotations.NullMarked;
