/**
 * A bucket as a FUSE file system. {@code Mount} mounts it, {@code Operations} implements the FUSE calls, and
 * {@code OpenFiles} tracks open files and their unsaved changes. Only this package uses libfuse. The mount is an S3
 * client, and never opens a data directory.
 */
@NullMarked
package io.spillway.mount;

import org.jspecify.annotations.NullMarked;
