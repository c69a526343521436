/** Scheduled and on-demand metadata backups to targets. */
@NullMarked
package io.spillway.tiering.backup;

import org.jspecify.annotations.NullMarked;
