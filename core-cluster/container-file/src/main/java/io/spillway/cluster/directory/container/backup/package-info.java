/** Full and incremental backups of a bucket's file, and the offline steps of a restore. */
@NullMarked
package io.spillway.cluster.directory.container.backup;

import org.jspecify.annotations.NullMarked;
