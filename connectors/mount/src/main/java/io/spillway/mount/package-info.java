/**
 * A bucket as a FUSE file system. This package holds all that knows libfuse. The mount is an S3 client, and never
 * opens a data directory.
 */
@NullMarked
package io.spillway.mount;

import org.jspecify.annotations.NullMarked;
