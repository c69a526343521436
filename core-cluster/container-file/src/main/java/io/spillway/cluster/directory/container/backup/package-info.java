/**
 * Full and incremental backups of a bucket's file, the journal of changed rows, and the record of the newest backups.
 * It knows versions, locations and policy candidates, but no command that changes an object. The package
 * {@code restore} turns a backup into a live file.
 */
@NullMarked
package io.spillway.cluster.directory.container.backup;

import org.jspecify.annotations.NullMarked;
