/**
 * What clients do to objects: commits, deletes, edits, renames, locks, multipart uploads, reads and listings. It
 * builds on the package {@code versioning}, and knows nothing of policies, backups or the commands of moves and sites.
 */
@NullMarked
package io.spillway.cluster.directory.container.object;

import org.jspecify.annotations.NullMarked;
