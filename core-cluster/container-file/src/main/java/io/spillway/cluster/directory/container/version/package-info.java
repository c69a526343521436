/** Object versions in a bucket's file: their rows, locks, listings, renames and uploads. */
@NullMarked
package io.spillway.cluster.directory.container.version;

import org.jspecify.annotations.NullMarked;
